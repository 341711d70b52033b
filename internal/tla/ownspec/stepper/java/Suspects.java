package tlc2.tool.impl;

import java.util.*;
import java.util.stream.Collectors;
import tla2sany.semantic.SemanticNode;
import tlc2.tool.TLCState;

/** The conjuncts that may be the reason why an action is never taken, and what they have done. */
final class Suspects {
  /** The request for the steps of the action. */
  private final Request steps;

  /** The places of the conjuncts, in the form of a Branch. */
  private final List<String> places = new ArrayList<>();

  /** Whether each formula that the action has evaluated is one of the conjuncts. */
  private final Map<SemanticNode, Boolean> isSuspect = new IdentityHashMap<>();

  /** Whether each conjunct that the action has reached has ever held. */
  private final Map<SemanticNode, Boolean> hasHeld = new IdentityHashMap<>();

  /** The conjuncts without which the action would have been taken. */
  private final Set<SemanticNode> blocking = Collections.newSetFromMap(new IdentityHashMap<>());

  /** The false conjunct that the present attempt has last passed over, or null. */
  private SemanticNode passed;

  /** The first part is the line of the request, and the others are the places. */
  Suspects(Pattern[] parts) {
    steps = new Request(parts[0].text);
    Arrays.stream(parts).skip(1).forEach(place -> places.add(place.text));
  }

  /** Tries the action in a state, and passes over each of the conjuncts that is false. */
  void attempt(Tool tool, Syntax syntax, TLCState state) {
    Walk walk = new Walk(tool, syntax, state, steps, path -> blocking.addAll(path.excused));
    walk.suspects = this;
    passed = null;
    try {
      walk.run();
    } catch (RuntimeException e) {
      if (passed == null) {
        throw e;
      }
      blocking.add(passed); // The rest has needed a value that the conjunct should have given.
    }
  }

  /** Notes the result of a formula of the action, and reports whether to pass over it. */
  boolean excuses(SemanticNode formula, boolean holds) {
    if (!isSuspect.computeIfAbsent(formula, f -> places.contains(f.getLocation().toString()))) {
      return false;
    }
    hasHeld.merge(formula, holds, Boolean::logicalOr);
    passed = holds ? passed : formula;
    return !holds;
  }

  /** Returns the places of the conjuncts that were reached and never held, or that were blocking. */
  String failed() {
    return Json.array(
        hasHeld.keySet().stream()
            .filter(formula -> !hasHeld.get(formula) || blocking.contains(formula))
            .map(Json::place)
            .collect(Collectors.toList()));
  }
}
