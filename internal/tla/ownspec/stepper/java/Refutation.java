package tlc2.tool.impl;

import static tlc2.tool.ToolGlobals.*;

import java.util.*;
import tla2sany.semantic.*;
import tlc2.tool.*;
import tlc2.util.Context;
import tlc2.value.impl.*;

/**
 * Narrows a false formula down to the part that makes it false. For A /\ \A n \in Node : P(n) =>
 * Q(n), that may be the body of Q, with n = n2. It stops where several parts are false together, as
 * in a disjunction.
 */
final class Refutation {
  private final Tool tool;
  private final Syntax syntax;
  private final Derivation.Finder finder;
  private final TLCState from;
  private final TLCState to;

  /** The definitions on the way to the part. */
  private final List<String> within = new ArrayList<>();

  /** The latest value of each name that a quantifier or a call on that way has bound. */
  private final Map<String, String> bindings = new LinkedHashMap<>();

  /** The formula to show. It keeps its quantifiers, premises and negations. */
  private SemanticNode shown;

  private Context shownContext;

  /** Whether the way has passed a disjunction. After that it only binds further names. */
  private boolean isSettled;

  /** to is TLCState.Empty, unless the formula is an action. */
  Refutation(Tool tool, Syntax syntax, TLCState from, TLCState to) {
    this.tool = tool;
    this.syntax = syntax;
    this.finder = new Derivation.Finder(tool, syntax, from, to);
    this.from = from;
    this.to = to;
  }

  /** Returns a Falsehood of exact.go, or null if the formula holds. */
  String json(Action formula) {
    if (finder.holds(formula.pred, formula.con)) {
      return null;
    }
    narrow(formula.pred, formula.con, false, true);
    Map<String, String> values = new LinkedHashMap<>();
    describe(shown, shownContext, values);
    return Json.object(
        "place", Json.place(shown),
        "within", Json.array(within),
        "with", Json.array(bindings.values()),
        "operands", Json.array(values.values()));
  }

  /**
   * Narrows a formula that has the value truth. isOwn says that it is a claim by itself. Otherwise
   * only its context grows, and the formula around it is shown.
   */
  private void narrow(SemanticNode node, Context c, boolean truth, boolean isOwn) {
    shown = isOwn ? node : shown;
    shownContext = c;
    if (Syntax.body(node) != null) {
      narrow(Syntax.body(node), syntax.inside(node, c), truth, isOwn);
      return;
    }
    if (!(node instanceof OpApplNode)) {
      return;
    }
    OpApplNode application = (OpApplNode) node;
    SemanticNode[] operands = application.getArgs();
    int opcode = Syntax.opcode(application);
    if (opcode == (truth ? OPCODE_be : OPCODE_bf)) {
      bind(application, c, truth);
    } else if (opcode == OPCODE_lnot) {
      narrow(operands[0], c, !truth, false);
    } else if (truth) {
      return;
    } else if (opcode == OPCODE_dl || opcode == OPCODE_lor) {
      isSettled = true; // ~P \/ \A x \in S : Q is an implication, and its x is worth showing.
      narrow(operands[operands.length - 1], c, false, false);
    } else if (isSettled) {
      return;
    } else if (syntax.definition(application) != null) {
      enter(application, c);
    } else if (opcode == OPCODE_sa) {
      narrow(operands[0], c, false, true);
    } else if (opcode == OPCODE_implies) {
      narrow(operands[1], c, false, false);
    } else if (opcode == OPCODE_cl || opcode == OPCODE_land) {
      Arrays.stream(operands)
          .filter(conjunct -> !finder.holds(conjunct, c))
          .findFirst()
          .ifPresent(conjunct -> narrow(conjunct, c, false, isOwn || operands.length > 1));
    } else if (opcode == OPCODE_ite || opcode == OPCODE_case) {
      Syntax.arms(application).stream()
          .filter(arm -> arm[0] == null || finder.holds(arm[0], c))
          .findFirst()
          .ifPresent(arm -> narrow(arm[1], c, false, true));
    }
  }

  /** Finds the values for which the body of a quantifier has the value truth. */
  private void bind(OpApplNode quantifier, Context c, boolean truth) {
    SemanticNode body = quantifier.getArgs()[0];
    IContextEnumerator all = tool.contexts(quantifier, c, from, to, EvalControl.Clear);
    for (Context bound = all.nextElement(); bound != null; bound = all.nextElement()) {
      if (finder.holds(body, bound) == truth) {
        for (FormalParamNode[] names : quantifier.getBdedQuantSymbolLists()) {
          for (FormalParamNode name : names) {
            note(name, Exact.json((Value) bound.lookup(name)));
          }
        }
        narrow(body, bound, truth, false);
        return;
      }
    }
  }

  private void enter(OpApplNode call, Context c) {
    OpDefNode callee = syntax.definition(call);
    within.add(Json.string(Syntax.name(call)));
    for (int i = 0; i < callee.getArity(); i++) {
      note(callee.getParams()[i], finder.json(call.getArgs()[i], c));
    }
    narrow(callee.getBody(), tool.getOpContext(callee, call.getArgs(), c, false), false, true);
  }

  private void note(SymbolNode name, String value) {
    if (value != null) {
      bindings.put(name.getName().toString(), Naming.binding(name, value));
    }
  }

  /** Collects the values of the names, entries and calls that a formula reads, by their places. */
  private void describe(SemanticNode node, Context c, Map<String, String> values) {
    if (node instanceof LetInNode || node instanceof LabelNode) {
      describe(Syntax.body(node), c, values);
    }
    if (!(node instanceof OpApplNode)) {
      return;
    }
    OpApplNode application = (OpApplNode) node;
    boolean isValue = Syntax.isLookup(application) || syntax.definition(application) != null;
    String value = isValue ? finder.json(node, c) : null;
    if (value != null) {
      values.put(Json.place(node), Json.object("place", Json.place(node), "value", value));
      return;
    }
    Arrays.stream(application.getBdedQuantBounds()).forEach(set -> describe(set, c, values));
    Arrays.stream(application.getArgs()).forEach(operand -> describe(operand, c, values));
  }
}
