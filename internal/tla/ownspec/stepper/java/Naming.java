package tlc2.tool.impl;

import java.util.*;
import tla2sany.semantic.*;
import tlc2.tool.impl.Derivation.Form;
import tlc2.value.impl.Value;

/**
 * Finds the call after which a step should be named.
 *
 * <p>Next calls Receive(m), which chooses between Grant(m) and Refuse(m), and Grant calls Send. The
 * step is a Grant. So the name is that of the last call which was chosen from among several. The
 * way there passes a conjunction only if one conjunct does more than all others together, as a
 * handler does beside a history variable. A helper such as Send does not.
 */
final class Naming {
  private final Syntax syntax;
  private final Derivation.Finder finder;

  /** The calls on that way, from the outermost one. */
  private final List<Derivation> calls = new ArrayList<>();

  /** The index of the call that names the step, or -1 if that is the whole relation. */
  private int named = -1;

  Naming(Syntax syntax, Derivation.Finder finder, Derivation whole) {
    this.syntax = syntax;
    this.finder = finder;
    boolean isTop = true; // No call has been chosen yet.
    boolean hasBranched = false; // There was a choice since the last call.
    boolean hasRivals = false; // One of those choices had several actions.
    for (Derivation d = whole; d != null; d = mainPart(d)) {
      if (d.form == Form.CHOICE) {
        hasBranched = true;
        hasRivals |= calleesOf(d.node, new HashSet<>()).size() > 1;
      } else if (d.form == Form.CALL && !d.definition.getName().toString().equals("LAMBDA")) {
        named = isTop || hasRivals ? calls.size() : named;
        calls.add(d);
        isTop &= !hasBranched;
        hasBranched = hasRivals = false;
      }
    }
  }

  /** Returns the call that names the step, or else the whole. */
  Derivation namedPart(Derivation whole) {
    return named < 0 ? whole : calls.get(named);
  }

  private Derivation mainPart(Derivation d) {
    for (Derivation part : d.parts) {
      if (d.form != Form.ALL || 2 * weight(part) > weight(d)) {
        return part;
      }
    }
    return null;
  }

  /** Counts the formulas that say something about the next state. */
  private int weight(Derivation d) {
    if (d.form == Form.LEAF) {
      return syntax.isAction(d.node) ? 1 : 0;
    }
    return d.parts.stream().mapToInt(this::weight).sum();
  }

  /** Adds the actions that the text of a formula calls. */
  private Set<OpDefNode> calleesOf(SemanticNode node, Set<OpDefNode> callees) {
    OpApplNode call = node instanceof OpApplNode ? (OpApplNode) node : null;
    if (call != null && syntax.definition(call) != null) {
      if (syntax.isAction(call)) {
        callees.add(syntax.definition(call));
      }
    } else if (call == null || !syntax.isPassed(call)) {
      syntax.parts(node).forEach(part -> calleesOf(part, callees));
    }
    return callees;
  }

  /** Returns the step as Derived in exact.go describes it. */
  String json(int number, Derivation whole, Set<String> entries) {
    List<String> all = new ArrayList<>();
    for (Derivation d : calls) {
      List<String> args = new ArrayList<>();
      for (SemanticNode operand : ((OpApplNode) d.node).getArgs()) {
        args.add(String.valueOf(finder.json(operand, d.context)));
      }
      all.add(call(d.definition.getName().toString(), d.definition.getSource(), args, d));
    }
    return Json.object(
        "number", number,
        "whole", call("", whole.node, List.of(), whole),
        "calls", Json.array(all),
        "named", named,
        "entries", Json.array(entries));
  }

  private String call(String name, SemanticNode place, List<String> args, Derivation d) {
    Map<String, String> choices = new LinkedHashMap<>();
    List<String> used = new ArrayList<>();
    collect(d, choices, used);
    return Json.object(
        "name", Json.string(name),
        "place", Json.place(place),
        "args", Json.array(args),
        "with", Json.array(choices.values()),
        "used", Json.array(used));
  }

  /** Adds the first value of each name that \E binds, and the places of the formulas that held. */
  private void collect(Derivation d, Map<String, String> choices, List<String> used) {
    d.conditions.keySet().forEach(condition -> used.add(Json.place(condition)));
    if (d.form == Form.LEAF || d.form == Form.CALL) {
      used.add(Json.place(d.node));
    } else if (d.form == Form.EXISTS) {
      for (FormalParamNode[] names : ((OpApplNode) d.node).getBdedQuantSymbolLists()) {
        for (FormalParamNode name : names) {
          String value = Exact.json((Value) d.bound.lookup(name));
          choices.putIfAbsent(name.getName().toString(), binding(name, value));
        }
      }
      Arrays.stream(((OpApplNode) d.node).getBdedQuantBounds())
          .forEach(set -> used.add(Json.place(set)));
    }
    d.parts.forEach(part -> collect(part, choices, used));
  }

  /** Returns a Binding of exact.go. */
  static String binding(SymbolNode name, String value) {
    return Json.object("name", Json.string(name.getName().toString()), "value", value);
  }
}
