package tlc2.tool.impl;

import java.util.*;
import tlc2.module.Sequences;
import tlc2.value.impl.*;

/**
 * Finds the part of a value that keeps it out of a set, as for a false TypeOK. For inbox \in [Node
 * -> SUBSET Message], the way may lead to the entry of n1, to one of its members, and to a field.
 */
final class Membership {
  /** Each part on the way, as a Selection of exact.go. */
  private final List<String> way = new ArrayList<>();

  /** Returns the way as JSON. It is empty if no part is more to blame than the whole value. */
  static String json(Value v, Value set) {
    Membership m = new Membership();
    try {
      m.narrow(v, set);
    } catch (RuntimeException e) {
      // TLC cannot compare some further part. The way so far still holds.
    }
    return Json.array(m.way);
  }

  private void narrow(Value v, Value set) {
    if (set instanceof SubsetValue && v instanceof Enumerable) {
      for (Value member : Json.members(v)) {
        if (blames("member", null, member, ((SubsetValue) set).set)) {
          return;
        }
      }
    }
    FcnRcdValue function = Json.function(v);
    Value[] keys = function == null ? new Value[0] : Json.keys(function);
    for (int i = 0; i < keys.length; i++) {
      if (blamesEntry(keys[i], function.values[i], set)) {
        return;
      }
    }
  }

  private boolean blamesEntry(Value key, Value entry, Value set) {
    if (set instanceof SetOfFcnsValue) {
      SetOfFcnsValue functions = (SetOfFcnsValue) set;
      return blames("key", null, key, functions.domain)
          || blames("entry", key, entry, functions.range);
    }
    if (set instanceof SetOfRcdsValue) {
      SetOfRcdsValue records = (SetOfRcdsValue) set;
      int i = Arrays.asList(records.names).indexOf(((StringValue) key).val);
      return blames("field", key, entry, i < 0 ? SetEnumValue.EmptySet : records.values[i]);
    }
    if (set instanceof SetOfTuplesValue) {
      return blames("entry", key, entry, ((SetOfTuplesValue) set).sets[((IntValue) key).val - 1]);
    }
    // Seq(S) hides its S, but it can judge a sequence of one item.
    boolean isSeq = set instanceof UserValue && ((UserValue) set).userObj instanceof Sequences;
    return isSeq
        && !set.member(new TupleValue(new Value[] {entry}))
        && blames("entry", key, entry, SetEnumValue.EmptySet);
  }

  /** Reports whether a part is outside its set, and then continues the way there. */
  private boolean blames(String kind, Value key, Value part, Value set) {
    if (set.member(part)) {
      return false;
    }
    way.add(
        Json.object("kind", Json.string(kind), "key", Exact.json(key), "value", Exact.json(part)));
    narrow(part, set);
    return true;
  }
}
