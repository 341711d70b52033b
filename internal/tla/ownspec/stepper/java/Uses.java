package tlc2.tool.impl;

import static tlc2.tool.ToolGlobals.*;

import java.util.*;
import tla2sany.semantic.*;
import tlc2.tool.Action;
import tlc2.util.Context;
import tlc2.value.impl.*;
import util.UniqueString;

/** Collects what some formulas use, also through the definitions that they call. */
final class Uses {
  /** The variables that the formulas may read. */
  final Set<UniqueString> variables = new HashSet<>();

  /** The declarations of those variables. */
  final Set<SymbolNode> declarations = new LinkedHashSet<>();

  /** The string literals, and the values of the constants. */
  final List<Value> values = new ArrayList<>();

  /** The operators that TLC evaluates in Java, each as Module!Name. */
  final Set<String> overrides = new HashSet<>();

  /** Whether a formula has a CHOOSE. */
  boolean chooses;

  /** Whether the formulas may use more than the other fields list. */
  boolean isIncomplete;

  private final Tool tool;
  private final Set<SemanticNode> seen = Collections.newSetFromMap(new IdentityHashMap<>());

  Uses(Tool tool) {
    this.tool = tool;
  }

  Uses add(Action formula) {
    add(formula.pred);
    // The formula may be part of an INSTANCE, whose substitutions are then in the context.
    isIncomplete |= formula.con != Context.Empty;
    return this;
  }

  void add(SemanticNode node) {
    if (node == null || !seen.add(node)) {
      return;
    }
    if (node instanceof SymbolNode) {
      addSymbol((SymbolNode) node);
      return;
    }
    if (node instanceof StringNode) {
      values.add(new StringValue(((StringNode) node).getRep()));
    } else if (node instanceof OpArgNode) {
      add(((OpArgNode) node).getOp());
    } else if (node instanceof OpApplNode) {
      int opcode = Syntax.opcode((OpApplNode) node);
      chooses |= opcode == OPCODE_bc || opcode == OPCODE_uc;
      add(((OpApplNode) node).getOperator());
    } else if (node instanceof SubstInNode) {
      Arrays.stream(((SubstInNode) node).getSubsts()).forEach(s -> add(s.getExpr()));
    }
    if (node.getChildren() != null) {
      Arrays.stream(node.getChildren()).forEach(this::add);
    }
  }

  private void addSymbol(SymbolNode symbol) {
    if (symbol.getKind() == VariableDeclKind) {
      variables.add(symbol.getName());
      declarations.add(symbol);
    }
    Object meaning = tool.lookup(symbol, Context.Empty, false); // The cfg may replace it.
    if (symbol.getKind() != UserDefinedOpKind) {
      addMeaning(meaning);
      return;
    }
    OpDefNode definition = (OpDefNode) symbol;
    if (meaning instanceof OpValue && !(meaning instanceof OpRcdValue)) {
      OpDefNode source = definition.getSource();
      overrides.add(source.getLocation().source() + "!" + source.getName());
      add(definition.getBody());
    } else if (meaning == symbol || meaning instanceof Value && !isExplicit((Value) meaning)) {
      add(definition.getBody());
    } else {
      addMeaning(meaning);
    }
  }

  private void addMeaning(Object meaning) {
    if (meaning instanceof SemanticNode) {
      add((SemanticNode) meaning);
    } else if (meaning instanceof Value) {
      values.add((Value) meaning);
    }
  }

  /** Reports whether a value lists its parts, unlike Nat or SUBSET S. */
  static boolean isExplicit(Value v) {
    if (v instanceof SetEnumValue) {
      return Arrays.stream(((SetEnumValue) v).elems.toArray()).allMatch(Uses::isExplicit);
    }
    if (v instanceof FcnRcdValue || v instanceof RecordValue || v instanceof TupleValue) {
      FcnRcdValue function = Json.function(v);
      return Arrays.stream(Json.keys(function)).allMatch(Uses::isExplicit)
          && Arrays.stream(function.values).allMatch(Uses::isExplicit);
    }
    return Json.keyText(v) != null;
  }
}
