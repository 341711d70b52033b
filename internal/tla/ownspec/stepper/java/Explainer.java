package tlc2.tool.impl;

import java.util.*;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import tla2sany.semantic.ExprNode;
import tla2sany.semantic.LevelConstants;
import tla2sany.semantic.OpApplNode;
import tlc2.tool.Action;
import tlc2.tool.TLCState;

/**
 * Answers the requests about a run whose states are known, as exact.go writes them. The fields of
 * such a request are a state.
 */
final class Explainer {
  /** A repair adds few guards, and each further one multiplies the paths to try. */
  private static final int FALSE_GUARDS_MAX = 3;

  private final Tool tool;
  private final Syntax syntax;
  private final Claims claims;

  /** The steps that were derived, by their numbers. */
  private final List<Derivation> derived = new ArrayList<>();

  Explainer(Tool tool, Syntax syntax, Claims claims) {
    this.tool = tool;
    this.syntax = syntax;
    this.claims = claims;
  }

  String derive(Request request) {
    Derivation.Finder finder =
        new Derivation.Finder(tool, syntax, Exact.state(request.fields), Exact.state(request.next));
    finder.logged = request;
    return derive(finder);
  }

  /**
   * Finds the step that would lead to a wanted state, were it not for the fewest false guards. It
   * returns a Blocked of retrace.go.
   */
  String blocked(TLCState from, Request request, Predicate<TLCState> isWanted) {
    for (int count = 1; count <= FALSE_GUARDS_MAX; count++) {
      List<Walk.Path> paths = new ArrayList<>();
      Consumer<Walk.Path> keep =
          p -> {
            if (paths.isEmpty() && p.next.allAssigned() && isWanted.test(p.next)) {
              paths.add(p);
            }
          };
      Walk walk = new Walk(tool, syntax, from, request, keep);
      walk.excusesMax = count;
      walk.run();
      if (!paths.isEmpty()) {
        Derivation.Finder finder = new Derivation.Finder(tool, syntax, from, paths.get(0).next);
        finder.logged = request;
        finder.excused = paths.get(0).excused;
        return derive(finder);
      }
    }
    return "{}";
  }

  private String derive(Derivation.Finder finder) {
    Action next = tool.getNextStateSpec();
    Derivation d = finder.find(next.pred, next.con);
    if (d == null) {
      return "{}";
    }
    derived.add(d);
    Naming naming = new Naming(syntax, finder, d);
    Set<String> entries = new Entries(tool, syntax, finder).of(naming.namedPart(d));
    String step = naming.json(derived.size() - 1, d, entries);
    if (finder.excused.isEmpty()) {
      return Json.object("step", step);
    }
    List<String> guards = new ArrayList<>();
    addFalseGuards(d, finder, guards);
    return Json.object("step", step, "state", Exact.json(finder.to), "guards", Json.array(guards));
  }

  private void addFalseGuards(Derivation d, Derivation.Finder finder, List<String> guards) {
    if (finder.isExcused(d.node) && !finder.holds(d.node, d.context)) {
      Action guard = new Action(d.node, d.context);
      guards.add(new Refutation(tool, syntax, finder.from, finder.to).json(guard));
    }
    d.parts.forEach(part -> addFalseGuards(part, finder, guards));
  }

  /** Refutes the initial predicate in a state. */
  String refuteInitial(Request request) {
    TLCState state = Exact.state(request.fields);
    String found = null;
    for (int i = 0; found == null && i < tool.getInitStateSpec().size(); i++) {
      Action conjunct = (Action) tool.getInitStateSpec().elementAt(i);
      found = new Refutation(tool, syntax, state, TLCState.Empty).json(conjunct);
    }
    return Json.object("falsehood", found);
  }

  /** Lists the sets that a derived step has chosen from, as far as they depend on its state. */
  String ranges(Request request) {
    TLCState from = Exact.state(request.fields);
    List<String> ranges = new ArrayList<>();
    Derivation.Finder finder = new Derivation.Finder(tool, syntax, from, TLCState.Empty);
    addRanges(derived.get(request.from), finder, ranges);
    return Json.object("ranges", Json.array(ranges));
  }

  private static void addRanges(Derivation d, Derivation.Finder finder, List<String> ranges) {
    if (d.form == Derivation.Form.EXISTS) {
      for (ExprNode set : ((OpApplNode) d.node).getBdedQuantBounds()) {
        boolean isConstant = set.getLevel() == LevelConstants.ConstantLevel;
        String value = isConstant ? null : finder.json(set, d.context);
        if (value != null) {
          ranges.add(Json.object("place", Json.place(set), "value", value));
        }
      }
    }
    d.parts.forEach(part -> addRanges(part, finder, ranges));
  }

  String repeat(Request request) {
    Repetition repetition = new Repetition(tool, syntax, Exact.state(request.fields));
    List<TLCState> results = repetition.results(derived.get(request.from));
    return Json.object(
        "states", Json.array(results.stream().map(Exact::json).collect(Collectors.toList())));
  }

  /** Refutes the target, or any claim without one, in the last state or else in the step to it. */
  String refute(Request request) {
    boolean isStep = request.next.length > 0;
    TLCState from = Exact.state(request.fields);
    TLCState last = isStep ? Exact.state(request.next) : from;
    String found = refute(claims.always, request.target, last, TLCState.Empty);
    if (found == null) {
      found =
          isStep
              ? refute(claims.steps, request.target, from, last)
              : refute(claims.initial, request.target, last, TLCState.Empty);
    }
    return found == null ? "{}" : found;
  }

  private String refute(List<Claims.Claim> all, String name, TLCState from, TLCState to) {
    for (Claims.Claim claim : all) {
      if (name.isEmpty() || claim.isCalled(name)) {
        String found = new Refutation(tool, syntax, from, to).json(claim.formula);
        if (found != null) {
          return Json.object("falsehood", found, "property", Json.string(claim.name));
        }
      }
    }
    return null;
  }
}
