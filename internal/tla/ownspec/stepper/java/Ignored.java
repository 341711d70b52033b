package tlc2.tool.impl;

import static tlc2.tool.ToolGlobals.*;

import java.util.*;
import tla2sany.semantic.*;
import tlc2.tool.*;
import tlc2.util.Context;
import tlc2.value.impl.*;

/**
 * The definitions and formulas that count as true where they are guards.
 *
 * <p>A guard is reached through conjunctions, disjunctions, quantifiers, definitions, parameters,
 * primes, the right side of an implication, the arms of an IF or a CASE, and the A of [A]_v or
 * <<A>>_v. To make it true only adds steps. So TLC evaluates each formula as it is written, and
 * only a false one is looked at again.
 */
final class Ignored {
  static final Ignored NONE = new Ignored(null, null, new Pattern[0]);

  private final Tool tool;
  private final Syntax syntax;

  /** For the name of each definition, where its body begins. Another one may have that name too. */
  private final Map<String, String> starts = new HashMap<>();

  /** The names of the formulas, by where they begin and end. */
  private final Map<String, String> formulas = new HashMap<>();

  /** words has each name, in turn with the start of its body or the extent of its formula. */
  Ignored(Tool tool, Syntax syntax, Pattern[] words) {
    this.tool = tool;
    this.syntax = syntax;
    for (int i = 0; i < words.length; i += 2) {
      if (words[i + 1].text.contains("-")) {
        formulas.put(words[i + 1].text, words[i].text);
      } else {
        starts.put(words[i].text, words[i + 1].text);
      }
    }
  }

  boolean isEmpty() {
    return starts.isEmpty() && formulas.isEmpty();
  }

  /** Returns the name of an ignored formula, or of an ignored definition it calls, or null. */
  String nameOf(OpApplNode node, Context c) {
    if (isEmpty()) {
      return null;
    }
    String name = formulas.get(extentOf(node));
    if (name == null) {
      name = nameOf(operatorOf(node, c));
    }
    return name != null ? name : nameOf(syntax.definition(node)); // The cfg may replace it.
  }

  private String nameOf(OpDefNode definition) {
    if (definition == null || definition.getBody() == null) {
      return null;
    }
    String name = definition.getName().toString();
    name = name.substring(name.lastIndexOf('!') + 1);
    SemanticNode body = definition.getBody();
    while (body instanceof SubstInNode) {
      body = Syntax.body(body);
    }
    return startOf(body.getLocation()).equals(starts.get(name)) ? name : null;
  }

  /** Returns where a formula begins and ends, as in M:12:9-12:20. */
  static String extentOf(SemanticNode node) {
    tla2sany.st.Location at = node.getLocation();
    return startOf(at) + "-" + at.endLine() + ":" + at.endColumn();
  }

  private static String startOf(tla2sany.st.Location at) {
    return at.source() + ":" + at.beginLine() + ":" + at.beginColumn();
  }

  /** Returns the definition that a node names, or that was passed for its parameter, or null. */
  private static OpDefNode operatorOf(OpApplNode node, Context c) {
    Object operator = node.getOperator();
    if (node.getOperator().getKind() != UserDefinedOpKind) {
      operator = c.lookup(node.getOperator());
    }
    return operator instanceof OpDefNode ? (OpDefNode) operator : null;
  }

  /**
   * Returns the ignored definitions that a formula needs in order to hold, or null if it is false
   * even with them. next has the primed variables that have a value so far.
   */
  Set<String> neededBy(SemanticNode node, Context c, TLCState state, TLCState next) {
    try {
      return isEmpty() ? null : new Formula(node, c, state, next, EvalControl.Clear).needs();
    } catch (RuntimeException | StackOverflowError e) {
      return null; // An ignored guard has protected an expression such as Head(queue).
    }
  }

  /**
   * Returns the smallest parts that make a guard false, apart from ignored ones. It adds to bodies
   * the definitions around those parts, from the innermost on.
   */
  Set<SemanticNode> falseParts(
      SemanticNode node, Context c, TLCState state, TLCState next, Set<SemanticNode> bodies) {
    try {
      return new Formula(node, c, state, next, EvalControl.Clear).falseParts(bodies);
    } catch (RuntimeException | StackOverflowError e) {
      return Set.of(); // The report then has only the whole guard.
    }
  }

  /** A formula in a place where it is a guard, with all that its value depends on. */
  private final class Formula {
    private final SemanticNode node;
    private final Context c;
    private final TLCState state;
    private final TLCState next;
    private final int control;

    Formula(SemanticNode node, Context c, TLCState state, TLCState next, int control) {
      this.node = node;
      this.c = c;
      this.state = state;
      this.next = next;
      this.control = control;
    }

    private Formula part(SemanticNode part, Context inner) {
      return new Formula(part, inner, state, next, control);
    }

    private boolean holds() {
      return ((BoolValue) tool.eval(node, c, state, next, control)).val;
    }

