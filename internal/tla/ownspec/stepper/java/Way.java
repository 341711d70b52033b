package tlc2.tool.impl;

import java.util.*;
import java.util.function.Function;
import tla2sany.semantic.*;
import tlc2.util.Context;
import tlc2.value.impl.Value;

/** The definitions that lead to a part of a formula, and the names that they have bound. */
final class Way {
  /** The names of the definitions, as JSON. */
  final List<String> within = new ArrayList<>();

  /** The latest value of each name that a quantifier or a call has bound, as a Binding. */
  final Map<String, String> bindings = new LinkedHashMap<>();

  Way copy() {
    Way way = new Way();
    way.within.addAll(within);
    way.bindings.putAll(bindings);
    return way;
  }

  /** Passes a call. valueOf returns null for an argument that has no single value. */
  Way enter(OpApplNode call, OpDefNode callee, Function<SemanticNode, String> valueOf) {
    within.add(Json.string(Syntax.name(call)));
    for (int i = 0; i < callee.getArity(); i++) {
      note(callee.getParams()[i], valueOf.apply(call.getArgs()[i]));
    }
    return this;
  }

  /** Passes a quantifier. bound has the values of its names. */
  Way bind(OpApplNode quantifier, Context bound) {
    Syntax.boundNames(quantifier).forEach(x -> note(x, Exact.json((Value) bound.lookup(x))));
    return this;
  }

  /** A name without a value still hides an outer one. */
  void note(SymbolNode name, String value) {
    bindings.compute(
        name.getName().toString(),
        (key, old) -> value == null ? null : Naming.binding(name, value));
  }

  /** Returns a Falsehood of exact.go for the formula at the end, with some further fields. */
  String json(SemanticNode formula, Object... fields) {
    List<Object> all = new ArrayList<>(Arrays.asList(fields));
    Collections.addAll(all, "place", Json.place(formula), "within", Json.array(within));
    Collections.addAll(all, "with", Json.array(bindings.values()));
    return Json.object(all.toArray());
  }
}
