package tlc2.tool.impl;

import static tlc2.tool.ToolGlobals.OPCODE_unchanged;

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
 *
 * <p>Timeout(n) may test a guard, and only then choose between Resign(n) and Pause(n). A reader
 * takes Timeout for the action, so the first such call is reported too.
 */
final class Naming {
  private final Syntax syntax;
  private final Derivation.Finder finder;

  /** The calls on that way, from the outermost one. */
  private final List<Derivation> calls = new ArrayList<>();

  /** The index of the call that names the step, or -1 if that is the whole relation. */
  private int named = -1;

  /** The index of the first action that is more than a list of alternatives, or -1. */
  private int outer = -1;

  /** So many of the calls are only names of the whole relation, as Next is. */
  private int roots;

  Naming(Syntax syntax, Derivation.Finder finder, Derivation whole) {
    this.syntax = syntax;
    this.finder = finder;
    boolean isTop = true; // No call has been chosen yet.
    boolean hasBranched = false; // There was a choice since the last call.
    boolean hasRivals = false; // One of those choices had several actions.
    for (Derivation d = whole; d != null; d = mainPart(d, hasBranched && roots == calls.size())) {
      boolean isOwnPart = d.parts.size() > 1 || !d.conditions.isEmpty();
      if (isOwnPart && outer < 0 && named >= roots) {
        outer = named;
      }
      if (d.form == Form.CHOICE) {
        hasBranched = true;
        hasRivals |= calleesOf(d.node, new HashSet<>()).size() > 1;
      } else if (d.form == Form.CALL && !d.definition.getName().toString().equals("LAMBDA")) {
        named = isTop || hasRivals ? calls.size() : named;
        if (roots == calls.size() && !hasBranched && d.definition.getArity() == 0) {
          roots++;
        }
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

  /**
   * Returns the calls that are actions of their own, down to the one that names the step. There are
   * none if only the whole relation names it. In Only(Inc) \/ Only(Dec), it moves the name on to
   * Inc or Dec.
   */
  List<Derivation> actions() {
    while (named >= 0 && named + 1 < calls.size() && takesAction(calls.get(named))) {
      named++;
    }
    return named < roots ? List.of() : calls.subList(roots, named + 1);
  }

  private boolean takesAction(Derivation call) {
    SemanticNode[] operands = ((OpApplNode) call.node).getArgs();
    return Arrays.stream(operands).anyMatch(x -> !syntax.parts(x).isEmpty());
  }

  /** isUnnamed says that d is in a branch of the whole relation that has called no action yet. */
  private Derivation mainPart(Derivation d, boolean isUnnamed) {
    for (Derivation part : d.parts) {
      if (d.form != Form.ALL || 2 * weight(part) > weight(d)) {
        return part;
      }
    }
    List<Derivation> changing = new ArrayList<>(d.parts); // As in Open(n) /\ UNCHANGED b.
    changing.removeIf(part -> weight(part) == 0 || isUnchanged(part.node));
    if (changing.size() > 1 && changing.stream().allMatch(part -> part.form == Form.CALL)) {
      changing.removeIf(part -> part.definition.getArity() == 0); // As in Write(n) /\ History.
    }
    return isUnnamed && changing.size() == 1 ? changing.get(0) : null;
  }

  private static boolean isUnchanged(SemanticNode node) {
    return node instanceof OpApplNode && Syntax.opcode((OpApplNode) node) == OPCODE_unchanged;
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
        "outer", outer,
        "roots", roots,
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
