package tlc2.tool.impl;

import static tlc2.tool.ToolGlobals.*;

import java.util.*;
import tla2sany.semantic.*;
import tlc2.tool.*;
import tlc2.util.Context;
import tlc2.value.impl.LazyValue;

/**
 * Takes temporal formulas apart into what a finite behaviour decides.
 *
 * <p>The formulas are the cfg's properties, and the conjuncts of its specification besides Init and
 * [][Next]_vars. A refinement such as I!Spec falls into the same parts as any other formula. Each
 * part is reported with its form, so that Go can account for those that are not checked.
 */
final class Claims {
  /** A predicate, or an action formula, that is part of a named formula of the cfg. */
  static final class Claim {
    final Action formula;

    /** What a step that breaks the claim reports, as Cause in step.go describes it. */
    final String cause;

    /** Whether the claim is a part of a temporal formula, and not an INVARIANT. */
    final boolean isPart;

    /** Whether TLC has once failed to evaluate it. */
    boolean isUnevaluated;

    /** The name of the whole formula in the cfg. */
    final String name;

    /** TLC reports the property []P under the name P. */
    boolean isCalled(String reported) {
      SemanticNode node = formula.pred;
      return name.equals(reported)
          || node instanceof OpApplNode && Syntax.name((OpApplNode) node).equals(reported);
    }

    Claim(Action formula, String name, boolean isPart) {
      this.name = name;
      this.isPart = isPart;
      this.formula = formula;
      String place = isPart ? Json.place(formula.pred) : null;
      this.cause = Json.object("invariant", Json.string(name), "place", place);
    }
  }

  /** What the first state must satisfy. */
  final List<Claim> initial = new ArrayList<>();

  /** What each state must satisfy. The cfg's invariants come first. */
  final List<Claim> always = new ArrayList<>();

  /** What each step must satisfy. */
  final List<Claim> steps = new ArrayList<>();

  /** Each property of the cfg as a whole, by its name. */
  final Map<String, SemanticNode> properties = new LinkedHashMap<>();

  /** Each part as JSON, as Part in account.go describes it. */
  final Set<String> parts = new LinkedHashSet<>();

  private final Tool tool;
  private final Syntax syntax;

  /** The name in the cfg of the formula that is being taken apart. */
  private String name;

  Claims(Tool tool, Syntax syntax, List<String> properties) {
    this.tool = tool;
    this.syntax = syntax;
    Action[] invariants = tool.getInvariants();
    for (int i = 0; i < invariants.length; i++) {
      always.add(new Claim(invariants[i], tool.getInvNames()[i], false));
    }
    name = tool.getModelConfig().getSpec();
    for (Action conjunct : tool.getTemporals()) {
      add(conjunct.pred, conjunct.con, false, 0);
    }
    for (String property : properties) {
      name = property;
      OpDefNode definition = tool.getSpecProcessor().getRootModule().getOpDef(property);
      if (definition == null || definition.getArity() > 0) {
        throw new IllegalArgumentException(
            "the cfg's PROPERTY " + property + " is no definition without parameters");
      }
      Object meaning = tool.lookup(definition, Context.Empty, false); // The cfg may replace it.
      OpDefNode used = meaning instanceof OpDefNode ? (OpDefNode) meaning : definition;
      this.properties.put(property, used.getBody());
      add(used.getBody(), Context.Empty, false, 0);
    }
  }

  /** A formula that is nested deeper than this is recursive, and counts as unknown. */
  private static final int DEPTH_MAX = 100;

