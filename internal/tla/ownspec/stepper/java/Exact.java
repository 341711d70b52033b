package tlc2.tool.impl;

import java.util.*;
import tla2sany.semantic.OpDeclNode;
import tlc2.tool.TLCState;
import tlc2.value.impl.*;
import util.UniqueString;

/** Reads and writes values with their TLA+ types, which the JSON of a log does not have. */
final class Exact {
  /** A larger set that TLC has not listed yet, such as that of all messages, is not written out. */
  private static final int UNLISTED_MAX = 1000;

  private Exact() {}

  /** Returns the state whose variables stand in turn with their values, as exact.go writes them. */
  static TLCState state(Pattern[] pairs) {
    Map<String, Pattern> given = new HashMap<>();
    for (int i = 0; i < pairs.length; i += 2) {
      given.put(pairs[i].text, pairs[i + 1]);
    }
    TLCState state = TLCState.Empty.createEmpty();
    for (OpDeclNode variable : state.getVars()) {
      Pattern p = given.get(variable.getName().toString());
      if (p == null) {
        throw new IllegalArgumentException("TLC has not printed " + variable.getName());
      }
      Value v = value(p);
      v.deepNormalize();
      state.bind(variable.getName(), v);
    }
    return state;
  }

  private static Value value(Pattern p) {
    Value[] parts = Arrays.stream(p.parts).map(Exact::value).toArray(Value[]::new);
    switch (p.tag) {
      case 'l':
        return IntValue.gen(Integer.parseInt(p.text));
      case 'b':
        return new BoolValue(p.text.equals("TRUE"));
      case 's':
        return new StringValue(p.text);
      case 'v':
        return ModelValue.make(p.text);
      case 'e':
        return new SetEnumValue(parts, false);
      case 't':
        return new TupleValue(parts);
      default:
    }
    Value[] keys = new Value[parts.length / 2];
    Value[] results = new Value[keys.length];
    Arrays.setAll(keys, i -> parts[2 * i]);
    Arrays.setAll(results, i -> parts[2 * i + 1]);
    if (!Arrays.stream(keys).allMatch(key -> key instanceof StringValue)) {
      return new FcnRcdValue(keys, results, false);
    }
    UniqueString[] names = new UniqueString[keys.length];
    Arrays.setAll(names, i -> ((StringValue) keys[i]).val);
    return new RecordValue(names, results, false);
  }

  /** Returns a JSON string with a value in TLA+. An unknown value is null. */
  static String json(Value v) {
    try {
      return v == null ? null : Json.string(text(v));
    } catch (RuntimeException e) { // The value is too large, or TLC cannot list it.
      return null;
    }
  }

  /** Returns a JSON string with a record of the variables that have a value. */
  static String json(TLCState state) {
    StringJoiner pairs = new StringJoiner(" @@ ", "(", ")");
    for (OpDeclNode variable : state.getVars()) {
      Value v = (Value) state.lookup(variable.getName());
      if (v != null) {
        pairs.add("\"" + variable.getName() + "\" :> " + text(v));
      }
    }
    return Json.string(pairs.toString());
  }

  private static String text(Value v) {
    FcnRcdValue function = Json.function(v);
    if (function != null) {
      StringJoiner pairs = new StringJoiner(" @@ ", "(", ")").setEmptyValue("<<>>");
      Value[] keys = Json.keys(function);
      for (int i = 0; i < keys.length; i++) {
        pairs.add(text(keys[i]) + " :> " + text(function.values[i]));
      }
      return pairs.toString();
    }
    if (!(v instanceof Enumerable) || Unbounded.isInfinite(v)) {
      return v.toString();
    }
    if (!(v instanceof SetEnumValue || v instanceof LargeSet) && v.size() > UNLISTED_MAX) {
      throw new IllegalArgumentException("a set has more than " + UNLISTED_MAX + " members");
    }
    StringJoiner members = new StringJoiner(", ", "{", "}");
    Arrays.stream(Json.members(v)).forEach(member -> members.add(text(member)));
    return members.toString();
  }
}
