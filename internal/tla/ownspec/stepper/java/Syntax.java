package tlc2.tool.impl;

import static tlc2.tool.ToolGlobals.*;

import java.util.*;
import tla2sany.semantic.*;
import tlc2.tool.BuiltInOPs;
import tlc2.util.Context;

/** Answers questions about the form of Next. outline.go finds the actions by the same rules. */
final class Syntax {
  private final Tool tool;

  /** For each formula that was asked about, the names of the actions that it can call. */
  private final Map<SemanticNode, Set<String>> callees = new IdentityHashMap<>();

  Syntax(Tool tool) {
    this.tool = tool;
  }

  static String name(OpApplNode node) {
    return node.getOperator().getName().toString();
  }

  static int opcode(OpApplNode node) {
    return BuiltInOPs.getOpCode(node.getOperator().getName());
  }

  static boolean isAction(SemanticNode node) {
    return ((LevelNode) node).getLevel() == LevelConstants.ActionLevel;
  }

  /** Returns what a parameter or a bound variable stands for in c, and null for anything else. */
  static Object binding(SemanticNode node, Context c) {
    SymbolNode symbol = node instanceof OpApplNode ? ((OpApplNode) node).getOperator() : null;
    return symbol instanceof FormalParamNode && symbol.getArity() == 0 ? c.lookup(symbol) : null;
  }

  /** Reports whether an expression is a name, a primed name, a field or an entry of a function. */
  static boolean isLookup(OpApplNode node) {
    int opcode = opcode(node);
    boolean isName = node.getArgs().length == 0 && node.getOperator().getKind() != BuiltInKind;
    return isName || opcode == OPCODE_fa || opcode == OPCODE_rs || opcode == OPCODE_prime;
  }

  /** Reports whether an expression is a name, or a part of it such as m.body[1]. */
  static boolean isPartOf(SemanticNode node, SymbolNode name) {
    if (!(node instanceof OpApplNode)) {
      return false;
    }
    OpApplNode application = (OpApplNode) node;
    int opcode = opcode(application);
    return application.getOperator() == name
        || (opcode == OPCODE_fa || opcode == OPCODE_rs) && isPartOf(application.getArgs()[0], name);
  }

  /** Returns the formula inside a LET, a label or an INSTANCE, and null for other nodes. */
  static SemanticNode body(SemanticNode node) {
    if (node instanceof LetInNode) {
      return ((LetInNode) node).getBody();
    }
    if (node instanceof LabelNode) {
      return ((LabelNode) node).getBody();
    }
    return node instanceof SubstInNode ? ((SubstInNode) node).getBody() : null;
  }

  /** Returns the context of body(node). Only an INSTANCE adds to it. */
  Context inside(SemanticNode node, Context c) {
    Context inner = c;
    if (node instanceof SubstInNode) {
      for (Subst s : ((SubstInNode) node).getSubsts()) {
        inner = inner.cons(s.getOp(), tool.getVal(s.getExpr(), c, false));
      }
    }
    return inner;
  }

  /**
   * Returns the expressions that UNCHANGED node keeps, without tuples and constants. TLC evaluates
   * a definition such as clientVars == <<>> in advance, and then takes it for an undefined name.
   */
  List<SemanticNode> kept(SemanticNode node) {
    if (!(node instanceof OpApplNode)) {
      return List.of(node);
    }
    OpApplNode application = (OpApplNode) node;
    SymbolNode operator = application.getOperator();
    if (operator.getKind() == UserDefinedOpKind && operator.getArity() == 0) {
      OpDefNode definition = definition(application);
      return definition == null ? List.of() : kept(definition.getBody());
    }
    if (opcode(application) != OPCODE_tup) {
      return List.of(node);
    }
    List<SemanticNode> all = new ArrayList<>();
    for (SemanticNode operand : application.getArgs()) {
      all.addAll(kept(operand));
    }
    return all;
  }

  /** Returns the conditions and formulas of an IF or a CASE. ELSE and OTHER have no condition. */
  static List<SemanticNode[]> arms(OpApplNode node) {
    SemanticNode[] operands = node.getArgs();
    if (opcode(node) == OPCODE_ite) {
      return List.of(
          new SemanticNode[] {operands[0], operands[1]}, new SemanticNode[] {null, operands[2]});
    }
    List<SemanticNode[]> arms = new ArrayList<>();
    for (SemanticNode pair : operands) {
      arms.add(((OpApplNode) pair).getArgs());
    }
    return arms;
  }

  /** Returns the definition that a node calls, after the cfg's replacements, or null. */
  OpDefNode definition(OpApplNode node) {
    if (node.getOperator().getKind() != UserDefinedOpKind) {
      return null;
    }
    Object meaning = tool.lookup(node.getOperator(), Context.Empty, false);
    return meaning instanceof OpDefNode ? (OpDefNode) meaning : null;
  }

  /** Returns the formulas directly below a node in which a call of an action counts. */
  List<SemanticNode> parts(SemanticNode node) {
    if (body(node) != null) {
      return List.of(body(node));
    }
    if (!(node instanceof OpApplNode) || !isAction(node)) {
      return List.of();
    }
    OpApplNode application = (OpApplNode) node;
    if (definition(application) != null) {
      return List.of(definition(application).getBody());
    }
    List<SemanticNode> parts = new ArrayList<>();
    switch (opcode(application)) {
      case OPCODE_cl:
      case OPCODE_land:
      case OPCODE_dl:
      case OPCODE_lor:
      case OPCODE_be:
        Collections.addAll(parts, application.getArgs());
        break;
      case OPCODE_ite:
      case OPCODE_case:
        arms(application).forEach(arm -> parts.add(arm[1]));
        break;
      default:
    }
    return parts;
  }

  /** Reports whether a formula can call an action. */
  boolean reaches(SemanticNode node, String action) {
    Set<String> names = callees.get(node);
    if (names == null) {
      names = new HashSet<>();
      collect(node, names, Collections.newSetFromMap(new IdentityHashMap<>()));
      callees.put(node, names);
    }
    return names.contains(action);
  }

  /** Returns the calls in the text of a formula that are, or lead to, a call of an action. */
  List<OpApplNode> firstCalls(SemanticNode node, String action) {
    if (!reaches(node, action)) {
      return List.of();
    }
    if (node instanceof OpApplNode && definition((OpApplNode) node) != null) {
      return List.of((OpApplNode) node);
    }
    List<OpApplNode> calls = new ArrayList<>();
    parts(node).forEach(part -> calls.addAll(firstCalls(part, action)));
    return calls;
  }

  private void collect(SemanticNode node, Set<String> names, Set<SemanticNode> seen) {
    if (!seen.add(node)) {
      return;
    }
    if (node instanceof OpApplNode && isAction(node) && definition((OpApplNode) node) != null) {
      names.add(name((OpApplNode) node));
    }
    parts(node).forEach(part -> collect(part, names, seen));
  }
}