  /** Adds a formula. isAlways says that it stands under [], which distributes over /\ and \A. */
  private void add(SemanticNode node, Context c, boolean isAlways, int depth) {
    int opcode = node instanceof OpApplNode ? Syntax.opcode((OpApplNode) node) : -1;
    SemanticNode[] operands = opcode < 0 ? null : ((OpApplNode) node).getArgs();
    Action inner = open(node, c);
    if (level(node, c) <= LevelConstants.VariableLevel) {
      keep(isAlways ? always : initial, node, c);
    } else if (depth > DEPTH_MAX) {
      note("unknown", node);
    } else if (inner != null) {
      add(inner.pred, inner.con, isAlways, depth + 1);
    } else if (opcode == OPCODE_sa && isAlways) {
      keep(steps, node, c);
    } else if (opcode == OPCODE_box || opcode == OPCODE_cl || opcode == OPCODE_land) {
      for (SemanticNode operand : operands) {
        add(operand, c, isAlways || opcode == OPCODE_box, depth + 1);
      }
    } else if (isLiveness(node, c, depth)) {
      note("liveness", node);
    } else if (opcode == OPCODE_bf && isEnumerable((OpApplNode) node, c)) {
      note("checked", node); // Its set may be empty.
      IContextEnumerator all = bindings((OpApplNode) node, c);
      for (Context bound = all.nextElement(); bound != null; bound = all.nextElement()) {
        add(operands[0], bound, isAlways, depth + 1);
      }
    } else if (opcode == OPCODE_implies && level(operands[0], c) == LevelConstants.ConstantLevel) {
      note("checked", operands[0]);
      if (tool.isValid(new Action(operands[0], c))) {
        add(operands[1], c, isAlways, depth + 1);
      }
    } else {
      note("unknown", node);
    }
  }

  private void keep(List<Claim> claims, SemanticNode node, Context c) {
    claims.add(new Claim(new Action(node, c), name, true));
    note("checked", node);
  }

  private void note(String form, SemanticNode node) {
    parts.add(
        Json.object(
            "name", Json.string(name), "form", Json.string(form), "place", Json.place(node)));
  }

  /** Returns the level of a formula. SANY's own level leaves out that of the parameters. */
  int level(SemanticNode node, Context c) {
    if (node instanceof SubstInNode) { // TLC makes some itself, which have no level.
      return level(Syntax.body(node), syntax.inside(node, c));
    }
    int level = ((LevelNode) node).getLevel();
    for (SymbolNode parameter : ((LevelNode) node).getLevelParams()) {
      Object meaning = c.lookup(parameter);
      if (meaning instanceof LazyValue) {
        level = Math.max(level, level(((LazyValue) meaning).expr, ((LazyValue) meaning).con));
      }
    }
    return level;
  }

  /** Returns what a call, a parameter, a LET or an INSTANCE stands for, and null for the rest. */
  Action open(SemanticNode node, Context c) {
    if (Syntax.body(node) != null) {
      return new Action(Syntax.body(node), syntax.inside(node, c));
    }
    if (Syntax.binding(node, c) instanceof LazyValue) {
      LazyValue argument = (LazyValue) Syntax.binding(node, c);
      return new Action(argument.expr, argument.con);
    }
    OpDefNode callee = node instanceof OpApplNode ? syntax.definition((OpApplNode) node) : null;
    if (callee == null) {
      return null;
    }
    ExprOrOpArgNode[] operands = ((OpApplNode) node).getArgs();
    return new Action(callee.getBody(), tool.getOpContext(callee, operands, c, false));
  }

  /** Reports whether a formula only promises that something happens later, as P ~> Q does. */
  private boolean isLiveness(SemanticNode node, Context c, int depth) {
    if (depth > DEPTH_MAX || level(node, c) < LevelConstants.TemporalLevel) {
      return false;
    }
    Action inner = open(node, c);
    if (inner != null || !(node instanceof OpApplNode)) {
      return inner != null && isLiveness(inner.pred, inner.con, depth + 1);
    }
    List<SemanticNode> operands = Arrays.asList((SemanticNode[]) ((OpApplNode) node).getArgs());
    switch (Syntax.opcode((OpApplNode) node)) {
      case OPCODE_diamond:
      case OPCODE_leadto:
      case OPCODE_wf:
      case OPCODE_sf:
        return true;
      case OPCODE_implies:
        return isLiveness(operands.get(1), c, depth + 1);
      case OPCODE_dl:
      case OPCODE_lor:
        return operands.stream().anyMatch(operand -> isLiveness(operand, c, depth + 1));
      case OPCODE_box:
      case OPCODE_bf:
      case OPCODE_be:
      case OPCODE_cl:
      case OPCODE_land:
        return operands.stream().allMatch(operand -> isLiveness(operand, c, depth + 1));
      default:
        return false;
    }
  }

  private IContextEnumerator bindings(OpApplNode quantifier, Context c) {
    return tool.contexts(quantifier, c, TLCState.Empty, TLCState.Empty, EvalControl.Clear);
  }

  private boolean isEnumerable(OpApplNode quantifier, Context c) {
    try {
      bindings(quantifier, c);
      return true;
    } catch (RuntimeException e) { // The set is infinite, or depends on the state.
      return false;
    }
  }
}
