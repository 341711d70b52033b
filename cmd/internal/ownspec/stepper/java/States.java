package tlc2.tool.impl;

import java.util.*;
import tla2sany.semantic.OpDeclNode;
import tlc2.tool.TLCState;
import tlc2.value.impl.*;
import util.UniqueString;

/** Numbers the states that answers have named. As in TLC, a 64-bit hash identifies a state. */
final class States {
  /** Each state, by its number. */
  private final List<TLCState> states = new ArrayList<>();

  /** The hash of each variable, by the number of the state. */
  private final List<long[]> hashes = new ArrayList<>();

  /** The number of each state, by its hash. */
  private final Map<Long, Integer> numbers = new HashMap<>();

  private final Hasher hasher = new Hasher(code -> code);

  TLCState get(int number) {
    return states.get(number);
  }

  /** Returns the number of a state. before is that of its predecessor, or -1. */
  int numberOf(TLCState state, int before) {
    OpDeclNode[] variables = state.getVars();
    long[] each = new long[variables.length];
    long whole = 0;
    for (int i = 0; i < variables.length; i++) {
      UniqueString name = variables[i].getName();
      Value v = (Value) state.lookup(name);
      Value old = before < 0 ? null : (Value) get(before).lookup(name);
      if (v instanceof SetEnumValue && ((SetEnumValue) v).elems.size() >= Hasher.LARGE) {
        v = sorted((SetEnumValue) v, old);
        state.bind(name, v);
      }
      each[i] = v == old ? hashes.get(before)[i] : hasher.hash(v);
      whole = Hasher.pair(whole, each[i]);
    }
    return numbers.computeIfAbsent(
        whole,
        unused -> {
          states.add(state);
          hashes.add(each);
          return states.size() - 1;
        });
  }

  /** Returns a hash of the values that some formulas read in a state. */
  long hashOf(int number, Uses uses) {
    OpDeclNode[] variables = get(number).getVars();
    long hash = 0;
    for (int i = 0; i < variables.length; i++) {
      if (uses.isIncomplete || uses.variables.contains(variables[i].getName())) {
        hash = Hasher.pair(hash, hashes.get(number)[i]);
      }
    }
    return hash;
  }

  /**
   * Sorts a set as TLC would. For old \cup {m}, TLC lists the members of old and then m, and sorts
   * all of them again. Here the members that the two sets begin with count as sorted.
   */
  private static SetEnumValue sorted(SetEnumValue set, Value old) {
    if (set.isNormalized()) {
      return set;
    }
    Value[] members = set.elems.toArray();
    int count = sharedPrefix(members, old);
    Value[] added = Arrays.copyOfRange(members, count, members.length);
    Arrays.sort(added, Value::compareTo);
    for (Value member : added) {
      int found = Arrays.binarySearch(members, 0, count, member, Value::compareTo);
      if (found < 0) {
        int place = -found - 1;
        System.arraycopy(members, place, members, place + 1, count++ - place);
        members[place] = member;
      }
    }
    return new SetEnumValue(count < members.length ? Arrays.copyOf(members, count) : members, true);
  }

  /** Returns the number of first members that are those of a sorted set. */
  private static int sharedPrefix(Value[] members, Value old) {
    if (!(old instanceof SetEnumValue) || !old.isNormalized()) {
      return 0;
    }
    ValueVec sorted = ((SetEnumValue) old).elems;
    int limit = Math.min(members.length, sorted.size());
    int count = 0;
    while (count < limit && members[count] == sorted.elementAt(count)) {
      count++;
    }
    return count;
  }
}
