package tlc2.tool.impl;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import tla2sany.semantic.SemanticNode;
import tla2sany.st.Location;
import tlc2.value.impl.*;

/** Writes the JSON of the answers, and takes TLC's values apart. */
final class Json {
  private Json() {}

  static String string(String text) {
    StringBuilder quoted = new StringBuilder(text.length() + 2).append('"');
    for (char c : text.toCharArray()) {
      if (c == '"' || c == '\\') {
        quoted.append('\\').append(c);
      } else if (c < ' ') {
        quoted.append(String.format("\\u%04x", (int) c));
      } else {
        quoted.append(c);
      }
    }
    return quoted.append('"').toString();
  }

  static String array(Iterable<String> elements) {
    return "[" + String.join(",", elements) + "]";
  }

  /** Takes plain names in turn with values, which are numbers, booleans or JSON text. */
  static String object(Object... parts) {
    StringBuilder text = new StringBuilder("{");
    for (int i = 0; i < parts.length; i += 2) {
      text.append(i == 0 ? "\"" : ",\"").append(parts[i]).append("\":").append(parts[i + 1]);
    }
    return text.append('}').toString();
  }

  /** Returns where a node stands in the text of its module. */
  static String place(SemanticNode node) {
    Location at = node.getLocation();
    return object(
        "module", string(at.source()), "line", at.beginLine(), "column", at.beginColumn(),
        "lastLine", at.endLine(), "lastColumn", at.endColumn());
  }

  /** Writes a value as a log would have it. A value that could not be evaluated is null. */
  static String value(Value v) {
    if (v == null || v instanceof IntValue) {
      return String.valueOf(v);
    }
    if (v instanceof BoolValue) {
      return String.valueOf(((BoolValue) v).val);
    }
    if (name(v) != null) {
      return string(name(v));
    }
    FcnRcdValue function = function(v);
    if (function != null) {
      return function(keys(function), function.values);
    }
    Value[] members = members(v);
    return members == null ? string(v.toString()) : values(members);
  }

  static String values(Value[] values) {
    List<String> texts = new ArrayList<>();
    for (Value v : values) {
      texts.add(value(v));
    }
    return array(texts);
  }

  static String named(Map<String, Value> values) {
    return named(values, Json::value);
  }

  static String named(Map<String, Value> values, Function<Value, String> json) {
    List<String> fields = new ArrayList<>();
    values.forEach((name, v) -> fields.add(string(name) + ":" + json.apply(v)));
    return "{" + String.join(",", fields) + "}";
  }

  private static String function(Value[] keys, Value[] values) {
    if (countsFrom(1, keys)) {
      return values(values);
    }
    boolean hasPlainKeys = Arrays.stream(keys).allMatch(key -> keyText(key) != null);
    List<String> pairs = new ArrayList<>();
    for (int i = 0; i < keys.length; i++) {
      pairs.add(
          hasPlainKeys
              ? string(keyText(keys[i])) + ":" + value(values[i])
              : values(new Value[] {keys[i], values[i]}));
    }
    return hasPlainKeys ? "{" + String.join(",", pairs) + "}" : object("#map", array(pairs));
  }

  /** Returns the text of a string or the name of a model value, and null for other values. */
  static String name(Value v) {
    if (v instanceof StringValue) {
      return ((StringValue) v).val.toString();
    }
    return v instanceof ModelValue ? ((ModelValue) v).val.toString() : null;
  }

  /** Returns a value as the key of a JSON object, or null if it is compound. */
  static String keyText(Value v) {
    return v instanceof IntValue || v instanceof BoolValue ? value(v) : name(v);
  }

  /** Returns a function, record or sequence with its keys in order, and null for other values. */
  static FcnRcdValue function(Value v) {
    boolean isFunction =
        v instanceof FcnRcdValue
            || v instanceof RecordValue
            || v instanceof TupleValue
            || v instanceof FcnLambdaValue;
    return isFunction ? (FcnRcdValue) v.toFcnRcd().normalize() : null;
  }

  static Value[] keys(FcnRcdValue function) {
    if (function.intv == null) {
      return function.domain;
    }
    Value[] keys = new Value[function.values.length];
    Arrays.setAll(keys, i -> IntValue.gen(function.intv.low + i));
    return keys;
  }

  /** Returns the members of a finite set, and null for other values. */
  static Value[] members(Value v) {
    if (!(v instanceof Enumerable) || !v.isFinite()) {
      return null;
    }
    return ((SetEnumValue) v.toSetEnum().normalize()).elems.toArray();
  }

  /** Reports whether the keys are first, first + 1, and so on. */
  static boolean countsFrom(int first, Value[] keys) {
    for (int i = 0; i < keys.length; i++) {
      if (!(keys[i] instanceof IntValue) || ((IntValue) keys[i]).val != first + i) {
        return false;
      }
    }
    return true;
  }
}
