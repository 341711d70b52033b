package tlc2.tool.impl;

import java.util.*;
import tlc2.value.impl.*;

/**
 * A set that shares most of its memory with the set from which it was made.
 *
 * <p>In many specifications, a set of messages gains a member in each step and never loses one. For
 * msgs \cup {m}, TLC copies and sorts all members. A log of n steps would then take time and memory
 * in proportion to n * n. This set is a list of sorted chunks, and a change copies only one chunk
 * and the list.
 */
final class LargeSet extends DelegatingSet {
  /** The size of the smallest large set. A chunk is split when it reaches this size. */
  static final int SIZE_MIN = 128;

  /** Consecutive members, with what has been found out about them. */
  static final class Chunk {
    /** The members, in TLC's order. There is at least one. */
    final Value[] members;

    /** A set that is known to have all of the members, or null. */
    Value superset;

    /** Whether the index has the members. */
    boolean isIndexed;

    /** The hasher that has computed hashSum, or null. */
    Hasher hasher;

    /** What the members add to the hash of a set. */
    long hashSum;

    Chunk(Value[] members) {
      this.members = members;
    }
  }

  /** The chunks, in the order of their members. */
  final Chunk[] chunks;

  private final int size;
  private final MemberIndex index;

  private LargeSet(Chunk[] chunks, int size, MemberIndex index) {
    this.chunks = chunks;
    this.size = size;
    this.index = index;
  }

  /** Returns an equal set, which is a LargeSet if it has enough members. */
  static Value of(SetEnumValue set, MemberIndex index) {
    if (set.size() < SIZE_MIN) { // This also sorts the members.
      return set;
    }
    Value[] members = set.elems.toArray();
    List<Chunk> chunks = new ArrayList<>();
    for (int from = 0; from < members.length; from += SIZE_MIN / 2) {
      int to = Math.min(from + SIZE_MIN / 2, members.length);
      chunks.add(new Chunk(Arrays.copyOfRange(members, from, to)));
    }
    return new LargeSet(chunks.toArray(new Chunk[0]), members.length, index);
  }

  /** Returns a subset with at least those members in which all of some scalars occur. */
  EnumerableValue narrow(Set<String> scalars) {
    if (scalars.isEmpty()) {
      return this;
    }
    for (Chunk chunk : chunks) {
      if (!chunk.isIndexed) {
        Arrays.stream(chunk.members).forEach(index::add);
        chunk.isIndexed = true;
      }
    }
    List<Value> candidates = index.candidates(scalars, size);
    if (candidates == null) {
      return this;
    }
    // The index also has the members of other sets, which TLC may refuse to compare with these.
    try {
      Value[] members = candidates.stream().filter(this::member).toArray(Value[]::new);
      return (EnumerableValue) new SetEnumValue(members, false).normalize();
    } catch (RuntimeException e) {
      return this;
    }
  }

  /** Returns the number of the chunk into which a value belongs. */
  private int chunkOf(Value v) {
    int low = 0;
    int high = chunks.length - 1;
    while (low < high) {
      int middle = (low + high + 1) / 2;
      if (v.compareTo(chunks[middle].members[0]) < 0) {
        high = middle - 1;
      } else {
        low = middle;
      }
    }
    return low;
  }

  @Override
  public boolean member(Value v) {
    return Arrays.binarySearch(chunks[chunkOf(v)].members, v) >= 0;
  }

  /** Returns this set with or without a value. */
  private LargeSet change(Value v, boolean shouldHave) {
    int number = chunkOf(v);
    int place = Arrays.binarySearch(chunks[number].members, v);
    if (place >= 0 == shouldHave) {
      return this;
    }
    List<Value> members = new ArrayList<>(Arrays.asList(chunks[number].members));
    if (shouldHave) {
      members.add(-place - 1, v);
    } else {
      members.remove(place);
    }
    List<Chunk> changed = new ArrayList<>(Arrays.asList(chunks));
    changed.remove(number);
    int split = members.size() < SIZE_MIN ? 0 : members.size() / 2;
    for (List<Value> part :
        List.of(members.subList(0, split), members.subList(split, members.size()))) {
      if (!part.isEmpty()) {
        changed.add(number++, new Chunk(part.toArray(new Value[0])));
      }
    }
    return new LargeSet(changed.toArray(new Chunk[0]), size + (shouldHave ? 1 : -1), index);
  }

  /** Returns this set with or without the members of a set for which isSmall holds. */
  private Value changeAll(Value small, boolean shouldHave) {
    LargeSet changed = this;
    for (Value v : ((Reducible) small).elements().all()) {
      changed = changed.change(v, shouldHave);
    }
    return changed.size < SIZE_MIN ? changed.toSetEnum() : changed;
  }

  private static boolean isSmall(Value set) {
    return set instanceof Reducible && set.size() < SIZE_MIN;
  }

  @Override
  public Value cup(Value other) {
    return isSmall(other) ? changeAll(other, true) : toSetEnum().cup(other);
  }

  @Override
  public Value diff(Value other) {
    return isSmall(other) ? changeAll(other, false) : toSetEnum().diff(other);
  }

  /** A type invariant such as msgs \subseteq Message only has to look at the new chunks. */
  @Override
  public Value isSubsetEq(Value other) {
    for (Chunk chunk : chunks) {
      if (chunk.superset != other && !Arrays.stream(chunk.members).allMatch(other::member)) {
        return BoolValue.ValFalse;
      }
      chunk.superset = other;
    }
    return BoolValue.ValTrue;
  }

  @Override
  public boolean equals(Object other) {
    if (other instanceof SetEnumValue || other instanceof LargeSet) { // As in msgs # {}.
      if (other == this || ((Value) other).size() != size) {
        return other == this;
      }
    }
    return toSetEnum().equals(other);
  }

  @Override
  public SetEnumValue toSetEnum() {
    Value[] members = new Value[size];
    int count = 0;
    for (Chunk chunk : chunks) {
      System.arraycopy(chunk.members, 0, members, count, chunk.members.length);
      count += chunk.members.length;
    }
    return new SetEnumValue(members, true);
  }

  @Override
  public int size() {
    return size;
  }
}
