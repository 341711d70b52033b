package tlc2.tool.impl;

import java.util.*;
import tla2sany.semantic.*;
import tlc2.util.Context;
import tlc2.value.impl.LazyValue;
import tlc2.value.impl.Value;

/**
 * An action with its arguments, which any step may or may not satisfy. An argument such as
 * Head(queue) keeps the value that it had in one step.
 *
 * <p>In Step(n) == LET Up == ... IN Up \/ Down, the action Up is another one for each n. So the
 * names that a definition takes from around it count as its arguments.
 */
final class Act {
  final SemanticNode formula;

  /** The values of the names in the formula. */
  Context context;

  /** What tells it from other actions of the same INSTANCE. */
  final List<Object> key = new ArrayList<>();

  /** Its Invocation of exact.go. It is null for a branch of Next that calls no action. */
  String json;

  /** Makes one of such a branch. */
  Act(Derivation branch, String key) {
    formula = branch.node;
    context = branch.context;
    this.key.add(key);
  }

  /** Makes one of a call in a step. */
  Act(Lasso lasso, Derivation call, Derivation.Finder step) {
    OpDefNode callee = call.definition;
    ExprOrOpArgNode[] operands = ((OpApplNode) call.node).getArgs();
    formula = callee.getBody();
    context = lasso.tool.getOpContext(callee, operands, call.context, false);
    key.add(callee.getUid());
    List<String> args = new ArrayList<>();
    for (int k = 0; k < operands.length; k++) {
      boolean isAction = !lasso.syntax.parts(operands[k]).isEmpty();
      String text = isAction ? null : fix(callee.getParams()[k], step);
      args.add(String.valueOf(text));
      key.add(text == null ? operands[k].getUid() : text);
    }
    List<SymbolNode> outer = new ArrayList<>(callee.getBody().getAllParams());
    outer.removeIf(name -> !(name instanceof FormalParamNode));
    outer.removeAll(Arrays.asList(callee.getParams()));
    outer.sort(Comparator.comparing(SemanticNode::getUid));
    List<String> with = new ArrayList<>();
    for (SymbolNode name : outer) {
      String text = fix(name, step);
      key.add(text);
      if (text != null) {
        with.add(Naming.binding(name, text));
      }
    }
    json =
        Json.object(
            "name", Json.string(callee.getName().toString()),
            "place", Json.place(callee.getSource()),
            "args", Json.array(args),
            "with", Json.array(with));
  }

  /** Reports whether an INSTANCE gives the actions below this one their meaning. */
  boolean isOfInstance() {
    return formula instanceof SubstInNode;
  }

  /**
   * Binds a name to its value in a step, and returns that as JSON, or null if it has none. For
   * Inc(v) == v' = v + 1, the call Inc(x) means the variable x. It then returns that name.
   */
  private String fix(SymbolNode name, Derivation.Finder step) {
    Object meaning = context.lookup(name);
    if (!(meaning instanceof LazyValue)) {
      return meaning instanceof Value ? Exact.json((Value) meaning) : null;
    }
    LazyValue argument = (LazyValue) meaning;
    SymbolNode variable = variable(argument);
    // SANY calls a parameter non-Leibniz if it stands under a prime, UNCHANGED or ENABLED.
    if (variable != null && ((LevelNode) formula).getNonLeibnizParams().contains(name)) {
      return Json.string(variable.getName().toString());
    }
    String text = step.json(argument.expr, argument.con);
    if (text != null) {
      context = context.cons(name, step.value(argument.expr, argument.con));
    }
    return text;
  }

  private static SymbolNode variable(LazyValue argument) {
    Object passed = Syntax.binding(argument.expr, argument.con);
    return passed instanceof LazyValue
        ? variable((LazyValue) passed)
        : Syntax.variable(argument.expr, argument.con);
  }
}
