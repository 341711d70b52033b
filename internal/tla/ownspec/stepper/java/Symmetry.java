package tlc2.tool.impl;

import java.util.*;
import tla2sany.semantic.OpDeclNode;
import tlc2.tool.TLCState;
import tlc2.value.impl.*;

/**
 * Finds the strings and model values that neither the specification nor the logs tell apart.
 *
 * <p>Suppose that a log says only that some server has prepared, and says so 13 times. With 16
 * servers, millions of states fit. But states that differ only by a renaming of the servers explain
 * the same further lines, so a search needs to try only one of them.
 */
final class Symmetry {
  /** A larger set has no symmetry here, because each of its members costs a hash of the state. */
  private static final int GROUP_MAX = 64;

  /** Renaming ends at the first state with more values, because it reads all of each state. */
  private static final int VALUES_MAX = 5000;

  /** The modules whose operators treat all model values alike. */
  private static final Set<String> IMPARTIAL_MODULES =
      Set.of("Naturals", "Integers", "FiniteSets", "Bags", "Sequences");

  /** Further operators that do. Others, such as ToString and SetToSeq, may reveal a name. */
  private static final Set<String> IMPARTIAL_OPERATORS =
      Set.of("TLC!:>", "TLC!@@", "TLC!Assert", "TLC!Print", "TLC!PrintT", "TLC!TLCEval");

  /** The operators that also look into a string, or make a new one. */
  private static final Set<String> STRING_OPERATORS =
      Set.of("Sequences!Len", "Sequences!\\o", "Sequences!SubSeq", "Sequences!Tail");

  /** Each group lists the codes of values among which any renaming is allowed. */
  private final List<List<Long>> groups = new ArrayList<>();

  /** The number of the first state of each class, by the hash of the class. */
  private final Map<Long, Integer> firsts = new HashMap<>();

  /** The answers of representative. */
  private final Map<Integer, Integer> representatives = new HashMap<>();

  /** Creates a symmetry that renames nothing. */
  Symmetry() {}

  /** uses covers all formulas that a search evaluates. logged has every string of the logs. */
  Symmetry(Uses uses, Set<String> logged) {
    if (uses.isIncomplete
        || uses.chooses
        || !uses.values.stream().allMatch(Uses::isExplicit)
        || !uses.overrides.stream().allMatch(Symmetry::isImpartial)) {
      return;
    }
    boolean readsStrings = !Collections.disjoint(uses.overrides, STRING_OPERATORS);
    Set<Long> candidates = new LinkedHashSet<>();
    for (Value constant : uses.values) {
      if (constant instanceof SetEnumValue && constant.size() <= GROUP_MAX) {
        for (Value v : Json.members(constant)) {
          boolean isOpaque = v instanceof ModelValue || v instanceof StringValue && !readsStrings;
          if (isOpaque && !logged.contains(Json.name(v)) && !isTyped(v)) {
            candidates.add(Hasher.code(v));
          }
        }
      }
    }
    candidates.forEach(code -> groupOf(code, uses.values).add(code));
    groups.removeIf(group -> group.size() < 2);
  }

  private static boolean isImpartial(String operator) {
    String module = operator.substring(0, operator.indexOf('!'));
    return IMPARTIAL_MODULES.contains(module) || IMPARTIAL_OPERATORS.contains(operator);
  }

  /** TLC refuses to compare a model value such as A_1 with one of another type, such as B_1. */
  private static boolean isTyped(Value v) {
    return v instanceof ModelValue && ((ModelValue) v).type != 0;
  }

  /** Returns the group with whose values a value can be swapped without a change to a constant. */
  private List<Long> groupOf(long code, List<Value> constants) {
    Hasher plain = new Hasher(c -> c);
    for (List<Long> group : groups) {
      long other = group.get(0);
      Hasher swapped = new Hasher(c -> c == code ? other : c == other ? code : c);
      if (constants.stream().allMatch(v -> plain.hash(v) == swapped.hash(v))) {
        return group;
      }
    }
    groups.add(new ArrayList<>());
    return groups.get(groups.size() - 1);
  }

  boolean renames() {
    return !groups.isEmpty();
  }

  /** Returns the number of the first state that is known to be a renaming of this one. */
  int representative(int number, TLCState state) {
    if (groups.isEmpty()) {
      return number;
    }
    return representatives.computeIfAbsent(
        number, unused -> firsts.computeIfAbsent(classOf(state), hash -> number));
  }

  /**
   * Returns the hash of some renaming of a state. The values of each group are renamed in the order
   * of their roles in the state. Equal roles may leave equivalent states with different hashes,
   * which only costs time.
   */
  private long classOf(TLCState state) {
    Map<Long, Long> anonymous = new HashMap<>();
    groups.forEach(group -> group.forEach(code -> anonymous.put(code, group.get(0))));
    Map<Long, Long> renaming = new HashMap<>();
    for (List<Long> group : groups) {
      Map<Long, Long> roles = new HashMap<>();
      for (long code : group) {
        Hasher marked = new Hasher(c -> c == code ? -1 : anonymous.getOrDefault(c, c));
        roles.put(code, hash(state, marked));
      }
      List<Long> byRole = new ArrayList<>(group);
      byRole.sort(Comparator.comparing(roles::get));
      for (int i = 0; i < group.size(); i++) {
        renaming.put(byRole.get(i), group.get(i));
      }
    }
    Hasher renamed = new Hasher(c -> renaming.getOrDefault(c, c));
    long hash = hash(state, renamed);
    if (renamed.count > VALUES_MAX) {
      groups.clear();
    }
    return hash;
  }

  private static long hash(TLCState state, Hasher hasher) {
    long hash = 0;
    for (OpDeclNode variable : state.getVars()) {
      hash = Hasher.pair(hash, hasher.hash((Value) state.lookup(variable.getName())));
    }
    return hash;
  }
}
