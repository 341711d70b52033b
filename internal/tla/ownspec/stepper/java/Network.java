package tlc2.tool.impl;

import java.util.*;
import tlc2.value.impl.*;

/**
 * Compares the messages that a program has sent with those that a step adds to a variable.
 *
 * <ul>
 *   <li>A set gains members. The program may also send a member again, which a set cannot show.
 *   <li>A bag gains copies. The program sends exactly those.
 *   <li>A queue loses some items and gains a suffix. The program sends that suffix, in order.
 *   <li>A function of those has one for each link. The program lists its messages by the same keys.
 * </ul>
 */
final class Network {
  private static final Pattern NOTHING = new Pattern(List.of("a0").iterator());
  private static final Value[] NONE = {};

  private final Hasher hasher = new Hasher(code -> code);

  /** Each link that has gained messages, as JSON. */
  private final List<String> gains = new ArrayList<>();

  /**
   * Returns whether the messages fit, and what the step adds. initial is the variable's value in
   * the first state of the run. before is null if the step is the start of the run.
   */
  String json(String name, Value initial, Value before, Value after, Pattern sent) {
    boolean fits = compare(name, initial, before, after, sent);
    return Json.object("fits", fits, "gains", Json.array(gains));
  }

  private boolean compare(String link, Value initial, Value before, Value after, Pattern given) {
    Pattern sent = given.isUnknown() ? NOTHING : given;
    if (before == after && sent.kind == 'a' && sent.parts.length == 0) {
      return true;
    }
    FcnRcdValue function = Json.function(after);
    if (function != null && hasLinks(initial, after)) {
      return compareLinks(link, initial, before, function, sent);
    }
    List<Value> states = Arrays.asList(initial, before == null ? after : before, after);
    if (!mayHaveLinks(states)) {
      return compareMessages(link, initial, before, after, sent);
    }
    if (sent.isMap() || states.stream().anyMatch(Network::hasEmptyItem)) {
      return compareLinks(link, initial, before, function, sent);
    }
    return compareEitherWay(link, initial, before, function, sent);
  }

  /**
   * Accepts both readings of a tuple of collections. The step from <<<<1>>, <<2>>>> to <<<<2>>,
   * <<3>>>> may add one message to each of two links, or the message <<3>> to one queue. A step of
   * a queue moves each item, so the gains are those of links if some item has gained nothing.
   */
  private boolean compareEitherWay(
      String link, Value initial, Value before, FcnRcdValue after, Pattern sent) {
    Network links = new Network();
    Network queue = new Network();
    boolean fits = links.compareLinks(link, initial, before, after, sent);
    fits |= queue.compareMessages(link, initial, before, after, sent);
    gains.addAll(links.gains.size() < after.values.length ? links.gains : queue.gains);
    return fits;
  }

  private boolean compareMessages(
      String link, Value initial, Value before, Value after, Pattern sent) {
    FcnRcdValue function = Json.function(after);
    Value[] members = function == null ? Json.members(after) : null;
    boolean isBag = function != null && isBag(after) && !isQueue(initial, function);
    Value[] added;
    if (members != null) {
      added = newMembers(before, members);
    } else if (function == null) {
      throw new IllegalArgumentException(
          link + " is " + after + ", expected a set, a bag or a sequence of messages");
    } else {
      added = isBag ? newCopies(before, function) : newSuffix(before, function.values);
    }
    if (added.length > 0) {
      gains.add(Json.object("link", Json.string(link), "messages", Json.values(added)));
    }
    if (sent.kind != 'a') {
      return false;
    } else if (members != null) {
      return sent.areAmong(members) && sent.cover(added);
    } else if (isBag) {
      return sent.parts.length == added.length && sent.cover(added);
    }
    return sent.fits(new TupleValue(added));
  }

  private boolean compareLinks(
      String name, Value initial, Value before, FcnRcdValue after, Pattern sent) {
    // An array lists the links of a function on 1..n or 0..n-1, as it does in a state.
    boolean isByIndex = sent.kind == 'a' && sent.isAsLong(after);
    boolean fits = true;
    int listed = 0;
    Value[] keys = Json.keys(after);
    for (int k = 0; k < keys.length; k++) {
      Pattern onLink = isByIndex ? sent.parts[k] : sent.at(keys[k]);
      listed += onLink == null ? 0 : 1;
      fits &=
          compare(
              name + "[" + keys[k] + "]",
              at(initial, keys[k]),
              at(before, keys[k]),
              after.values[k],
              onLink == null ? NOTHING : onLink);
    }
    return fits && listed == usedLinks(sent, keys, isByIndex);
  }

