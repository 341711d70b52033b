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
 * in a disjunction. For ~Bad, a further Refutation shows why Bad is true.
 */
final class Refutation {
  /** True definitions are opened to this depth, because they may be recursive. */
  private static final int DEPTH_MAX = 3;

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

  /** Whether the way has passed a disjunction or a true formula. It then only binds names. */
  private boolean isSettled;

  /** The Outsider of exact.go if the way ends at a false \in or \subseteq, or null. */
  private String outsider;

  /** A Falsehood for each definition whose truth makes the formula false. */
  private final List<String> because = new ArrayList<>();

  /** The number of true definitions around this formula. */
  private int depth;

  /** Whether a quantifier has bound a name, here or in a definition below. */
  private boolean hasWitness;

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
    return json();
  }

  private String json() {
    Map<String, String> values = new LinkedHashMap<>();
    describe(shown, shownContext, values);
    return Json.object(
        "place", Json.place(shown),
        "within", Json.array(within),
        "with", Json.array(bindings.values()),
        "outsider", outsider,
        "because", Json.array(because),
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
      findWitnesses(application, c);
    } else if (opcode == OPCODE_in || opcode == OPCODE_subseteq) {
      Value set = finder.value(operands[1], c);
      Value wanted = opcode == OPCODE_in ? set : new SubsetValue(set);
      String way = Membership.json(finder.value(operands[0], c), wanted);
      outsider = Json.object("place", Json.place(operands[0]), "way", way);
    } else if (opcode == OPCODE_dl || opcode == OPCODE_lor) {
      isSettled = true; // ~P \/ \A x \in S : Q is an implication, and its x is worth showing.
      narrow(operands[operands.length - 1], c, false, false);
    } else if (isSettled) {
      return;
    } else if (syntax.definition(application) != null) {
      enter(application, c, false);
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

  /** Looks into a true formula for the values of its \E. */
  private void findWitnesses(OpApplNode node, Context c) {
    isSettled = true;
    int opcode = Syntax.opcode(node);
    if (opcode == OPCODE_cl || opcode == OPCODE_land) {
      for (SemanticNode conjunct : node.getArgs()) {
        narrow(conjunct, shownContext, true, false); // The names of each conjunct stay bound.
      }
    } else if (opcode == OPCODE_dl || opcode == OPCODE_lor) {
      Arrays.stream(node.getArgs())
          .filter(disjunct -> finder.holds(disjunct, c))
          .findFirst()
          .ifPresent(disjunct -> narrow(disjunct, c, true, false));
    } else if (syntax.definition(node) != null && depth < DEPTH_MAX) {
      Refutation inner = new Refutation(tool, syntax, from, to);
      inner.depth = depth + 1;
      inner.isSettled = true;
      inner.enter(node, c, true);
      if (depth == 0 || inner.hasWitness) {
        hasWitness |= inner.hasWitness;
        because.add(inner.json());
      }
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
        hasWitness = true;
        narrow(body, bound, truth, false);
        return;
      }
    }
  }

  private void enter(OpApplNode call, Context c, boolean truth) {
    OpDefNode callee = syntax.definition(call);
    within.add(Json.string(Syntax.name(call)));
    for (int i = 0; i < callee.getArity(); i++) {
      note(callee.getParams()[i], finder.json(call.getArgs()[i], c));
    }
    // Without the cache, a recursion would evaluate its arguments exponentially often.
    narrow(callee.getBody(), tool.getOpContext(callee, call.getArgs(), c, true), truth, true);
  }

  private void note(SymbolNode name, String value) {
    if (value != null) {
      // Two conjuncts of the formula on show may each bind an m.
      String key = name.getName() + (isSettled ? name.getLocation().toString() : "");
      if (isSettled) {
        bindings.remove(name.getName().toString());
      }
      bindings.put(key, Naming.binding(name, value));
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
      boolean isConstant =
          application.getArgs().length == 0
              && application.getLevel() == LevelConstants.ConstantLevel
              && Syntax.binding(node, c) == null;
      String place = Json.place(node);
      values.put(place, Json.object("place", place, "value", value, "isConstant", isConstant));
      return;
    }
    Arrays.stream(application.getBdedQuantBounds()).forEach(set -> describe(set, c, values));
    Arrays.stream(application.getArgs()).forEach(operand -> describe(operand, c, values));
  }
}
