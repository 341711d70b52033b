package tlc2.tool.impl;

import java.util.*;
import tlc2.tool.*;
import tlc2.util.IdThread;
import tlc2.util.SetOfLong;

/**
 * Tries some actions in every reachable state, and finds the conjuncts at which they fail. It
 * searches as TLC does, and keeps only the fingerprints and the queue.
 */
final class Survey {
  private final Tool tool;
  private final Syntax syntax;
  private final List<Suspects> actions = new ArrayList<>();
  private final SetOfLong seen = new SetOfLong(1 << 10);
  private final Deque<TLCState> queue = new ArrayDeque<>();

  /** Each argument of the request is one action with its conjuncts. */
  Survey(Tool tool, Syntax syntax, Request request) {
    this.tool = tool;
    this.syntax = syntax;
    Arrays.stream(request.args).forEach(action -> actions.add(new Suspects(action.parts)));
  }

  /** Searches all states, and returns the places of those conjuncts for each action. */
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
      actions.forEach(action -> action.attempt(tool, syntax, state));
      enqueueSuccessors(state);
    }
    List<String> answers = new ArrayList<>();
    actions.forEach(action -> answers.add(action.failed()));
    return Json.array(answers);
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
}
