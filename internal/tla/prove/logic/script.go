package logic

import (
	"fmt"
	"strconv"
	"strings"
)

// This file writes lowered terms (lower.go) as SMT-LIB, the solver's input language. For example, 0
// < Len(log) becomes in essence:
//
//	(declare-sort S2 0)
//	(declare-fun log () S2)
//	(declare-fun len (S2) Int)
//	(assert (not (<= (len log) 0)))
//
// A record becomes a datatype, so two records are equal exactly if their fields are. Sets,
// sequences, functions and strings become sorts of which the solver knows nothing but the stated
// facts. Each string literal is a constant, and the script says that they all differ.

// Script returns SMT-LIB commands that assert the formulas, and the facts about their terms. The
// solver gets the definitions of the [Named] terms in unfold. Equal arguments give equal scripts.
func Script(formulas []*Expr, unfold []string) string {
	return newLowering(unfold).script(formulas)
}

// CountingScript is [Script] with further facts about the sizes of sets and about CHOOSE. The last
// formula must be the negated goal.
func CountingScript(formulas []*Expr, unfold []string) string {
	l := newLowering(unfold)
	l.isRetry = true
	walk(formulas, map[*Expr]bool{}, func(t *Expr) { l.counting = l.counting || t.op == opCard })
	if l.counting {
		l.inGoal = true
		l.lower(formulas[len(formulas)-1])
		l.inGoal = false
	}
	return l.script(formulas)
}

// script lowers the formulas, and asserts them after the facts that this has stated.
func (l *lowering) script(formulas []*Expr) string {
	lowered := mapped(formulas, l.lower)
	p := newPrinter()
	for _, formula := range append(l.facts, lowered...) {
		p.assert(formula)
	}
	if len(p.texts) > 1 {
		p.command("(assert (distinct %s))", strings.Join(p.texts, " "))
	}
	return p.commands.String()
}

// printer writes first-order terms, and declares what they use.
type printer struct {
	// commands is the script so far.
	commands strings.Builder
	// sorts has the solver's name for each declared sort.
	sorts map[*Sort]string
	// symbols has the solver's name for each declared function, by its name and signature.
	symbols map[string]string
	// shown has the text of each term that was written.
	shown map[*Expr]string
	// bound counts the variables that have got a name.
	bound int
	// texts has the constant of each string literal.
	texts []string
}

func newPrinter() *printer {
	return &printer{
		sorts:   map[*Sort]string{boolSort: "Bool", intSort: "Int"},
		symbols: map[string]string{}, shown: map[*Expr]string{},
	}
}

func (p *printer) command(format string, args ...any) {
	fmt.Fprintf(&p.commands, format+"\n", args...)
}

func (p *printer) assert(formula *Expr) { p.command("(assert %s)", p.show(formula)) }

// sort returns the solver's name for a sort, and declares it at its first use.
func (p *printer) sort(s *Sort) string {
	if p.sorts[s] != "" {
		return p.sorts[s]
	}
	name := "S" + strconv.Itoa(len(p.sorts))
	p.sorts[s] = name
	if s.kind != kindRecord {
		p.command("(declare-sort %s 0) ; %s", name, s)
		return name
	}
	fields := ""
	for i, field := range s.fields {
		fields += fmt.Sprintf(" (%s.%s %s)", name, field, p.sort(s.sorts[i]))
	}
	p.command("(declare-datatypes ((%s 0)) (((new%s%s))))", name, name, fields)
	return name
}

// symbol declares a function. The number in its name keeps it apart from all others.
func (p *printer) symbol(name string, t *Expr) string {
	domain := mapped(t.args, func(arg *Expr) string { return p.sort(arg.sort) })
	signature := "(" + strings.Join(domain, " ") + ") " + p.sort(t.sort)
	key := name + signature
	if p.symbols[key] == "" {
		p.symbols[key] = strings.Map(symbolRune, name) + "@" + strconv.Itoa(len(p.symbols))
		p.command("(declare-fun %s %s)", p.symbols[key], signature)
	}
	return p.symbols[key]
}

// symbolRune keeps the letters of a name, which help a person to read the script.
func symbolRune(r rune) rune {
	if 'a' <= r && r <= 'z' || 'A' <= r && r <= 'Z' {
		return r
	}
	return '_'
}

// show returns the text of a term, and declares what it uses.
func (p *printer) show(t *Expr) string {
	if p.shown[t] == "" {
		p.shown[t] = p.showNew(t)
	}
	return p.shown[t]
}

func (p *printer) showNew(t *Expr) string {
	head := t.op
	switch t.op {
	case opLiteral:
		return p.literal(t)
	case opVariable:
		p.bound++
		return "x" + strconv.Itoa(p.bound)
	case opForall:
		return p.quantifier(t)
	case opIdentical:
		head = opEqual
	case opSymbol:
		head = p.symbol(t.name, t)
	case opRecord:
		head = "new" + p.sort(t.sort)
	case opField:
		head = p.sort(t.args[0].sort) + "." + t.name
	}
	if len(t.args) == 0 {
		return head
	}
	return "(" + head + " " + p.showAll(t.args) + ")"
}

func (p *printer) showAll(list []*Expr) string { return strings.Join(mapped(list, p.show), " ") }

// literal writes a truth value, a string or a number. SMT-LIB has no negative numerals, so -3 is (-
// 3).
func (p *printer) literal(t *Expr) string {
	switch {
	case t.sort == boolSort:
		return strconv.FormatBool(t == True)
	case t.sort == textSort:
		p.texts = append(p.texts, p.symbol(`"`+t.name, t))
		return p.texts[len(p.texts)-1]
	case t.number < 0:
		return "(- " + strconv.FormatInt(t.number, 10)[1:] + ")"
	}
	return strconv.FormatInt(t.number, 10)
}

// quantifier writes a quantifier with its prescribed trigger, or else with those that trigger.go
// chooses.
func (p *printer) quantifier(t *Expr) string {
	variables, body := t.args[0].variables(), t.args[0].body()
	chosen := [][]*Expr{t.args[1:]}
	if len(t.args) == 1 {
		chosen = triggers(variables, body)
	}
	return p.nest(variables, p.show(body), chosen)
}

// nest writes a quantifier. If its trigger is a membership and further terms, it writes one
// quantifier inside another, because Z3 4.8 misses some matches of such a trigger.
func (p *printer) nest(variables []*Expr, body string, chosen [][]*Expr) string {
	if len(chosen) == 1 && len(chosen[0]) > 1 && isMembership(chosen[0][0]) {
		first, rest := chosen[0][:1], chosen[0][1:]
		inner := unbound(variables, first)
		body = p.nest(inner, body, [][]*Expr{rest})
		variables, chosen = unbound(variables, inner), [][]*Expr{first}
	}
	binders := ""
	for _, v := range variables {
		binders += "(" + p.show(v) + " " + p.sort(v.sort) + ")"
	}
	if len(chosen) > 0 {
		for _, trigger := range chosen {
			body += " :pattern (" + p.showAll(trigger) + ")"
		}
		body = "(! " + body + ")"
	}
	return "(forall (" + binders + ") " + body + ")"
}
