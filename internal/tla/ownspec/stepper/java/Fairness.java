package tlc2.tool.impl;

import static tlc2.tool.ToolGlobals.*;

import java.util.*;
import tla2sany.semantic.*;
import tlc2.tool.Action;
import tlc2.util.Context;

/**
 * Holds a loop to the temporal conjuncts of the specification. \A n \in Node : WF_v(A(n)) is one
 * condition for each node.
 *
 * <p>A condition covers an action if a step that the action could take in the loop would satisfy
 * it. That needs no look at names, so it also works for WF_v(Next) and for a partial subscript.
 */
final class Fairness {
  /** A conjunct that cannot be split further. */
  private static final class Condition {
    final SemanticNode node;
    final Context context;
    final Way way;

    /** Why the loop satisfies it, as an Excuse of loop.go. It is null until it is needed. */
    String excuse;

    Condition(SemanticNode node, Context context, Way way) {
      this.node = node;
      this.context = context;
      this.way = way;
    }

    boolean isFairness() {
      int opcode = node instanceof OpApplNode ? Syntax.opcode((OpApplNode) node) : -1;
      return opcode == OPCODE_wf || opcode == OPCODE_sf;
    }
  }

  private final Lasso lasso;
  private final List<Condition> conditions = new ArrayList<>();

  Fairness(Lasso lasso) {
    this.lasso = lasso;
    for (Action conjunct : lasso.tool.getTemporals()) {
      add(conjunct.pred, conjunct.con, new Way());
    }
  }

  /** Adds the premises of a false property. F => <>P asks only about the behaviours with F. */
  Fairness withPremisesOf(SemanticNode property) {
    if (property != null) {
      Lapse lapse = new Lapse(lasso);
      lapse.json(property);
      int ofSpecification = conditions.size();
      lapse.premises.stream()
          .filter(p -> lasso.isTemporal(p.node, p.context))
          .forEach(p -> add(p.node, p.context, p.way));
      conditions
          .subList(ofSpecification, conditions.size())
          .removeIf(f -> !lasso.isTemporal(f.node, f.context) || !hasAction(f.node, f.context, 0));
    }
    return this;
  }

  /** Reports whether a formula speaks of steps, as fairness does in any form. */
  private boolean hasAction(SemanticNode node, Context c, int depth) {
    if (!lasso.isTemporal(node, c) || depth > Lapse.DEPTH_MAX) {
      return lasso.claims.level(node, c) >= LevelConstants.ActionLevel;
    }
    Action inner = lasso.claims.open(node, c);
    return inner != null
        ? hasAction(inner.pred, inner.con, depth + 1)
        : Arrays.stream(((OpApplNode) node).getArgs()).anyMatch(x -> hasAction(x, c, depth + 1));
  }

  private void add(SemanticNode node, Context c, Way way) {
    Action inner = lasso.claims.open(node, c);
    int opcode = node instanceof OpApplNode ? Syntax.opcode((OpApplNode) node) : -1;
    SemanticNode[] x = opcode < 0 ? null : ((OpApplNode) node).getArgs();
    if (!lasso.isTemporal(node, c)) {
      if (!lasso.holds(node, c, 0)) {
        conditions.add(new Condition(node, c, way));
      }
    } else if (inner != null) {
      Way entered = lasso.enter(way.copy(), node, c);
      entered.within.clear(); // The place of a condition says enough.
      add(inner.pred, inner.con, entered);
    } else if (opcode == OPCODE_cl || opcode == OPCODE_land) {
      Arrays.stream(x).forEach(conjunct -> add(conjunct, c, way));
    } else if (opcode == OPCODE_bf) {
      List<Context> all = new ArrayList<>();
      lasso.binding((OpApplNode) node, c, 0, bound -> !all.add(bound));
      all.forEach(bound -> add(x[0], bound, way.copy().bind((OpApplNode) node, bound)));
    } else if ((opcode == OPCODE_implies || opcode == OPCODE_ite) && !lasso.isTemporal(x[0], c)) {
      if (lasso.holds(x[0], c, 0)) {
        add(x[1], c, way);
      } else if (opcode == OPCODE_ite) {
        add(x[2], c, way);
      }
    } else {
      conditions.add(new Condition(node, c, way));
    }
  }

  /** Returns the first condition that excludes the behaviour as a Falsehood, or null. */
  String broken() {
    return conditions.stream()
        .filter(f -> !lasso.holds(f.node, f.context, 0))
        .map(f -> f.way.json(f.node))
        .findFirst()
        .orElse(null);
  }

  /** Returns the place of a condition that is no WF or SF, or null. It may cover any action. */
  String unknown() {
    return conditions.stream()
        .filter(f -> !f.isFairness())
        .map(f -> Json.place(f.node))
        .findFirst()
        .orElse(null);
  }

  /** Returns an Excuse of loop.go for each condition that one of some steps would satisfy. */
  List<String> excuses(List<Derivation.Finder> steps) {
    List<String> excuses = new ArrayList<>();
    for (Condition f : conditions) {
      if (f.isFairness()
          && steps.stream().anyMatch(s -> lasso.satisfies(s, (OpApplNode) f.node, f.context))) {
        f.excuse = f.excuse == null ? excuse((OpApplNode) f.node, f.context, f.way) : f.excuse;
        excuses.add(f.excuse);
      }
    }
    return excuses;
  }

  private String excuse(OpApplNode fairness, Context c, Way way) {
    OptionalInt step =
        lasso.loop().filter(k -> lasso.satisfies(lasso.step(k), fairness, c)).findFirst();
    if (step.isPresent()) {
      return way.json(fairness, "satisfiedBy", lasso.after(step.getAsInt()) + 1);
    }
    OptionalInt state = lasso.loop().filter(lasso.isEnabled(fairness, c).negate()).findFirst();
    if (Syntax.opcode(fairness) == OPCODE_sf || state.isEmpty()) {
      throw new IllegalArgumentException("the loop does not satisfy the fairness at " + fairness);
    }
    return way.json(fairness, "disabledIn", state.getAsInt() + 1);
  }
}
