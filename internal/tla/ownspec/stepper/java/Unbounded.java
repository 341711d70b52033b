package tlc2.tool.impl;

import java.util.*;
import tla2sany.semantic.SemanticNode;
import tlc2.value.impl.*;

/**
 * Takes the members of an infinite set from a line of the log.
 *
 * <p>TLC cannot list the n in \E n \in Nat : Deposit(n). But for the line Deposit(250), only 250
 * matters. TLC checks that it is in Nat, so each step that is found is a real one.
 *
 * <p>If the line does not give n, all values that occur in it are tried. That may miss the right
 * one, so the answer says that it has guessed, and a rejection then becomes undecided.
 */
final class Unbounded {
  /** An interval with more members is not listed either, if the line gives the number. */
  private static final int INTERVAL_MAX = 1000;

  private Unbounded() {}

  static boolean isInfinite(Value set) {
    if (set instanceof SetEnumValue || set instanceof IntervalValue) {
      return false;
    }
    try {
      return !set.isFinite();
    } catch (RuntimeException e) { // TLC cannot tell for {n \in Nat : n > 1}.
      return set instanceof Enumerable;
    }
  }

  static boolean isWide(Value set) {
    return set instanceof IntervalValue
        && (long) ((IntervalValue) set).high - ((IntervalValue) set).low > INTERVAL_MAX;
  }

  /**
   * Returns the members of a set that a line can mean. given has the logged values of which the
   * member must fit one, or is null. place is the set's expression.
   */
  static SetEnumValue members(Value set, List<Pattern> given, Request request, SemanticNode place) {
    ValueVec members = new ValueVec();
    boolean isExact = given != null;
    for (Pattern source : sources(given, request)) {
      int before = members.size();
      Readings.all(source).stream().filter(v -> has(set, v)).forEach(members::addElement);
      // An object may leave out keys, so it may stand for a member although it is none itself.
      isExact &= source.isScalar() || members.size() > before;
    }
    if (!isExact) {
      request.guessed = place;
    }
    return new SetEnumValue(members, false);
  }

  /** This is members for \E <<a, b>> \in S. given has an entry for each of the names. */
  static SetEnumValue tuples(
      Value set, List<List<Pattern>> given, Request request, SemanticNode place) {
    List<Value[]> rows = Collections.singletonList(new Value[0]);
    for (List<Pattern> logged : given) {
      Map<String, Value> distinct = new TreeMap<>();
      for (Pattern source : sources(logged, request)) {
        Readings.all(source).forEach(v -> distinct.put(v.toString(), v));
      }
      rows = extended(rows, distinct.values());
    }
    ValueVec members = new ValueVec();
    rows.stream().map(TupleValue::new).filter(v -> has(set, v)).forEach(members::addElement);
    for (List<Pattern> logged : given) {
      if (logged == null || members.size() == 0 && !logged.stream().allMatch(Pattern::isScalar)) {
        request.guessed = place;
      }
    }
    return new SetEnumValue(members, false);
  }

  /** Returns each row with each of some values appended. */
  private static List<Value[]> extended(List<Value[]> rows, Collection<Value> values) {
    List<Value[]> all = new ArrayList<>();
    for (Value[] row : rows) {
      for (Value v : values) {
        Value[] longer = Arrays.copyOf(row, row.length + 1);
        longer[row.length] = v;
        all.add(longer);
      }
    }
    return all;
  }

  /** Returns the logged values to try: those that are given, or else all of the line. */
  private static List<Pattern> sources(List<Pattern> given, Request request) {
    if (request.labels) {
      throw new IllegalArgumentException(
          "its set is infinite, so its steps cannot be listed; replace it by a finite one in the "
              + "cfg, as in Nat <- Small");
    }
    if (given != null) {
      return given;
    }
    List<Pattern> all = new ArrayList<>();
    for (Pattern[] logged : List.of(request.args, request.choices, request.fields)) {
      addParts(logged, all);
    }
    return all;
  }

  private static void addParts(Pattern[] patterns, List<Pattern> all) {
    for (Pattern p : patterns) {
      all.add(p);
      addParts(p.parts, all);
    }
  }

  private static boolean has(Value set, Value v) {
    try {
      v.deepNormalize();
      return set.member(v);
    } catch (RuntimeException e) { // TLC refuses to compare a string with a number.
      return false;
    }
  }
}
