package tlc2.tool.impl;

import static tlc2.tool.ToolGlobals.*;

import java.util.*;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import tla2sany.semantic.*;
import tlc2.tool.*;
import tlc2.util.Context;
import tlc2.value.impl.Value;

/**
 * Evaluates temporal formulas on a behaviour that ends in a loop. If state 2 follows state 4, then
 * []P holds in state 3 if P holds in the states 2 to 4.
 */
final class Lasso {
  private final Tool tool;
  private final Syntax syntax;
  private final Claims claims;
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

  /** Returns a Forever of retrace.go. */
  String json() {
    for (Action conjunct : tool.getTemporals()) {
      if (!holds(conjunct.pred, conjunct.con, 0)) {
        return Json.object("unfair", falsePart(conjunct.pred, conjunct.con, new ArrayList<>()));
      }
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

  /** Returns the first false conjunct of a false formula, as a Falsehood of exact.go. */
  private String falsePart(SemanticNode node, Context c, List<String> with) {
    Action inner = claims.open(node, c);
    if (inner != null) {
      return falsePart(inner.pred, inner.con, with);
    }
    OpApplNode application = (OpApplNode) node;
    int opcode = Syntax.opcode(application);
    if (opcode == OPCODE_cl || opcode == OPCODE_land) {
      for (SemanticNode conjunct : application.getArgs()) {
        if (!holds(conjunct, c, 0)) {
          return falsePart(conjunct, c, with);
        }
      }
    } else if (opcode == OPCODE_bf) {
      Context bound = binding(application, c, 0, false);
      for (FormalParamNode[] names : application.getBdedQuantSymbolLists()) {
        for (FormalParamNode name : names) {
          with.add(Naming.binding(name, Exact.json((Value) bound.lookup(name))));
        }
      }
      return falsePart(application.getArgs()[0], bound, with);
    }
    return Json.object("place", Json.place(node), "with", Json.array(with));
  }

  /** Evaluates a formula on the behaviour that begins at the index i. */
  private boolean holds(SemanticNode node, Context c, int i) {
    if (claims.level(node, c) < LevelConstants.TemporalLevel) {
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
        return isTaken(x[1], x[0], c) || !future(loop).allMatch(isEnabled(x[1], x[0], c));
      case OPCODE_sf:
        return isTaken(x[1], x[0], c) || future(loop).noneMatch(isEnabled(x[1], x[0], c));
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
        return binding(application, c, i, false) == null;
      case OPCODE_be:
        return binding(application, c, i, true) != null;
      default:
        throw new IllegalArgumentException("cannot handle the temporal formula at " + node);
    }
  }

  /** Lists the states from i on. It begins with the loop, which decides most formulas. */
  private IntStream future(int i) {
    return IntStream.iterate(states.size() - 1, k -> k >= Math.min(i, loop), k -> k - 1);
  }

  private TLCState after(int i) {
    return states.get(i + 1 < states.size() ? i + 1 : loop);
  }

  private Derivation.Finder step(int i) {
    return new Derivation.Finder(tool, syntax, states.get(i), after(i));
  }

  /** Reports whether the loop has a step of an action that changes a subscript. */
  private boolean isTaken(SemanticNode action, SemanticNode subscript, Context c) {
    IntPredicate changes =
        k -> !tool.eval(subscript, c, states.get(k)).equals(tool.eval(subscript, c, after(k)));
    return future(loop).filter(changes).anyMatch(k -> step(k).find(action, c) != null);
  }

  private IntPredicate isEnabled(SemanticNode action, SemanticNode subscript, Context c) {
    ExprNode changes = (ExprNode) subscript;
    // As in TLC, the action may then assign a variable that an INSTANCE maps to an expression.
    Context branch = Context.branch(c);
    return k ->
        tool.enabled(
                action, branch, states.get(k), TLCStateFun.Empty, changes, IActionItemList.CHANGED)
            != null;
  }

  /** Returns the first context in which the body of a quantifier has the value truth, or null. */
  private Context binding(OpApplNode quantifier, Context c, int i, boolean truth) {
    IContextEnumerator all =
        tool.contexts(quantifier, c, states.get(i), TLCState.Empty, EvalControl.Clear);
    for (Context bound = all.nextElement(); bound != null; bound = all.nextElement()) {
      if (holds(quantifier.getArgs()[0], bound, i) == truth) {
        return bound;
      }
    }
    return null;
  }
}
