package tlc2.tool.impl;

import java.util.*;
import tla2sany.semantic.OpDeclNode;
import tlc2.tool.TLCState;
import tlc2.value.impl.*;

/** Numbers the states that answers have named. As in TLC, a fingerprint identifies a state. */
final class States {
  /** Below this size, TLC's own way to sort a set is fast enough. */
  private static final int LARGE_SET = 32;

  /** Each state, by its number. */
  private final List<TLCState> states = new ArrayList<>();

  /** The number of each state, by its fingerprint. */
  private final Map<Long, Integer> numbers = new HashMap<>();

  TLCState get(int number) {
    return states.get(number);
  }

  int numberOf(TLCState state) {
    for (OpDeclNode variable : state.getVars()) {
      Object v = state.lookup(variable.getName());
      if (v instanceof SetEnumValue && ((SetEnumValue) v).elems.size() >= LARGE_SET) {
        state.bind(variable.getName(), sorted((SetEnumValue) v));
      }
    }
    return numbers.computeIfAbsent(
        state.fingerPrint(),
        fingerprint -> {
          states.add(state);
          return states.size() - 1;
        });
  }

  /**
   * Sorts a set as TLC would. In a long log, a set of messages has thousands of members and gains
   * one in each step. TLC then needs n log n comparisons, and Java's merge sort about n.
   */
  private static SetEnumValue sorted(SetEnumValue set) {
    if (set.isNormalized()) {
      return set;
    }
    Value[] members = set.elems.toArray();
    boolean[] hasRepeats = {false};
    Arrays.sort(
        members,
        (a, b) -> {
          int order = a.compareTo(b);
          hasRepeats[0] |= order == 0;
          return order;
        });
    return new SetEnumValue(members, !hasRepeats[0]); // TLC removes the repeats.
  }
}
