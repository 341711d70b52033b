package tlc2.tool.impl;

import java.util.*;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import tla2sany.semantic.*;
import tlc2.tool.Action;
import tlc2.tool.TLCState;
import tlc2.tool.impl.Derivation.Form;

/**
 * Finds the actions that could change the state in a loop, and that no step of the loop satisfies.
 *
 * <p>It follows each way through Next from each state of the loop, and names the way as a step of
 * the run would be named. So two actions with the same effect both count as taken by one step.
 * Of an action that the loop takes, it finds each Choice that the loop never makes.
 */
final class Untaken {
  /** A way through Next to an action, or to a branch that calls none. */
  private static final class Candidate {
    /** The actions on that way, from the outermost one. */
    final List<Act> acts = new ArrayList<>();

    /** The Derived of exact.go for its first possible step. */
    String step;

    /** For a branch, its place and what \E has bound on the way to it. It is null for an action. */
    String branch;

    /** The Choice of loop.go, if it stands for only that choice of its action. */
    String choice;

    /** The steps that it could take, and the indexes of the states in which they begin. */
    final List<Derivation.Finder> steps = new ArrayList<>();

    final BitSet states = new BitSet();

    boolean isTaken;
  }

  private final Lasso lasso;
  private final States states;

  /** Each candidate, by the keys of its actions. */
  private final Map<List<Object>, Candidate> candidates = new LinkedHashMap<>();

  /** A candidate for each choice of an action that the loop takes, by the keys of both. */
  private final Map<List<Object>, Candidate> choices = new LinkedHashMap<>();

  /** Whether the loop takes an action, by the keys of the actions on the way to it. */
  private final Map<List<Object>, Boolean> taken = new HashMap<>();

  Untaken(Lasso lasso, States states) {
    this.lasso = lasso;
    this.states = states;
  }

  /**
   * Returns a Stall of loop.go. It fails if it cannot be sure of the steps. property is the one
   * that the behaviour violates, or null.
   */
  String json(SemanticNode property) {
    Fairness fairness = new Fairness(lasso).withPremisesOf(property);
    lasso.loop().forEach(this::addStepsFrom);
    Map<List<Object>, Candidate> untaken = new LinkedHashMap<>();
    for (Candidate a : candidates.values()) {
      int at = a.isTaken ? -1 : innermostUntaken(a);
      if (at >= 0) {
        Act first = a.acts.get(at);
        Act last = a.acts.get(a.acts.size() - 1);
        a.acts.removeIf(act -> act != first && act != last && !act.isOfInstance());
        Candidate same = untaken.putIfAbsent(keyOf(a), a);
        if (same != null) {
          same.steps.addAll(a.steps);
          same.states.or(a.states);
        }
      }
    }
    untaken.putAll(choices);
    untaken.values().removeIf(a -> a.isTaken);
    List<String> all = new ArrayList<>();
    for (Candidate a : untaken.values()) {
      List<String> calls = a.acts.stream().map(act -> act.json).collect(Collectors.toList());
      calls.removeIf(Objects::isNull);
      all.add(
          Json.object(
              "step", a.step,
              "calls", Json.array(calls),
              "branch", a.branch,
              "choice", a.choice,
              "possibleIn", Lasso.numbers(a.states.stream()),
              "excuses", Json.array(fairness.excuses(a.steps))));
    }
    return Json.object("untaken", Json.array(all), "unknown", fairness.unknown());
  }

  private static List<Object> keyOf(Candidate a) {
    return a.acts.stream().map(act -> act.key).collect(Collectors.toList());
  }

  /**
   * Returns the index of the last action on a way that the loop never takes, or -1. If Timeout(1)
   * and Timeout(2) may both choose Reset, a loop can take Reset and never Timeout(2).
   */
  private int innermostUntaken(Candidate a) {
    int at = a.acts.size() - 1;
    while (at >= 0 && isTaken(a.acts.get(at), step -> true)) {
      at--;
    }
    return at;
  }

  /** A step may satisfy an action although Next has reached it through another one. */
  private boolean isTaken(Act act, Predicate<Derivation.Finder> isMeant) {
    return lasso
        .loop()
        .mapToObj(lasso::step)
        .anyMatch(
            step ->
                step.find(act.formula, act.context) != null
                    && states.hash(step.from) != states.hash(step.to)
                    && isMeant.test(step));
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
        Candidate a = candidateOf(step, path, i);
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

  /** Returns the candidate of a step from the state at i. It also notes the step's choices. */
  private Candidate candidateOf(Derivation.Finder step, Walk.Path path, int i) {
    step.turns = path.turns;
    Action next = lasso.tool.getNextStateSpec();
    Derivation whole = step.find(next.pred, next.con);
    step.turns = null;
    if (whole == null) {
      throw new IllegalArgumentException("a step cannot be repeated, as with a random value");
    }
    Naming naming = new Naming(lasso.syntax, step, whole);
    Candidate fresh = new Candidate();
    List<Derivation> calls = naming.actions();
    calls.forEach(call -> fresh.acts.add(new Act(lasso, call, step)));
    if (calls.isEmpty()) {
      addBranch(fresh, whole);
    }
    List<Object> key = keyOf(fresh);
    if (!calls.isEmpty() && taken.computeIfAbsent(key, k -> innermostUntaken(fresh) < 0)) {
      Derivation call = calls.get(calls.size() - 1);
      for (Choice choice : Choice.without(call, c -> candidateOf(fresh, c).isTaken)) {
        Candidate a = candidateOf(fresh, choice);
        a.step = a.step == null ? naming.json(-1, whole, Set.of()) : a.step;
        a.steps.add(step);
        a.states.set(i);
      }
    }
    if (candidates.putIfAbsent(key, fresh) == null) {
      fresh.step = naming.json(-1, whole, Set.of());
    }
    return candidates.get(key);
  }

  private Candidate candidateOf(Candidate action, Choice choice) {
    Act last = action.acts.get(action.acts.size() - 1);
    Candidate fresh = new Candidate();
    action.acts.stream().filter(act -> act == last || act.isOfInstance()).forEach(fresh.acts::add);
    List<Object> key = List.of(keyOf(fresh), choice.key);
    if (choices.putIfAbsent(key, fresh) == null) {
      fresh.choice = choice.json();
      fresh.isTaken = isTaken(last, choice::fits);
    }
    return choices.get(key);
  }

  /** Gives a candidate the formula below the choices of Next. */
  private void addBranch(Candidate a, Derivation whole) {
    Way way = new Way();
    boolean hasChosen = false;
    Derivation d = whole;
    for (; d.form != Form.ALL && d.form != Form.LEAF; d = d.parts.get(0)) {
      hasChosen |= d.form != Form.CALL;
      if (d.form == Form.EXISTS) {
        way.bind((OpApplNode) d.node, d.bound);
      }
    }
    a.acts.add(new Act(d, way.json(d.node)));
    a.branch = hasChosen ? way.json(d.node) : null;
  }
}
