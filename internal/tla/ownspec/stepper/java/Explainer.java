package tlc2.tool.impl;

import java.util.*;
import java.util.stream.Collectors;
import tlc2.tool.Action;
import tlc2.tool.TLCState;

/**
 * Answers the requests about a run whose states are known, as exact.go writes them. The fields of
 * such a request are a state.
 */
final class Explainer {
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
    Action next = tool.getNextStateSpec();
    Derivation d = finder.find(next.pred, next.con);
    if (d == null) {
      return "{}";
    }
    derived.add(d);
    Naming naming = new Naming(syntax, finder, d);
    Set<String> entries = new Entries(tool, syntax, finder).of(naming.namedPart(d));
    return Json.object("step", naming.json(derived.size() - 1, d, entries));
  }

  String repeat(Request request) {
    Repetition repetition = new Repetition(tool, syntax, Exact.state(request.fields));
    List<TLCState> results = repetition.results(derived.get(request.from));
    return Json.object(
        "states", Json.array(results.stream().map(Exact::json).collect(Collectors.toList())));
  }

  /** Refutes the claim that the target names, in the last state or else in the step to it. */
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
    return Json.object("falsehood", found);
  }

  private String refute(List<Claims.Claim> all, String name, TLCState from, TLCState to) {
    for (Claims.Claim claim : all) {
      if (claim.isCalled(name)) {
        String found = new Refutation(tool, syntax, from, to).json(claim.formula);
        if (found != null) {
          return found;
        }
      }
    }
    return null;
  }
}
