package tlc2.tool.impl;

import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.function.LongUnaryOperator;
import tlc2.util.FP64;
import tlc2.value.impl.*;

/**
 * Computes 64-bit hashes of values. Equal values have equal hashes, however TLC represents them.
 *
 * <p>TLC's own fingerprint reads every character of a value. In a long log, a set of messages has
 * thousands of members and gains one in each step. Here the hash of a set or a function is made of
 * the hashes of its parts, and those of a large one are remembered.
 */
final class Hasher {
  /** A set or a function is large from this size on. */
  private static final int LARGE = 32;

  /** Bounds the remembered hashes, which keep their values alive. */
  private static final int KNOWN_MAX = 1 << 20;

  // Each kind of value has its own range of numbers before they are mixed.
  private static final long NUMBER = 1L << 40;
  private static final long BOOLEAN = 2L << 40;
  private static final long STRING = 3L << 40;
  private static final long MODEL_VALUE = 4L << 40;
  private static final long SET = 5L << 40;
  private static final long FUNCTION = 6L << 40;

  /** The hashes of the parts of large values. */
  private final Map<Value, Long> known = new IdentityHashMap<>();

  /** The last long sequence that began with a value. A log keeps its first entry as it grows. */
  private final Map<Value, Sequence> sequences = new IdentityHashMap<>();

  private static final class Sequence {
    Value[] elements = {};

    /** The sum that hashFunction would compute for the elements. */
    long sum = FUNCTION;
  }

  /** Maps the code of a string or a model value to the code under which it is hashed. */
  private final LongUnaryOperator renaming;

  /** The number of values that were hashed, with all their parts. */
  long count;

  Hasher(LongUnaryOperator renaming) {
    this.renaming = renaming;
  }

  /** Returns a positive number that identifies a string or a model value, and 0 for others. */
  static long code(Value v) {
    if (v instanceof StringValue) {
      return STRING + ((StringValue) v).val.getTok();
    }
    return v instanceof ModelValue ? MODEL_VALUE + ((ModelValue) v).val.getTok() : 0;
  }

  /** This is the finalizer of SplitMix64. It is a bijection. */
  static long mix(long x) {
    x = (x ^ x >>> 30) * 0xbf58476d1ce4e5b9L;
    x = (x ^ x >>> 27) * 0x94d049bb133111ebL;
    return x ^ x >>> 31;
  }

  /** Returns the hash of an ordered pair of hashes. */
  static long pair(long first, long second) {
    return mix(mix(first + FUNCTION) + second);
  }

  long hash(Value v) {
    count++;
    if (v instanceof IntValue) {
      return mix(NUMBER + ((IntValue) v).val);
    } else if (v instanceof BoolValue) {
      return mix(BOOLEAN + (((BoolValue) v).val ? 1 : 0));
    } else if (code(v) != 0) {
      return mix(renaming.applyAsLong(code(v)));
    } else if (v instanceof SetEnumValue) {
      return hashSet(((SetEnumValue) v.normalize()).elems);
    } else if (v instanceof LargeSet) {
      return hashSet((LargeSet) v);
    } else if (v instanceof TupleValue && v.size() >= LARGE) {
      return hashSequence(((TupleValue) v).elems);
    } else if (v instanceof FcnRcdValue || v instanceof RecordValue || v instanceof TupleValue) {
      return hashFunction(Json.function(v));
    }
    // The value is lazy, such as {x \in S : P(x)}. For a fingerprint, TLC evaluates it and keeps
    // the result, or reports that the value is infinite.
    long fingerprint = v.fingerPrint(FP64.New());
    Value explicit = v instanceof Enumerable ? v.toSetEnum() : Json.function(v);
    return explicit == null ? fingerprint : hash(explicit);
  }

  private long hashSet(ValueVec members) {
    long sum = SET;
    for (int i = 0; i < members.size(); i++) {
      sum += mix(SET + hashPart(members.elementAt(i), members.size()));
    }
    return mix(sum);
  }

  private long hashSet(LargeSet set) {
    long sum = SET;
    for (LargeSet.Chunk chunk : set.chunks) {
      if (chunk.hasher != this) {
        chunk.hashSum = Arrays.stream(chunk.members).mapToLong(v -> mix(SET + remembered(v))).sum();
        chunk.hasher = this;
      }
      sum += chunk.hashSum;
    }
    return mix(sum);
  }

  private long hashFunction(FcnRcdValue function) {
    Value[] keys = Json.keys(function);
    long sum = FUNCTION;
    for (int i = 0; i < keys.length; i++) {
      sum += pair(hashPart(keys[i], keys.length), hashPart(function.values[i], keys.length));
    }
    return mix(sum);
  }

  /** This is hashFunction, but it reads only the entries that differ from a similar sequence. */
  private long hashSequence(Value[] elements) {
    Sequence last = sequences.computeIfAbsent(elements[0], unused -> new Sequence());
    Value[] before = last.elements; // Hashing a sequence inside this one may change last.
    long sum = last.sum;
    for (int i = 0; i < Math.max(elements.length, before.length); i++) {
      Value added = i < elements.length ? elements[i] : null;
      Value removed = i < before.length ? before[i] : null;
      if (added != removed) {
        sum += hashEntry(i + 1, added) - hashEntry(i + 1, removed);
      }
    }
    last.elements = elements;
    last.sum = sum;
    return mix(sum);
  }

  private long hashEntry(int key, Value element) {
    return element == null ? 0 : pair(hash(IntValue.gen(key)), remembered(element));
  }

  /** Returns the hash of a part of a value that has the given size. */
  private long hashPart(Value part, int size) {
    return size < LARGE ? hash(part) : remembered(part);
  }

  /** Returns the hash of a value that will probably be met again. */
  long remembered(Value part) {
    if (part instanceof IntValue) {
      return hash(part);
    }
    Long hash = known.get(part);
    if (hash == null) {
      hash = hash(part);
      if (known.size() >= KNOWN_MAX) {
        known.clear();
        sequences.clear();
      }
      known.put(part, hash);
    }
    return hash;
  }
}
