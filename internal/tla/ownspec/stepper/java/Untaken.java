package tlc2.tool.impl;

import java.util.*;
import tla2sany.semantic.*;
import tlc2.tool.Action;
import tlc2.tool.TLCState;
import tlc2.tool.impl.Derivation.Form;
import tlc2.util.Context;
import tlc2.value.impl.Value;

/**
 * Finds the actions that could change the state in a loop, and that no step of the loop satisfies.
 *
 * <p>It follows each way through Next from each state of the loop, and names the way as a step of
 * the run would be named. So two actions with the same effect both count as taken by one step.
 */
final class Untaken {
  /** An action with its arguments, or a branch of Next that calls none. */
  private static final class Candidate {
    /** The formula of the action, and the values of its names. */
    SemanticNode formula;

    Context context;

    /** The Derived of exact.go for its first possible step. */
    String step;

    /** For a branch, its place and what \E has bound on the way to it. It is null for an action. */
    String branch;

    /** The steps that it could take, and the indexes of the states in which they begin. */
    final List<Derivation.Finder> steps = new ArrayList<>();

    final BitSet states = new BitSet();

    boolean isTaken;
  }

  private final Lasso lasso;
  private final States states;

  /** Each candidate, by its formula and the values of its arguments. */
  private final Map<List<Object>, Candidate> candidates = new LinkedHashMap<>();

  Untaken(Lasso lasso, States states) {
    this.lasso = lasso;
    this.states = states;
  }

  /** Returns a Stall of loop.go. It fails if it cannot be sure of the steps. */
  String json() {
    Fairness fairness = new Fairness(lasso);
    lasso.loop().forEach(this::addStepsFrom);
    List<String> all = new ArrayList<>();
    for (Candidate a : candidates.values()) {
      if (!a.isTaken && lasso.loop().noneMatch(i -> satisfies(lasso.step(i), a))) {
        all.add(
            Json.object(
                "step", a.step,
                "branch", a.branch,
                "possibleIn", Lasso.numbers(a.states.stream()),
                "excuses", Json.array(fairness.excuses(a.steps))));
      }
    }
    return Json.object("untaken", Json.array(all), "unknown", fairness.unknown());
  }

  /** A step may satisfy an action although Next has reached it through another one. */
  private boolean satisfies(Derivation.Finder step, Candidate a) {
    return step.find(a.formula, a.context) != null
        && states.hash(step.from) != states.hash(step.to);
  }

  private void addStepsFrom(int i) {
    TLCState from = lasso.step(i).from;
    Request request = Request.anyStep();
    List<Walk.Path> paths = new ArrayList<>();
    Walk walk = new Walk(lasso.tool, lasso.syntax, from, request, paths::add);
    walk.notesTurns = true;
    walk.run();
    long here = states.hash(from);
    long next = states.hash(lasso.step(i).to);
    boolean isFound = next == here;
    for (Walk.Path path : paths) {
      Stepper.requireComplete(path.next);
      long to = states.hash(path.next);
      if (to != here) {
        Derivation.Finder step = new Derivation.Finder(lasso.tool, lasso.syntax, from, path.next);
        Candidate a = candidateOf(step, path);
        a.steps.add(step);
        a.states.set(i);
        a.isTaken |= to == next;
        isFound |= to == next;
      }
    }
    if (request.guessed != null) {
      throw new IllegalArgumentException("it cannot list the set at " + request.guessed);
    } else if (!isFound) {
      throw new IllegalArgumentException(
          "it finds no step from state " + (i + 1) + " to state " + (lasso.after(i) + 1)
              + ", as with a SYMMETRY, a VIEW or a random value");
    }
  }

  private Candidate candidateOf(Derivation.Finder step, Walk.Path path) {
    step.turns = path.turns;
    Action next = lasso.tool.getNextStateSpec();
    Derivation whole = step.find(next.pred, next.con);
    step.turns = null;
    if (whole == null) {
      throw new IllegalArgumentException("a step cannot be repeated, as with a random value");
    }
    Naming naming = new Naming(lasso.syntax, step, whole);
    Candidate fresh = new Candidate();
    Derivation call = naming.action();
    List<Object> key = call == null ? asBranch(fresh, whole) : asCall(fresh, call, step);
    if (candidates.putIfAbsent(key, fresh) == null) {
      fresh.step = naming.json(-1, whole, Set.of());
    }
    return candidates.get(key);
  }

  /** Makes a candidate of a call. An argument such as Head(queue) keeps its value in this step. */
  private List<Object> asCall(Candidate a, Derivation call, Derivation.Finder step) {
    ExprOrOpArgNode[] operands = ((OpApplNode) call.node).getArgs();
    List<Object> key = new ArrayList<>(List.of(call.definition.getUid()));
    a.formula = call.definition.getBody();
    a.context = lasso.tool.getOpContext(call.definition, operands, call.context, false);
    for (int k = 0; k < operands.length; k++) {
      String text = step.json(operands[k], call.context);
      key.add(text);
      if (text != null) {
        Value v = step.value(operands[k], call.context);
        a.context = a.context.cons(call.definition.getParams()[k], v);
      }
    }
    return key;
  }

  /** Makes a candidate of the formula below the choices of Next. */
  private List<Object> asBranch(Candidate a, Derivation whole) {
    Way way = new Way();
    boolean hasChosen = false;
    Derivation d = whole;
    for (; d.form != Form.ALL && d.form != Form.LEAF; d = d.parts.get(0)) {
      hasChosen |= d.form != Form.CALL;
      if (d.form == Form.EXISTS) {
        way.bind((OpApplNode) d.node, d.bound);
      }
    }
    a.formula = d.node;
    a.context = d.context;
    a.branch = hasChosen ? way.json(d.node) : null;
    return List.of(way.json(d.node));
  }
}
