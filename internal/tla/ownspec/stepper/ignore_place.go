package stepper

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"

	"github.com/viewstamp/viewstamp/internal/tla/sany"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/util/suggest"
)

// Most guards have no name, and several actions may share one that has. So a guard also goes by the
// line on which it begins. If several begin there, the column tells them apart.

// guardSite is a formula that assigns nothing, in a position where Ignored.java takes it for a
// guard.
type guardSite struct {
	node *sany.Node
	// outer is the guard around it in the same definition, or nil.
	outer *sany.Node
	// isOfAction says that it stands in an action itself, and not in another guard or its
	// definitions.
	isOfAction bool
}

// guardIndex has the guards of all actions.
type guardIndex struct {
	sites []guardSite
	// offers has the results of [Outline.PlaceOfGuard].
	offers map[guardOfAction]string
	// ownLine is that of the outline. A user names a guard by the line of their file.
	ownLine func(module string, line int) int
}

type guardOfAction struct {
	action string
	at     Place
}

// guards builds the index on its first use.
func (o *Outline) guards() *guardIndex {
	if o.guardIndex != nil {
		return o.guardIndex
	}
	c := guardCollector{Outline: o, entered: map[Place]bool{}}
	for _, d := range o.tree.Entries {
		if d.IsDefinition() && d.Standard() == "" && (d.Body().IsAction() || d.Body().IsTemporal()) &&
			o.assigns(d.Body()) {
			c.enter(d.Body(), true)
		}
	}
	o.guardIndex = &guardIndex{sites: c.sites, offers: map[guardOfAction]string{}, ownLine: o.ownLine}
	return o.guardIndex
}

type guardCollector struct {
	*Outline
	sites []guardSite
	// entered has the bodies of the definitions that have been read.
	entered map[Place]bool
}

func (c *guardCollector) enter(body *sany.Node, isOfAction bool) {
	if !c.entered[body.Place()] {
		c.entered[body.Place()] = true
		c.collect(guardSite{node: body, isOfAction: isOfAction})
	}
}

// collect adds the guards of a formula. A conjunction is no guard itself, because its parts are.
func (c *guardCollector) collect(site guardSite) {
	x := site.node
	for x.Tag() == "LetInNode" || x.Tag() == "LabelNode" {
		x = x.Body()
	}
	operator, inner := c.tree.Operator(x), site
	name := operator.Standard()
	isGuard := x.Tag() == "OpApplNode" && !x.IsTemporal() && !c.assigns(x) &&
		!slices.Contains([]string{"$ConjList", `\land`, "$Pair"}, name)
	if isGuard {
		site.node = x
		c.sites = append(c.sites, site)
		inner.outer, inner.isOfAction = x, false
	}
	var parts []*sany.Node
	switch name {
	case "$ConjList", `\land`, "$DisjList", `\lor`, "$BoundedExists", "$BoundedForall", "$Case", "'",
		"[]":
		parts = x.Operands()
	case "$IfThenElse", "$Pair", "=>":
		parts = x.Operands()[1:]
	case "$SquareAct", "$AngleAct":
		parts = x.Operands()[:1]
	case "":
		if operator.IsDefinition() {
			c.enter(operator.Body(), inner.isOfAction)
		}
		parts = lists.Filter(x.Operands(), c.assigns)
	}
	for _, inner.node = range parts {
		c.collect(inner)
	}
}

// beginningAt returns the outermost guards that begin on a line. A column of 0 stands for any.
func (g *guardIndex) beginningAt(module string, line, column int) []Place {
	begins := func(x *sany.Node) bool {
		at := x.Place()
		return at.Module == module && g.ownLine(module, at.Line) == line &&
			(column == 0 || at.Column == column)
	}
	sites := lists.Filter(g.sites, func(site guardSite) bool {
		return begins(site.node) && (site.outer == nil || !begins(site.outer))
	})
	return lists.Unique(lists.Map(sites, func(site guardSite) Place { return site.node.Place() }))
}

// spell returns the shortest value of --ignore that means a guard, or "" if there is none.
func (g *guardIndex) spell(at Place) string {
	switch only, line := []Place{at}, g.ownLine(at.Module, at.Line); {
	case slices.Equal(g.beginningAt(at.Module, line, 0), only):
		return at.String()
	case slices.Equal(g.beginningAt(at.Module, line, at.Column), only):
		return fmt.Sprintf("%v:%d", at, at.Column)
	}
	return ""
}

var placeOfGuard = regexp.MustCompile(`^(?:.*[/\\])?(\w+)(?:\.tla)?:(\d{1,9})(?::(\d{1,9}))?$`)

func (o *Outline) findGuardAt(place string) (Guard, error) {
	match := placeOfGuard.FindStringSubmatch(place)
	if match == nil {
		return Guard{}, errors.New("expected the name of a guard, or its place as in FILE.tla:LINE")
	}
	module := match[1]
	if !slices.Contains(o.tree.Modules(), module) {
		return Guard{}, fmt.Errorf("the spec has no module %.80s, %s", module,
			suggest.Hint(module, o.tree.Modules()))
	}
	line, _ := strconv.Atoi(match[2])   // These are digits.
	column, _ := strconv.Atoi(match[3]) // No column gives 0.
	found := o.guards().beginningAt(module, line, column)
	if len(found) == 0 {
		return Guard{}, errors.New("no guard of an action begins there; run without the flag, and " +
			"take the place from the report")
	}
	if len(found) > 1 {
		return Guard{}, fmt.Errorf("%d guards begin on that line; add the column: %s", len(found),
			lists.Join(found, " or ", o.guards().spell))
	}
	at := found[0]
	return Guard{
		Name:  place,
		start: fmt.Sprintf("%s:%d:%d-%d:%d", module, at.Line, at.Column, at.LastLine, at.LastColumn),
	}, nil
}

// PlaceOfGuard returns the place by which a false guard of an action can be ignored. If other
// actions share the formula, that is the place at which this action uses it. It returns "" for a
// formula that is no guard, such as the condition of an IF.
func (o *Outline) PlaceOfGuard(action string, c Cause) string {
	if c.Outcome != "false" {
		return ""
	}
	g, key := o.guards(), guardOfAction{action, c.Place}
	if offer, isKnown := g.offers[key]; isKnown {
		return offer
	}
	uses := lists.Filter(g.sites, func(site guardSite) bool {
		return site.isOfAction && o.reaches(site.node, c.Place)
	})
	definitions := lists.Filter(o.tree.Entries, func(d *sany.Node) bool {
		return d.IsDefinition() && d.Name() == action
	})
	own := lists.Filter(uses, func(site guardSite) bool {
		return slices.ContainsFunc(definitions, func(d *sany.Node) bool {
			return o.reaches(d, site.node.Place())
		})
	})
	offer := g.spell(c.Place)
	if offer == "" && len(c.Parts) > 0 { // The guard is an argument, or it has an assignment too.
		offer = g.spell(c.Parts[0])
	} else if offer != "" && len(uses) > 1 && len(own) == 1 {
		offer = g.spell(own[0].node.Place())
	}
	g.offers[key] = offer
	return offer
}

// reaches reports whether a formula has a place in itself, or in the definitions that it uses.
func (o *Outline) reaches(x *sany.Node, at Place) bool {
	return o.tree.Has(x, func(n *sany.Node) bool { return n.Tag() == "OpApplNode" && n.Place() == at })
}
