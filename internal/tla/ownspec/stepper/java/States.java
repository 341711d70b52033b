package tlc2.tool.impl;

import java.util.*;
import tla2sany.semantic.OpDeclNode;
import tlc2.tool.TLCState;
import tlc2.value.impl.*;
import util.UniqueString;

/** Numbers the states that answers have named. As in TLC, a 64-bit hash identifies a state. */
final class States {
  /** A function with more entries is not searched for large sets. It is no function of nodes. */
  private static final int PARTS_MAX = 32;

  /** Each state, by its number. */
  private final List<TLCState> states = new ArrayList<>();

  /** The hash of each variable, by the number of the state. */
  private final List<long[]> hashes = new ArrayList<>();

  /** The number of each state, by its hash. */
  private final Map<Long, Integer> numbers = new HashMap<>();

  private final Hasher hasher = new Hasher(code -> code);

  /** The index of the large sets in each variable. */
  private final Map<UniqueString, MemberIndex> indexes = new HashMap<>();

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
      if (v != old) {
        v = withLargeSets(v, indexes.computeIfAbsent(name, unused -> new MemberIndex(hasher)));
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

  /** Returns a hash of a state, without giving it a number. */
  long hash(TLCState state) {
    long whole = 0;
    for (OpDeclNode variable : state.getVars()) {
      whole = Hasher.pair(whole, hasher.hash((Value) state.lookup(variable.getName())));
    }
    return whole;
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

  /** Returns an equal value in which the large sets are LargeSets, also those in inbox[n]. */
  private static Value withLargeSets(Value v, MemberIndex index) {
    if (v instanceof SetEnumValue) {
      return LargeSet.of((SetEnumValue) v, index);
    }
    Value[] parts = {};
    if (v instanceof FcnRcdValue) {
      parts = ((FcnRcdValue) v).values;
    } else if (v instanceof RecordValue) {
      parts = ((RecordValue) v).values;
    } else if (v instanceof TupleValue) {
      parts = ((TupleValue) v).elems;
    }
    for (int i = 0; parts.length <= PARTS_MAX && i < parts.length; i++) {
      parts[i] = withLargeSets(parts[i], index); // Other states may share it. It stays equal.
    }
    return v;
  }
}
