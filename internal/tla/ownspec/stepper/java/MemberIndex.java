package tlc2.tool.impl;

import java.util.*;
import tlc2.value.impl.*;

/**
 * Finds the members of large sets by the scalars in them: numbers, booleans, strings and model
 * values.
 *
 * <p>For example, a line says that a node has received {"type":"vote","term":1207}. Of thousands of
 * messages, only the few in which 1207 occurs can be meant.
 */
final class MemberIndex {
  /** A member with more parts is not indexed. A message may carry a whole log, for example. */
  private static final int PARTS_MAX = 64;

  private final Hasher hasher;

  /** The hashes of the members that were added. */
  private final Set<Long> added = new HashSet<>();

  /** The members in which a scalar occurs, by the text of the scalar. */
  private final Map<String, List<Value>> byScalar = new HashMap<>();

  /** The members with too many parts. Any scalar may occur in them. */
  private final List<Value> unindexed = new ArrayList<>();

  MemberIndex(Hasher hasher) {
    this.hasher = hasher;
  }

  void add(Value member) {
    if (!added.add(hasher.remembered(member))) {
      return;
    }
    Set<String> scalars = new HashSet<>();
    List<Value> parts = new ArrayList<>(List.of(member));
    for (int i = 0; i < parts.size(); i++) {
      Value part = parts.get(i);
      FcnRcdValue function = Json.function(part);
      Value[] inner = function != null ? function.values : Json.members(part);
      if (inner == null) {
        scalars.add(Json.keyText(part));
      } else if (parts.size() + inner.length <= PARTS_MAX) {
        Collections.addAll(parts, inner);
      } else {
        unindexed.add(member);
        return;
      }
    }
    for (String text : scalars) {
      byScalar.computeIfAbsent(text, unused -> new ArrayList<>()).add(member);
    }
  }

  /**
   * Returns values among which is each added member that has all of some scalars. There must be at
   * least one scalar. It returns null if the list would not be shorter than the limit.
   */
  List<Value> candidates(Set<String> scalars, int limit) {
    List<Value> fewest =
        scalars.stream()
            .map(text -> byScalar.getOrDefault(text, List.of()))
            .min(Comparator.comparing(List::size))
            .get();
    if (fewest.size() + unindexed.size() >= limit) {
      return null;
    }
    List<Value> candidates = new ArrayList<>(fewest);
    candidates.addAll(unindexed);
    return candidates;
  }
}
