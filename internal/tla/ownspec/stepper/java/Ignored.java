package tlc2.tool.impl;

import static tlc2.tool.ToolGlobals.*;

import java.util.*;
import tla2sany.semantic.*;
import tlc2.tool.*;
import tlc2.util.Context;
import tlc2.value.impl.*;

/**
 * The definitions that count as true where they are guards.
 *
 * <p>A guard is reached through conjunctions, disjunctions, quantifiers, definitions, parameters,
 * the right side of an implication, and the arms of an IF or a CASE. To make it true only adds
 * steps. So TLC evaluates each formula as it is written, and only a false one is looked at again.
 */
final class Ignored {
  static final Ignored NONE = new Ignored(null, null, new Pattern[0]);

  private final Tool tool;
  private final Syntax syntax;

  /** For the name of each definition, where its body begins. Another one may have that name too. */
  private final Map<String, String> starts = new HashMap<>();

  /** words has each name, in turn with the start of its body. */
  Ignored(Tool tool, Syntax syntax, Pattern[] words) {
    this.tool = tool;
    this.syntax = syntax;
    for (int i = 0; i < words.length; i += 2) {
      starts.put(words[i].text, words[i + 1].text);
    }
  }

  boolean isEmpty() {
    return starts.isEmpty();
  }

  /** Returns the name of an ignored definition that a node calls, or null. */
  String nameOf(OpApplNode node, Context c) {
    if (isEmpty()) {
      return null;
    }
    String name = nameOf(operatorOf(node, c));
    return name != null ? name : nameOf(syntax.definition(node)); // The cfg may replace it.
  }

  private String nameOf(OpDefNode definition) {
    if (definition == null || definition.getBody() == null) {
      return null;
    }
    String name = definition.getName().toString();
    name = name.substring(name.lastIndexOf('!') + 1);
    SemanticNode body = definition.getBody();
    while (body instanceof SubstInNode) {
      body = Syntax.body(body);
    }
    tla2sany.st.Location at = body.getLocation();
    String start = at.source() + ":" + at.beginLine() + ":" + at.beginColumn();
    return start.equals(starts.get(name)) ? name : null;
  }

  /** Returns the definition that a node names, or that was passed for its parameter, or null. */
  private static OpDefNode operatorOf(OpApplNode node, Context c) {
    Object operator = node.getOperator();
    if (node.getOperator().getKind() != UserDefinedOpKind) {
      operator = c.lookup(node.getOperator());
    }
    return operator instanceof OpDefNode ? (OpDefNode) operator : null;
  }

  /**
   * Returns the ignored definitions that a formula needs in order to hold, or null if it is false
   * even with them. next has the primed variables that have a value so far.
   */
  Set<String> neededBy(SemanticNode node, Context c, TLCState state, TLCState next) {
    try {
      return isEmpty() ? null : new Step(state, next).needs(node, c);
    } catch (RuntimeException | StackOverflowError e) {
      return null; // An ignored guard has protected an expression such as Head(queue).
    }
  }

  /** The two states in which formulas are evaluated. */
  private final class Step {
    private final TLCState state;
    private final TLCState next;

    Step(TLCState state, TLCState next) {
      this.state = state;
      this.next = next;
    }

    private boolean holds(SemanticNode node, Context c) {
      return ((BoolValue) tool.eval(node, c, state, next, EvalControl.Clear)).val;
    }

    Set<String> needs(SemanticNode node, Context c) {
      try {
        if (holds(node, c)) {
          return Set.of();
        }
      } catch (RuntimeException e) {
        // The part without a value may be an ignored one.
      }
      if (Syntax.body(node) != null) {
        return needs(Syntax.body(node), syntax.inside(node, c));
      }
      if (!(node instanceof OpApplNode)) {
        return null;
      }
      OpApplNode call = (OpApplNode) node;
      Object argument = c.lookup(call.getOperator());
      if (argument instanceof LazyValue && call.getOperator().getKind() != UserDefinedOpKind) {
        return needs(((LazyValue) argument).expr, ((LazyValue) argument).con);
      }
      if (nameOf(call, c) != null) {
        return Set.of(nameOf(call, c));
      }
      OpDefNode named = operatorOf(call, c);
      if (named == null) {
        return ofBuiltIn(call, c);
      }
      // TLC has replaced a constant definition by its value, and a standard one by Java code.
      Object meaning = tool.lookup(named, Context.Empty, false);
      OpDefNode callee = meaning instanceof BoolValue ? named : null;
      callee = meaning instanceof OpDefNode ? (OpDefNode) meaning : callee;
      return callee == null
          ? null
          : needs(callee.getBody(), tool.getOpContext(callee, call.getArgs(), c, false));
    }

    private Set<String> ofBuiltIn(OpApplNode node, Context c) {
      SemanticNode[] operands = node.getArgs();
      int opcode = Syntax.opcode(node);
      List<Action> parts = new ArrayList<>();
      switch (opcode) {
        case OPCODE_cl:
        case OPCODE_land:
        case OPCODE_dl:
        case OPCODE_lor:
        case OPCODE_nop:
          Arrays.stream(operands).forEach(operand -> parts.add(new Action(operand, c)));
          break;
        case OPCODE_bf:
        case OPCODE_be:
          IContextEnumerator all = tool.contexts(node, c, state, next, EvalControl.Clear);
          for (Context bound = all.nextElement(); bound != null; bound = all.nextElement()) {
            parts.add(new Action(operands[0], bound));
          }
          break;
        case OPCODE_implies:
          return holds(operands[0], c) ? needs(operands[1], c) : Set.of();
        case OPCODE_ite:
        case OPCODE_case:
          for (SemanticNode[] arm : Syntax.arms(node)) {
            if (arm[0] == null || holds(arm[0], c)) {
              return needs(arm[1], c);
            }
          }
          return null;
        default:
          return null;
      }
      boolean needsOne = opcode == OPCODE_dl || opcode == OPCODE_lor || opcode == OPCODE_be;
      return needsOne ? ofOne(parts) : ofAll(parts);
    }

    private Set<String> ofOne(List<Action> parts) {
      return parts.stream()
          .map(part -> needs(part.pred, part.con))
          .filter(Objects::nonNull)
          .findFirst()
          .orElse(null);
    }

    private Set<String> ofAll(List<Action> parts) {
      Set<String> all = new TreeSet<>();
      for (Action part : parts) {
        Set<String> names = needs(part.pred, part.con);
        if (names == null) {
          return null;
        }
        all.addAll(names);
      }
      return all;
    }
  }
}
