package tlc2.tool.impl;

import java.util.*;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import tlc2.value.impl.*;
import util.UniqueString;

/**
 * Turns a logged value into one of TLC's values.
 *
 * <p>Usually the specification offers values, and a Pattern only says which of them fit. That fails
 * for a member of Nat, and for a state from which a log resumes. The value must then be built from
 * JSON, which has fewer types: ["a"] may be a sequence or a set, of a string or of a model value.
 */
final class Readings {
  /** A value has at most about this many readings. Beyond that, all its parts are read alike. */
  private static final int READINGS_MAX = 256;

  private Readings() {}

  /** Returns the values that a pattern may stand for. It has none if a part of it is unknown. */
  static List<Value> all(Pattern p) {
    if (p.kind == '_' || p.kind == 'h') {
      return List.of();
    }
    if (p.isScalar()) {
      return scalars(p);
    }
    List<Value> values = new ArrayList<>();
    if (p.kind == 'o') {
      Arrays.stream(p.parts).forEach(part -> values.addAll(all(part)));
      return values;
    }
    for (Value[] row : rows(p.parts)) {
      if (p.isMap()) {
        values.add(function(row));
      } else {
        values.add(new TupleValue(row));
        values.add(new SetEnumValue(row.clone(), false));
        values.add(fromZero(row));
      }
    }
    return values;
  }

  private static List<Value> scalars(Pattern p) {
    List<Value> values = new ArrayList<>();
    if (p.kind != 's' && p.text.matches("true|false")) {
      values.add(p.text.equals("true") ? BoolValue.ValTrue : BoolValue.ValFalse);
    }
    if (p.kind != 's' && p.text.matches("-?\\d{1,10}")) {
      long number = Long.parseLong(p.text);
      if (number == (int) number) { // TLC's numbers have 32 bits.
        values.add(IntValue.gen((int) number));
      }
    }
    if (p.kind != 'l') {
      ModelValue.setValues();
      Arrays.stream(ModelValue.mvs).filter(p::fits).forEach(values::add);
      values.add(new StringValue(p.text));
    }
    return values;
  }

  /** Returns each way to read all of some parts. */
  private static List<Value[]> rows(Pattern[] parts) {
    List<List<Value>> choices = new ArrayList<>();
    long product = 1;
    int most = 1;
    for (Pattern part : parts) {
      List<Value> readings = all(part);
      choices.add(readings);
      product = Math.min(product * readings.size(), READINGS_MAX + 1);
      most = Math.max(most, readings.size());
    }
    boolean areAlike = product > READINGS_MAX;
    List<Value[]> rows = new ArrayList<>();
    for (int number = 0; number < (areAlike ? most : product); number++) {
      Value[] row = new Value[parts.length];
      int rest = number;
      for (int i = 0; i < row.length; i++) {
        int count = choices.get(i).size();
        row[i] = choices.get(i).get(areAlike ? Math.min(number, count - 1) : rest % count);
        rest /= count;
      }
      rows.add(row);
    }
    return rows;
  }

  /** Returns the function, or record, whose keys and values follow each other in turn. */
  private static Value function(Value[] row) {
    Value[] keys = new Value[row.length / 2];
    Value[] values = new Value[keys.length];
    Arrays.setAll(keys, i -> row[2 * i]);
    Arrays.setAll(values, i -> row[2 * i + 1]);
    if (!Arrays.stream(keys).allMatch(key -> key instanceof StringValue)) {
      return new FcnRcdValue(keys, values, false);
    }
    UniqueString[] names = new UniqueString[keys.length];
    Arrays.setAll(names, i -> ((StringValue) keys[i]).val);
    return new RecordValue(names, values, false);
  }

  private static Value fromZero(Value[] values) {
    return new FcnRcdValue(new IntervalValue(0, values.length - 1), values);
  }

  /**
   * Returns the one reading that resembles some examples. If the specification's journal has been
   * a sequence of model values, so is ["a"]. place names the value in an error.
   */
  static Value like(Pattern p, List<Value> examples, String place) {
    if (p.isMap()) {
      return mapLike(p, examples, place);
    }
    if (p.kind == 'a') {
      return arrayLike(p, examples, place);
    }
    List<Value> readings = all(p);
    if (readings.isEmpty()) {
      throw new IllegalArgumentException(
          place + " has null, #has or a number that TLC lacks; a start needs whole values");
    }
    for (Value example : examples) {
      if (p.fits(example)) {
        return example;
      }
    }
    for (Value reading : readings) {
      if (examples.stream().anyMatch(example -> example.getClass() == reading.getClass())) {
        return reading;
      }
    }
    return readings.get(0);
  }

  private static Value mapLike(Pattern p, List<Value> examples, String place) {
    List<Value> keys = new ArrayList<>();
    functions(examples).forEach(function -> Collections.addAll(keys, Json.keys(function)));
    Value[] row = new Value[p.parts.length];
    for (int i = 0; i < row.length; i += 2) {
      Pattern key = p.parts[i];
      row[i] = like(key, keys, "a key of " + place);
      List<Value> values = valuesAt(examples, key::fits);
      if (values.isEmpty()) {
        values = valuesAt(examples, any -> true);
      }
      row[i + 1] = like(p.parts[i + 1], values, place + "[" + row[i] + "]");
    }
    return function(row);
  }

  private static Value arrayLike(Pattern p, List<Value> examples, String place) {
    List<FcnRcdValue> functions = functions(examples);
    List<Value> members = new ArrayList<>();
    boolean hasSets = false;
    for (Value example : examples) {
      if (Json.members(example) != null) {
        hasSets = true;
        Collections.addAll(members, Json.members(example));
      }
    }
    boolean isClear = hasSets == functions.isEmpty();
    if (!isClear && p.tag == 'a') {
      throw new IllegalArgumentException(
          place + " may be a set or a sequence; write {\"#set\":[...]} or {\"#tup\":[...]}");
    }
    boolean isSet = isClear ? hasSets : p.tag == 'e';
    // The parts of a tuple such as <<node, term>> differ in type, but those of a sequence do not.
    boolean isTuple = functions.stream().allMatch(f -> f.values.length == p.parts.length);
    boolean startsAtZero =
        functions.stream().anyMatch(f -> f.values.length > 0 && Json.countsFrom(0, Json.keys(f)));
    List<Value> items = isSet ? members : valuesAt(examples, any -> true);
    Value[] row = new Value[p.parts.length];
    for (int i = 0; i < row.length; i++) {
      String position = String.valueOf(startsAtZero ? i : i + 1);
      if (isTuple && !isSet) {
        items = valuesAt(examples, key -> position.equals(Json.keyText(key)));
      }
      row[i] = like(p.parts[i], items, "a part of " + place);
    }
    if (isSet) {
      return new SetEnumValue(row, false);
    }
    return startsAtZero && row.length > 0 ? fromZero(row) : new TupleValue(row);
  }

  private static List<FcnRcdValue> functions(List<Value> values) {
    return values.stream()
        .map(Json::function)
        .filter(Objects::nonNull)
        .collect(Collectors.toList());
  }

  /** Returns what the functions among some values have at some of their keys, each once. */
  private static List<Value> valuesAt(List<Value> values, Predicate<Value> isWanted) {
    List<Value> found = new ArrayList<>();
    Set<Value> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    for (FcnRcdValue function : functions(values)) {
      Value[] keys = Json.keys(function);
      for (int k = 0; k < keys.length; k++) {
        if (isWanted.test(keys[k]) && seen.add(function.values[k])) {
          found.add(function.values[k]);
        }
      }
    }
    return found;
  }
}
