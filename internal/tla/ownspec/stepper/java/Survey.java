package tlc2.tool.impl;

import java.util.*;
import java.util.stream.Collectors;
import tla2sany.semantic.SemanticNode;
import tlc2.tool.*;
import tlc2.util.IdThread;
import tlc2.util.SetOfLong;

/**
 * Tries some actions in every reachable state, and finds their formulas that are evaluated and
 * never hold. It searches as TLC does, and keeps only the fingerprints and the queue.
 */
final class Survey {
  private final Tool tool;
  private final Syntax syntax;

  /** For each action, whether each formula that was evaluated in it has ever held. */
  private final Map<Request, Map<SemanticNode, Boolean>> hasHeld = new LinkedHashMap<>();

  private final SetOfLong seen = new SetOfLong(1 << 10);
  private final Deque<TLCState> queue = new ArrayDeque<>();

  /** Each argument of the request is the line that asks for the steps of one action. */
  Survey(Tool tool, Syntax syntax, Request request) {
    this.tool = tool;
    this.syntax = syntax;
    for (Pattern line : request.args) {
      hasHeld.put(new Request(line.text), new IdentityHashMap<>());
    }
  }

  /** Searches all states, and returns the places of those formulas for each action. */
  String json() {
    IdThread.setCurrentState(TLCState.Empty); // TLCGet("level") reads the current state.
    StateVec initial = tool.getInitStates();
    for (int i = 0; i < initial.size(); i++) {
      // The level is 1 here, and not 0 as in TLC. A VIEW may have it, so no fingerprint is kept.
      if (tool.isInModel(initial.elementAt(i))) {
        queue.add(initial.elementAt(i));
      }
    }
    while (!queue.isEmpty()) {
      TLCState state = queue.remove();
      IdThread.setCurrentState(state);
      hasHeld.keySet().forEach(action -> attempt(action, state));
      enqueueSuccessors(state);
    }
    List<String> answers = new ArrayList<>();
    hasHeld.values().forEach(formulas -> answers.add(neverHeld(formulas)));
    return Json.array(answers);
  }

  private void attempt(Request action, TLCState state) {
    Map<SemanticNode, Boolean> formulas = hasHeld.get(action);
    Walk walk = new Walk(tool, syntax, state, action, path -> {});
    walk.observer = (formula, holds) -> formulas.merge(formula, holds, Boolean::logicalOr);
    walk.run();
  }

  private void enqueueSuccessors(TLCState state) {
    for (Action action : tool.getActions()) {
      StateVec successors = tool.getNextStates(action, state);
      for (int i = 0; i < successors.size(); i++) {
        TLCState next = successors.elementAt(i);
        next.setPredecessor(state);
        boolean isInside = tool.isInModel(next) && tool.isInActions(state, next);
        if (isInside && !seen.put(next.fingerPrint())) {
          queue.add(next);
        }
      }
    }
  }

  private static String neverHeld(Map<SemanticNode, Boolean> formulas) {
    return Json.array(
        formulas.keySet().stream()
            .filter(formula -> !formulas.get(formula))
            .map(Json::place)
            .collect(Collectors.toList()));
  }
}
