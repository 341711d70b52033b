package tlc2.tool.impl;

import static tlc2.tool.ToolGlobals.*;

import java.util.*;
import java.util.stream.Collectors;
import tla2sany.semantic.*;
import tlc2.tool.Action;
import tlc2.util.Context;

/**
 * Narrows a temporal formula down to the part that is false on a behaviour with a loop.
 *
 * <p>For A /\ \A n \in Node : P(n) ~> Q(n), that may be the second conjunct, with n = n2. Its
 * premise is P(n), and its goal is Q(n). A Refutation then finds a part of the goal that is false
 * throughout the loop. A disjunction stays whole, and each disjunct is narrowed by itself.
 */
final class Lapse {
  private final Lasso lasso;
  private final Way way = new Way();

  /** The formula to show. It keeps its quantifiers, its premises and its []. */
  private SemanticNode shown;

  /** The index of the state from which that formula is false. */
  private int from;

  /** The fields of the Lapse of loop.go that are known, each name before its value. */
  private final Map<String, Object> fields = new LinkedHashMap<>();

  /** The premises on the way to the false part, such as the F of F => <>P. */
  final List<Premise> premises = new ArrayList<>();

  /** A formula that the behaviour satisfies, and without which the property would hold. */
  static final class Premise {
    final SemanticNode node;
    final Context context;
    final Way way;

    Premise(SemanticNode node, Context context, Way way) {
      this.node = node;
      this.context = context;
      this.way = way.copy();
      this.way.within.clear();
    }
  }

  Lapse(Lasso lasso) {
    this.lasso = lasso;
  }

  /** Returns a Falsehood of exact.go, or null if the formula holds. */
  String json(SemanticNode formula) {
    return lasso.holds(formula, Context.Empty, 0) ? null : json(formula, Context.Empty, 0);
  }

  private String json(SemanticNode formula, Context c, int i) {
    narrow(formula, c, i, true);
    List<Object> lapse = new ArrayList<>(List.of("from", from + 1));
    fields.forEach((name, value) -> Collections.addAll(lapse, name, value));
    return way.json(shown, "lapse", Json.object(lapse.toArray()));
  }

  /** Narrows a formula that is false from the index i. isOwn says that it is a claim by itself. */
  private void narrow(SemanticNode node, Context c, int i, boolean isOwn) {
    if (isOwn) {
      shown = node;
      from = i;
    }
    if (!lasso.isTemporal(node, c)) {
      fields.put("isFinite", true);
      refute(node, c, new int[] {i}, new Way());
      return;
    }
    Action inner = lasso.claims.open(node, c);
    if (inner != null) {
      boolean isCall = Syntax.body(node) == null && Syntax.binding(node, c) == null;
      if (isCall) {
        fields.clear(); // A premise outside the definition has other names.
      }
      lasso.enter(way, node, c);
      narrow(inner.pred, inner.con, i, isCall || isOwn && Syntax.body(node) != null);
      return;
    }
    OpApplNode application = (OpApplNode) node;
    SemanticNode[] x = application.getArgs();
    switch (Syntax.opcode(application)) {
      case OPCODE_cl:
      case OPCODE_land:
        narrow(falseOne(x, c, new int[] {i}), c, i, isOwn || x.length > 1);
        break;
      case OPCODE_bf:
        Context bound = lasso.binding(application, c, i, b -> !lasso.holds(x[0], b, i));
        way.bind(application, bound);
        narrow(x[0], bound, i, false);
        break;
      case OPCODE_implies:
        notePremise(x[0], c, i);
        narrow(x[1], c, i, false);
        break;
      case OPCODE_ite:
        narrow(lasso.holds(x[0], c, i) ? x[1] : x[2], c, i, true);
        break;
      case OPCODE_box:
        int first = lasso.future(i).filter(k -> !lasso.holds(x[0], c, k)).min().getAsInt();
        narrow(x[0], c, first, false);
        break;
      case OPCODE_leadto:
        int last = lasso.future(i).filter(k -> lasso.holds(x[1], c, k)).findFirst().orElse(-1);
        int since =
            lasso.future(i).filter(k -> k > last && lasso.holds(x[0], c, k)).min().getAsInt();
        notePremise(x[0], c, since);
        noteGoal(x[1], c, since);
        break;
      case OPCODE_diamond:
        noteGoal(x[0], c, i);
        break;
      case OPCODE_wf:
      case OPCODE_sf:
        fields.put("enabled", Lasso.numbers(lasso.loop().filter(lasso.isEnabled(application, c))));
        break;
      default:
        fields.put("isFinite", isSafety(node, c, true, 0));
        findPremises(node, c, i, way);
        List<SemanticNode> disjuncts = disjunctsOf(node);
        if (disjuncts.size() > 1) {
          List<String> all = new ArrayList<>();
          disjuncts.forEach(disjunct -> all.add(new Lapse(lasso).json(disjunct, c, i)));
          fields.put("disjuncts", Json.array(all));
        }
    }
  }

  /** Splits a formula. SANY reads A \/ B \/ C as two disjunctions. */
  private static List<SemanticNode> disjunctsOf(SemanticNode node) {
    int opcode = node instanceof OpApplNode ? Syntax.opcode((OpApplNode) node) : -1;
    return opcode != OPCODE_dl && opcode != OPCODE_lor
        ? List.of(node)
        : Arrays.stream(((OpApplNode) node).getArgs())
            .flatMap(part -> disjunctsOf(part).stream())
            .collect(Collectors.toList());
  }

