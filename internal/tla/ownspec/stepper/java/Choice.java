package tlc2.tool.impl;

import static tlc2.tool.ToolGlobals.OPCODE_ite;

import java.util.*;
import java.util.function.Predicate;
import tla2sany.semantic.*;
import tlc2.tool.impl.Derivation.Form;

/**
 * A decision within an action: the values that an \E binds, or the branch of a disjunction, an IF
 * or a CASE. A loop may take Receive again and again, and never for one of the messages.
 */
final class Choice {
  /** The choices that lead to this one, and then this one. */
  private final List<Derivation> chain;

  /** The names that they have bound. */
  private final Way way;

  /** What tells it from the other choices of the action. */
  final List<Object> key;

  private Choice(List<Derivation> chain, Way way, List<Object> key) {
    this.chain = chain;
    this.way = way;
    this.key = key;
  }

  /** Returns the outermost choices below a call that fail a test. */
  static List<Choice> without(Derivation call, Predicate<Choice> test) {
    List<Choice> found = new ArrayList<>();
    new Choice(List.of(), new Way(), List.of()).collect(call.parts.get(0), test, found);
    return found;
  }

  private void collect(Derivation d, Predicate<Choice> test, List<Choice> found) {
    Choice inner = new Choice(new ArrayList<>(chain), way.copy(), new ArrayList<>(key));
    inner.key.add(d.node.getUid());
    if (d.form == Form.EXISTS || d.form == Form.CHOICE) {
      if (d.form == Form.EXISTS) {
        inner.way.bind((OpApplNode) d.node, d.bound);
      }
      inner.chain.add(d);
      inner.key.add(inner.way.json(d.parts.get(0).node));
      if (!test.test(inner)) {
        found.add(inner);
        return;
      }
    }
    d.parts.forEach(part -> inner.collect(part, test, found));
  }

  /** Reports whether a step of the action can be read as one with this choice. */
  boolean fits(Derivation.Finder step) {
    for (Derivation d : chain) {
      Derivation chosen = d.parts.get(0);
      if (step.find(chosen.node, chosen.context) == null
          || d.conditions.entrySet().stream()
              .anyMatch(c -> step.holds(c.getKey(), d.context) != c.getValue())) {
        return false;
      }
    }
    return true;
  }

  /** Returns a Choice of loop.go. */
  String json() {
    Derivation d = chain.get(chain.size() - 1);
    OpApplNode node = (OpApplNode) d.node;
    SemanticNode condition = Syntax.opcode(node) == OPCODE_ite ? node.getArgs()[0] : null;
    return way.json(
        d.parts.get(0).node,
        "isBranch", d.form == Form.CHOICE,
        "condition", condition == null ? null : Json.place(condition),
        "isThen", d.conditions.getOrDefault(condition, false));
  }
}