    private boolean is(boolean truth) {
      try {
        return holds() == truth;
      } catch (RuntimeException e) {
        return false; // The part without a value may be an ignored one, or an assignment.
      }
    }

    private String ignoredName() {
      return node instanceof OpApplNode ? nameOf((OpApplNode) node, c) : null;
    }

    private int opcode() {
      return node instanceof OpApplNode ? Syntax.opcode((OpApplNode) node) : 0;
    }

    /** Reports whether one true part is enough. Otherwise the formula needs all of them. */
    private boolean needsOne() {
      return opcode() == OPCODE_dl || opcode() == OPCODE_lor || opcode() == OPCODE_be;
    }

    Set<String> needs() {
      if (is(true)) {
        return Set.of();
      }
      if (ignoredName() != null) {
        return Set.of(ignoredName());
      }
      List<Formula> parts = parts();
      if (parts == null) {
        return null;
      }
      if (needsOne()) {
        return parts.stream().map(Formula::needs).filter(Objects::nonNull).findFirst().orElse(null);
      }
      Set<String> all = new TreeSet<>();
      for (Formula part : parts) {
        Set<String> names = part.needs();
        if (names == null) {
          return null;
        }
        all.addAll(names);
      }
      return all;
    }

    /** A conjunction has those of its first false part, and a disjunction those of all. */
    Set<SemanticNode> falseParts(Set<SemanticNode> bodies) {
      if (is(true) || ignoredName() != null) {
        return Set.of();
      }
      if (opcode() == OPCODE_aa || opcode() == OPCODE_sa) { // Walk ignores the guards of their A.
        return part(((OpApplNode) node).getArgs()[0], c).falseParts(bodies);
      }
      List<Formula> parts = parts();
      if (parts == null || parts.isEmpty()) {
        return is(false) ? Set.of(node) : Set.of();
      }
      Set<SemanticNode> all = new LinkedHashSet<>();
      Set<SemanticNode> around = new LinkedHashSet<>();
      for (Formula part : parts) {
        Set<SemanticNode> own = part.falseParts(around);
        if (own.isEmpty() && needsOne()) {
          return own;
        }
        all.addAll(own);
        if (!own.isEmpty() && !needsOne()) {
          break;
        }
      }
      boolean isCall = node instanceof OpApplNode && operatorOf((OpApplNode) node, c) != null;
      if (isCall && !all.isEmpty()) {
        around.add(parts.get(0).node);
      }
      bodies.addAll(around);
      return all;
    }

    /** Returns the guards of which the formula consists, or null if it is no such formula. */
    private List<Formula> parts() {
      if (Syntax.body(node) != null) {
        return List.of(part(Syntax.body(node), syntax.inside(node, c)));
      }
      if (!(node instanceof OpApplNode)) {
        return null;
      }
      OpApplNode call = (OpApplNode) node;
      Object argument = c.lookup(call.getOperator());
      if (argument instanceof LazyValue && call.getOperator().getKind() != UserDefinedOpKind) {
        return List.of(part(((LazyValue) argument).expr, ((LazyValue) argument).con));
      }
      OpDefNode named = operatorOf(call, c);
      if (named == null) {
        return partsOfBuiltIn(call);
      }
      // TLC has replaced a constant definition by its value, and a standard one by Java code.
      Object meaning = tool.lookup(named, Context.Empty, false);
      OpDefNode callee = meaning instanceof BoolValue ? named : null;
      callee = meaning instanceof OpDefNode ? (OpDefNode) meaning : callee;
      return callee == null
          ? null
          : List.of(part(callee.getBody(), tool.getOpContext(callee, call.getArgs(), c, false)));
    }

    private List<Formula> partsOfBuiltIn(OpApplNode call) {
      SemanticNode[] operands = call.getArgs();
      List<Formula> parts = new ArrayList<>();
      switch (Syntax.opcode(call)) {
        case OPCODE_cl:
        case OPCODE_land:
        case OPCODE_dl:
        case OPCODE_lor:
        case OPCODE_nop:
          Arrays.stream(operands).forEach(operand -> parts.add(part(operand, c)));
          return parts;
        case OPCODE_bf:
        case OPCODE_be:
          IContextEnumerator all = tool.contexts(call, c, state, next, control);
          for (Context bound = all.nextElement(); bound != null; bound = all.nextElement()) {
            parts.add(part(operands[0], bound));
          }
          return parts;
        case OPCODE_prime:
          int primed = EvalControl.setPrimed(control);
          return List.of(new Formula(operands[0], c, next, TLCState.Empty, primed));
        case OPCODE_implies:
          return part(operands[0], c).holds() ? List.of(part(operands[1], c)) : parts;
        case OPCODE_ite:
        case OPCODE_case:
          for (SemanticNode[] arm : Syntax.arms(call)) {
            if (arm[0] == null || part(arm[0], c).holds()) {
              return List.of(part(arm[1], c));
            }
          }
          return null;
        default:
          return null;
      }
    }
  }
}