  /** Counts the links that an answer lists, without the empty ones that the network lacks. */
  private static int usedLinks(Pattern sent, Value[] keys, boolean isByIndex) {
    if (!sent.isMap()) {
      return isByIndex ? keys.length : sent.kind == 'a' && sent.parts.length == 0 ? 0 : -1;
    }
    int count = 0;
    for (int i = 0; i < sent.parts.length; i += 2) {
      Pattern messages = sent.parts[i + 1];
      boolean isEmpty = messages.isUnknown() || messages.kind == 'a' && messages.parts.length == 0;
      count += !isEmpty || Arrays.stream(keys).anyMatch(sent.parts[i]::fits) ? 1 : 0;
    }
    return count;
  }

  /** Returns the value of a function at a key, or null. */
  private Value at(Value v, Value key) {
    FcnRcdValue function = Json.function(v);
    Value[] keys = function == null ? NONE : Json.keys(function);
    for (int k = 0; k < keys.length; k++) {
      if (hasher.hash(keys[k]) == hasher.hash(key)) {
        return function.values[k];
      }
    }
    return null;
  }

  /**
   * Reports whether a function has links, and not messages. A function on 1..n may be either, so
   * its initial value decides: it has links if it begins as a function of collections.
   */
  private static boolean hasLinks(Value initial, Value v) {
    if (!Json.countsFrom(1, Json.keys(Json.function(v)))) {
      return !isBag(v);
    }
    FcnRcdValue first = Json.function(initial);
    if (first == null || first.values.length == 0) {
      return false;
    }
    // <<<<>>, <<>>>> has two links. For a tuple with contents, see mayHaveLinks.
    boolean isWrittenAsTuple = initial instanceof TupleValue;
    return Arrays.stream(first.values)
        .allMatch(part -> isWrittenAsTuple ? isEmpty(part) : isCollection(part));
  }

  /**
   * Reports whether the values are sequences of collections, and have one length. Links keep their
   * number, so a sequence that grows or shrinks is a queue, whose messages may be tuples.
   */
  private static boolean mayHaveLinks(List<Value> values) {
    Set<Integer> lengths = new HashSet<>();
    for (Value v : values) {
      FcnRcdValue function = Json.function(v);
      if (function == null
          || !Json.countsFrom(1, Json.keys(function))
          || !Arrays.stream(function.values).allMatch(Network::isCollection)) {
        return false;
      }
      lengths.add(function.values.length);
    }
    return lengths.size() == 1 && !lengths.contains(0);
  }

  private static boolean hasEmptyItem(Value v) {
    return Arrays.stream(Json.function(v).values).anyMatch(Network::isEmpty);
  }

  private static boolean isCollection(Value v) {
    if (v instanceof RecordValue) {
      return Arrays.stream(((RecordValue) v).values).allMatch(Network::isCollection);
    }
    return Json.function(v) != null || Json.members(v) != null;
  }

  private static boolean isEmpty(Value v) {
    FcnRcdValue function = Json.function(v);
    Value[] parts = function == null ? Json.members(v) : function.values;
    return parts != null && parts.length == 0;
  }

  /** The operators of Sequences give tuples, which tells a queue of numbers from a bag. */
  private static boolean isBag(Value v) {
    return !(v instanceof TupleValue)
        && Arrays.stream(Json.function(v).values).allMatch(count -> count instanceof IntValue);
  }

  /** A spec may also build a queue as [i \in 1..n |-> ...]. Its initial value then decides. */
  private static boolean isQueue(Value initial, FcnRcdValue v) {
    return initial instanceof TupleValue && Json.countsFrom(1, Json.keys(v));
  }

  private Value[] newMembers(Value before, Value[] after) {
    Set<Long> old = new HashSet<>();
    for (Value member : Objects.requireNonNullElse(Json.members(before), NONE)) {
      old.add(hasher.hash(member));
    }
    return Arrays.stream(after).filter(m -> !old.contains(hasher.hash(m))).toArray(Value[]::new);
  }

  private Value[] newCopies(Value before, FcnRcdValue after) {
    List<Value> added = new ArrayList<>();
    Value[] messages = Json.keys(after);
    for (int k = 0; k < messages.length; k++) {
      Value old = at(before, messages[k]);
      int more = ((IntValue) after.values[k]).val;
      more -= old instanceof IntValue ? ((IntValue) old).val : 0;
      added.addAll(Collections.nCopies(Math.max(more, 0), messages[k]));
    }
    return added.toArray(NONE);
  }

  /** The longest run of old messages has stayed. The others were delivered or lost. */
  private Value[] newSuffix(Value before, Value[] after) {
    FcnRcdValue queue = Json.function(before);
    int kept = 0;
    for (Value old : queue == null ? NONE : queue.values) {
      if (kept < after.length && hasher.hash(old) == hasher.hash(after[kept])) {
        kept++;
      }
    }
    return Arrays.copyOfRange(after, kept, after.length);
  }
}
