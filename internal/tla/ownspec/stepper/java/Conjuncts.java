package tlc2.tool.impl;

import static tlc2.tool.ToolGlobals.*;

import java.util.*;
import tla2sany.semantic.*;
import tlc2.tool.TLCState;
import tlc2.util.Context;
import tlc2.value.impl.BoolValue;

/** Takes apart the guards that call a definition of which the user has assumed only a part. */
final class Conjuncts {
  static final Conjuncts NONE = new Conjuncts(null, null, new Pattern[0]);

  /** A conjunct with the values of its names. */
  static final class Part {
    final SemanticNode node;
    final Context context;

    Part(SemanticNode node, Context context) {
      this.node = node;
      this.context = context;
    }
  }

  private final Tool tool;
  private final Syntax syntax;

  /** The extents of the calls to take apart. */
  private final Set<String> calls = new HashSet<>();

  Conjuncts(Tool tool, Syntax syntax, Pattern[] extents) {
    this.tool = tool;
    this.syntax = syntax;
    Arrays.stream(extents).forEach(extent -> calls.add(extent.text));
  }

  /** Returns the conjuncts of a guard, or the guard itself if it is not taken apart. */
  List<Part> of(SemanticNode guard, Context c) {
    if (calls.isEmpty()) {
      return List.of(new Part(guard, c));
    }
    List<Part> parts = new ArrayList<>();
    add(guard, c, new HashSet<>(), parts);
    return parts;
  }

  /** entered has the calls around the formula, which ends a recursion. */
  private void add(SemanticNode node, Context c, Set<SemanticNode> entered, List<Part> parts) {
    OpApplNode call = node instanceof OpApplNode ? (OpApplNode) node : null;
    int opcode = call == null ? 0 : Syntax.opcode(call);
    OpDefNode definition = call == null ? null : syntax.definition(call);
    if (Syntax.body(node) != null) {
      add(Syntax.body(node), syntax.inside(node, c), entered, parts);
    } else if (opcode == OPCODE_cl || opcode == OPCODE_land) {
      Arrays.stream(call.getArgs()).forEach(operand -> add(operand, c, entered, parts));
    } else if (definition != null && calls.contains(Ignored.extentOf(node)) && entered.add(node)) {
      Context inner = tool.getOpContext(definition, call.getArgs(), c, true);
      add(definition.getBody(), inner, entered, parts);
      entered.remove(node);
    } else {
      parts.add(new Part(node, c));
    }
  }

  /** Returns the false conjuncts of a false guard. */
  List<SemanticNode> falseIn(SemanticNode guard, Context c, TLCState state) {
    List<Part> parts = of(guard, c);
    if (parts.size() == 1) {
      return List.of(parts.get(0).node);
    }
    List<SemanticNode> found = new ArrayList<>();
    for (Part part : parts) {
      try {
        if (!((BoolValue) tool.eval(part.node, part.context, state)).val) {
          found.add(part.node);
        }
      } catch (RuntimeException e) {
        // An earlier false conjunct has protected an expression such as Head(queue).
      }
    }
    return found.isEmpty() ? List.of(guard) : found;
  }
}