  /** A formula that is nested deeper than this is recursive. */
  static final int DEPTH_MAX = 100;

  /** Reports whether a finite behaviour refutes a formula, or else its negation, if any does. */
  private boolean isSafety(SemanticNode node, Context c, boolean isPositive, int depth) {
    if (!lasso.isTemporal(node, c) || depth > DEPTH_MAX) {
      return depth <= DEPTH_MAX;
    }
    Action inner = lasso.claims.open(node, c);
    if (inner != null) {
      return isSafety(inner.pred, inner.con, isPositive, depth + 1);
    }
    SemanticNode[] x = ((OpApplNode) node).getArgs();
    int opcode = Syntax.opcode((OpApplNode) node);
    switch (opcode) {
      case OPCODE_box:
      case OPCODE_diamond:
        return isPositive == (opcode == OPCODE_box) && isSafety(x[0], c, isPositive, depth + 1);
      case OPCODE_lnot:
        return isSafety(x[0], c, !isPositive, depth + 1);
      case OPCODE_implies:
        return isSafety(x[0], c, !isPositive, depth + 1)
            && isSafety(x[1], c, isPositive, depth + 1);
      case OPCODE_cl:
      case OPCODE_land:
      case OPCODE_dl:
      case OPCODE_lor:
      case OPCODE_bf:
      case OPCODE_be:
        return Arrays.stream(x).allMatch(part -> isSafety(part, c, isPositive, depth + 1));
      default:
        return false;
    }
  }

  /** Notes the premises in a false formula that is shown whole, such as the F of ~F \/ <>P. */
  private void findPremises(SemanticNode node, Context c, int i, Way around) {
    if (!lasso.isTemporal(node, c) || lasso.holds(node, c, i)) {
      return;
    }
    Action inner = lasso.claims.open(node, c);
    if (inner != null) {
      findPremises(inner.pred, inner.con, i, lasso.enter(around.copy(), node, c));
      return;
    }
    OpApplNode application = (OpApplNode) node;
    SemanticNode[] x = application.getArgs();
    int opcode = Syntax.opcode(application);
    if (opcode == OPCODE_lnot || opcode == OPCODE_implies) {
      premises.add(new Premise(x[0], c, around));
    }
    if (opcode == OPCODE_bf || opcode == OPCODE_be) {
      List<Context> all = new ArrayList<>();
      lasso.binding(application, c, i, bound -> !all.add(bound));
      all.forEach(bound -> findPremises(x[0], bound, i, around.copy().bind(application, bound)));
    } else {
      Arrays.stream(x).forEach(part -> findPremises(part, c, i, around));
    }
  }

  private void notePremise(SemanticNode premise, Context c, int i) {
    premises.add(new Premise(premise, c, way));
    if (lasso.claims.level(premise, c) > LevelConstants.ConstantLevel) {
      fields.put("premise", Json.object("place", Json.place(premise), "state", i + 1));
    }
  }

  /** Notes a formula that never holds from the index i on. */
  private void noteGoal(SemanticNode goal, Context c, int i) {
    fields.put("goal", Json.object("place", Json.place(goal), "state", i + 1));
    narrowInLoop(goal, c, lasso.loop().toArray(), new Way());
  }

  /** Looks for a predicate or an action that makes a formula false in some states of the loop. */
  private void narrowInLoop(SemanticNode node, Context c, int[] at, Way below) {
    if (node == null) {
      return;
    } else if (!lasso.isTemporal(node, c)) {
      refute(node, c, at, below);
      return;
    }
    Action inner = lasso.claims.open(node, c);
    if (inner != null) {
      narrowInLoop(inner.pred, inner.con, at, lasso.enter(below, node, c));
      return;
    }
    OpApplNode application = (OpApplNode) node;
    SemanticNode[] x = application.getArgs();
    int[] loop = lasso.loop().toArray();
    switch (Syntax.opcode(application)) {
      case OPCODE_cl:
      case OPCODE_land:
        narrowInLoop(falseOne(x, c, at), c, at, below);
        break;
      case OPCODE_bf:
        Context bound = lasso.binding(application, c, at[0], b -> isFalse(x[0], b, at));
        if (bound != null) {
          narrowInLoop(x[0], bound, at, below.bind(application, bound));
        }
        break;
      case OPCODE_diamond:
        narrowInLoop(x[0], c, loop, below);
        break;
      case OPCODE_box: // One state refutes it. Different states may do so for different reasons.
        int[] one = lasso.loop().filter(k -> !lasso.holds(x[0], c, k)).limit(1).toArray();
        narrowInLoop(x[0], c, isFalse(x[0], c, loop) ? loop : one, below);
        break;
      default:
    }
  }

  private boolean isFalse(SemanticNode node, Context c, int[] at) {
    return Arrays.stream(at).noneMatch(i -> lasso.holds(node, c, i));
  }

  /** Returns the first conjunct that is false in each of some states, or null. */
  private SemanticNode falseOne(SemanticNode[] conjuncts, Context c, int[] at) {
    return Arrays.stream(conjuncts).filter(x -> isFalse(x, c, at)).findFirst().orElse(null);
  }

  private void refute(SemanticNode node, Context c, int[] at, Way below) {
    List<Derivation.Finder> steps =
        Arrays.stream(at).mapToObj(lasso::step).collect(Collectors.toList());
    fields.put("states", Lasso.numbers(Arrays.stream(at)));
    fields.put(
        "part", new Refutation(lasso.tool, lasso.syntax, steps, below).json(new Action(node, c)));
  }
}
