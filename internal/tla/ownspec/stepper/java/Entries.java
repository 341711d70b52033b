package tlc2.tool.impl;

import static tlc2.tool.ToolGlobals.*;

import java.util.*;
import tla2sany.semantic.*;
import tlc2.util.Context;
import tlc2.value.impl.LazyValue;

/**
 * Lists the entries of variables that the formulas of a step mention, such as term[m.dest], with
 * the values of their keys. It leaves out a key that an inner quantifier binds.
 */
final class Entries {
  /** The search ends after this many expressions, because definitions may be recursive. */
  private static final int VISITS_MAX = 5000;

  private final Tool tool;
  private final Syntax syntax;
  private final Derivation.Finder finder;

  /** Each entry as a Binding of exact.go, with the variable as its name and the key as its value. */
  private final Set<String> found = new LinkedHashSet<>();

  private int visits;

  Entries(Tool tool, Syntax syntax, Derivation.Finder finder) {
    this.tool = tool;
    this.syntax = syntax;
    this.finder = finder;
  }

  Set<String> of(Derivation d) {
    d.conditions.keySet().forEach(condition -> visit(condition, d.context));
    if (d.form == Derivation.Form.LEAF) {
      visit(d.node, d.context);
    } else if (d.form == Derivation.Form.EXISTS) {
      Arrays.stream(((OpApplNode) d.node).getBdedQuantBounds()).forEach(x -> visit(x, d.context));
    }
    d.parts.forEach(this::of);
    return found;
  }

  private void visit(SemanticNode node, Context c) {
    if (++visits > VISITS_MAX) {
      return;
    }
    if (Syntax.body(node) != null) {
      visit(Syntax.body(node), syntax.inside(node, c));
    } else if (Syntax.binding(node, c) instanceof LazyValue) {
      LazyValue argument = (LazyValue) Syntax.binding(node, c);
      visit(argument.expr, argument.con);
    } else if (node instanceof OpApplNode) {
      apply((OpApplNode) node, c);
    }
  }

  private void apply(OpApplNode node, Context c) {
    ExprOrOpArgNode[] operands = node.getArgs();
    OpDefNode callee = syntax.definition(node);
    if (callee != null && callee.getLevel() > LevelConstants.ConstantLevel) {
      visit(callee.getBody(), tool.getOpContext(callee, operands, c, true));
      return;
    }
    SymbolNode variable = Syntax.opcode(node) == OPCODE_fa ? Syntax.variable(operands[0], c) : null;
    String key = variable == null ? null : finder.json(operands[1], c);
    if (key != null) {
      found.add(Naming.binding(variable, key));
    }
    Arrays.stream(node.getBdedQuantBounds()).forEach(set -> visit(set, c));
    Arrays.stream(operands).forEach(operand -> visit(operand, c));
  }
}
