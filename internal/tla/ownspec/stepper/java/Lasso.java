package tlc2.tool.impl;

import static tlc2.tool.ToolGlobals.*;

import java.util.*;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import tla2sany.semantic.*;
import tlc2.tool.*;
import tlc2.util.Context;

/**
 * Evaluates temporal formulas on a behaviour that ends in a loop. If state 2 follows state 4, then
 * []P holds in state 3 if P holds in the states 2 to 4. A run that stutters is a loop of one state.
 */
final class Lasso {
  final Tool tool;
  final Syntax syntax;
  final Claims claims;
  private final List<TLCState> states;

  /** The index of the state that follows the last one. */
  private final int loop;

  Lasso(Tool tool, Syntax syntax, Claims claims, List<TLCState> states, int loop) {
    this.tool = tool;
    this.syntax = syntax;
    this.claims = claims;
    this.states = states;
    this.loop = loop;
  }

  /** Returns a Forever of loop.go. */
  String json() {
    String unfair = new Fairness(this).broken();
    if (unfair != null) {
      return Json.object("unfair", unfair);
    }
    List<String> violated = new ArrayList<>();
    claims.properties.forEach(
        (name, formula) -> {
          if (!holds(formula, Context.Empty, 0)) {
            violated.add(Json.string(name));
          }
        });
    return Json.object("violated", Json.array(violated));
  }

  /** Evaluates a formula on the behaviour that begins at the index i. */
  boolean holds(SemanticNode node, Context c, int i) {
    if (!isTemporal(node, c)) {
      return step(i).holds(node, c);
    }
    Action inner = claims.open(node, c);
    if (inner != null) {
      return holds(inner.pred, inner.con, i);
    }
    OpApplNode application = (OpApplNode) node;
    SemanticNode[] x = application.getArgs();
    switch (Syntax.opcode(application)) {
      case OPCODE_box:
        return future(i).allMatch(k -> holds(x[0], c, k));
      case OPCODE_diamond:
        return future(i).anyMatch(k -> holds(x[0], c, k));
      case OPCODE_leadto:
        return future(i)
            .allMatch(k -> !holds(x[0], c, k) || future(k).anyMatch(m -> holds(x[1], c, m)));
      case OPCODE_wf:
        return isTaken(application, c) || !loop().allMatch(isEnabled(application, c));
      case OPCODE_sf:
        return isTaken(application, c) || loop().noneMatch(isEnabled(application, c));
      case OPCODE_cl:
      case OPCODE_land:
        return Arrays.stream(x).allMatch(part -> holds(part, c, i));
      case OPCODE_dl:
      case OPCODE_lor:
        return Arrays.stream(x).anyMatch(part -> holds(part, c, i));
      case OPCODE_lnot:
        return !holds(x[0], c, i);
      case OPCODE_implies:
        return !holds(x[0], c, i) || holds(x[1], c, i);
      case OPCODE_equiv:
        return holds(x[0], c, i) == holds(x[1], c, i);
      case OPCODE_ite:
        return holds(holds(x[0], c, i) ? x[1] : x[2], c, i);
      case OPCODE_nop:
        return holds(x[0], c, i);
      case OPCODE_bf:
        return binding(application, c, i, bound -> !holds(x[0], bound, i)) == null;
      case OPCODE_be:
        return binding(application, c, i, bound -> holds(x[0], bound, i)) != null;
      default:
        throw new IllegalArgumentException("cannot handle the temporal formula at " + node);
    }
  }

  boolean isTemporal(SemanticNode node, Context c) {
    return claims.level(node, c) >= LevelConstants.TemporalLevel;
  }

  /** Lists the states from i on. It begins with the loop, which decides most formulas. */
  IntStream future(int i) {
    return IntStream.iterate(states.size() - 1, k -> k >= Math.min(i, loop), k -> k - 1);
  }

  /** Lists the states of the loop, in order. */
  IntStream loop() {
    return IntStream.range(loop, states.size());
  }

  /** Returns the index of the state that follows the one at i. */
  int after(int i) {
    return i + 1 < states.size() ? i + 1 : loop;
  }

  /** Returns the step from the state at i. */
  Derivation.Finder step(int i) {
    return new Derivation.Finder(tool, syntax, states.get(i), states.get(after(i)));
  }

  private boolean isTaken(OpApplNode fairness, Context c) {
    return loop().anyMatch(k -> satisfies(step(k), fairness, c));
  }

  /** Reports whether a step is one of A that changes v, for WF_v(A) or SF_v(A). */
  boolean satisfies(Derivation.Finder step, OpApplNode fairness, Context c) {
    SemanticNode subscript = fairness.getArgs()[0];
    return !tool.eval(subscript, c, step.from).equals(tool.eval(subscript, c, step.to))
        && step.find(fairness.getArgs()[1], c) != null;
  }

  /** Tests whether a state has such a step. */
  IntPredicate isEnabled(OpApplNode fairness, Context c) {
    ExprNode changes = (ExprNode) fairness.getArgs()[0];
    SemanticNode action = fairness.getArgs()[1];
    // As in TLC, the action may then assign a variable that an INSTANCE maps to an expression.
    Context branch = Context.branch(c);
    return k ->
        tool.enabled(
                action, branch, states.get(k), TLCStateFun.Empty, changes, IActionItemList.CHANGED)
            != null;
  }

  /** Returns the first context with values of a quantifier's names that passes a test, or null. */
  Context binding(OpApplNode quantifier, Context c, int i, Predicate<Context> test) {
    IContextEnumerator all =
        tool.contexts(quantifier, c, states.get(i), TLCState.Empty, EvalControl.Clear);
    for (Context bound = all.nextElement(); bound != null; bound = all.nextElement()) {
      if (test.test(bound)) {
        return bound;
      }
    }
    return null;
  }

  /** Notes a call on a way, with its constant arguments. It ignores any other formula. */
  Way enter(Way way, SemanticNode node, Context c) {
    OpDefNode callee = node instanceof OpApplNode ? syntax.definition((OpApplNode) node) : null;
    if (callee == null) {
      return way;
    }
    return way.enter(
        (OpApplNode) node,
        callee,
        x -> claims.level(x, c) == LevelConstants.ConstantLevel ? step(0).json(x, c) : null);
  }

  /** Returns the numbers of some states as JSON. They count from 1. */
  static String numbers(IntStream indexes) {
    return Arrays.toString(indexes.map(i -> i + 1).toArray());
  }
}
