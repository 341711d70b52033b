package tlc2.tool.impl;

import static tlc2.tool.ToolGlobals.*;

import java.util.*;
import tla2sany.semantic.*;
import tlc2.util.Context;
import tlc2.value.impl.LazyValue;

/**
 * Sorts the guards of an action by who must see to them. offers.go describes the kinds. The fields
 * of the request name the variables that hold messages.
 */
final class Guards {
  static final String CHECK = "check";
  static final String SET = "set";
  static final String ADDRESS = "address";
  static final String SWITCH = "switch";
  static final String CALLER = "caller";

  private final Syntax syntax;
  private final Set<String> networks = new HashSet<>();

  /** The kind of each guard that was noted. */
  private final Map<SemanticNode, String> kinds = new LinkedHashMap<>();

  Guards(Syntax syntax, Request request) {
    this.syntax = syntax;
    for (int i = 0; i < request.fields.length; i += 2) {
      networks.add(request.fields[i].text);
    }
  }

  /** Returns the noted guards as JSON. */
  String json() {
    List<String> all = new ArrayList<>();
    kinds.forEach(
        (node, kind) -> all.add(Json.object("place", Json.place(node), "kind", Json.string(kind))));
    return Json.array(all);
  }

  /** Notes the parts of a guard, which have its kind. It reports whether that is a check. */
  boolean noteGuard(
      SemanticNode guard, List<Conjuncts.Part> parts, Context c, boolean isInside, Walk.Path p) {
    String kind = kindOf(guard, c, p);
    for (Conjuncts.Part part : parts) {
      kinds.putIfAbsent(part.node, isInside || kind.equals(SWITCH) ? kind : CALLER);
    }
    return isInside && kind.equals(CHECK);
  }

  /** Notes the empty set of an \E, and reports whether the program must check it. */
  boolean noteEmpty(SemanticNode set, Context c, Walk.Path p) {
    kinds.putIfAbsent(set, SET);
    return kindOf(set, c, p).equals(CHECK);
  }

  /**
   * Reports whether an IF or a CASE counts as one guard. It does if a check has selected an arm
   * that reads only constants, as in IF x < 3 THEN x' = x + 1 ELSE FALSE.
   */
  boolean isGuard(OpApplNode choice, SemanticNode selected, Context c, Walk.Path p) {
    if (!kindOf(selected, c, p).equals(SWITCH)) {
      return false;
    }
    for (SemanticNode[] arm : Syntax.arms(choice)) {
      if (arm[0] != null && kindOf(arm[0], c, p).equals(CHECK)) {
        return true;
      } else if (arm[1] == selected) {
        break;
      }
    }
    return false;
  }

  private String kindOf(SemanticNode formula, Context c, Walk.Path p) {
    if (((LevelNode) formula).getLevel() > LevelConstants.ConstantLevel) {
      return CHECK;
    } else if (readsMessage(formula, c, p)) {
      return ADDRESS;
    }
    return isFixed(formula, c, p) ? SWITCH : CHECK;
  }

  /** Adds the names that a quantifier binds to messages, as in \E m \in msgs. */
  Walk.Path withBound(OpApplNode quantifier, Context c, Walk.Path p) {
    List<SymbolNode> names = new ArrayList<>();
    ExprNode[] sets = quantifier.getBdedQuantBounds();
    for (int i = 0; i < sets.length; i++) {
      if (readsMessage(sets[i], c, p)) {
        Collections.addAll(names, quantifier.getBdedQuantSymbolLists()[i]);
      }
    }
    return withMessages(names, p);
  }

  /** Adds the names that some conjuncts look up among the messages, as in m \in msgs. */
  Walk.Path withLookedUp(SemanticNode[] conjuncts, Context c, Walk.Path p) {
    for (SemanticNode part : conjuncts) {
      if (!(part instanceof OpApplNode)) {
        continue;
      }
      int opcode = Syntax.opcode((OpApplNode) part);
      SemanticNode[] sides = ((OpApplNode) part).getArgs();
      if (opcode == OPCODE_cl || opcode == OPCODE_land) {
        p = withLookedUp(sides, c, p);
      } else if (opcode == OPCODE_in
          && Syntax.binding(sides[0], c) != null
          && readsMessage(sides[1], c, p)) {
        p = withMessages(List.of(((OpApplNode) sides[0]).getOperator()), p);
      }
    }
    return p;
  }

  private static Walk.Path withMessages(List<SymbolNode> names, Walk.Path p) {
    if (p.messages.containsAll(names)) {
      return p;
    }
    List<SymbolNode> all = new ArrayList<>(p.messages);
    all.addAll(names);
    return p.with(q -> q.messages = all);
  }

  /** Reports whether an expression has its value from a variable that holds messages. */
  private boolean readsMessage(SemanticNode node, Context c, Walk.Path p) {
    for (SymbolNode name : syntax.namesIn(node)) {
      if (p.messages.contains(name)) {
        return true;
      }
      Object meaning = c.lookup(name); // It is lazy for an argument, and within an INSTANCE.
      if (meaning instanceof LazyValue
          ? readsMessage(((LazyValue) meaning).expr, ((LazyValue) meaning).con, p)
          : name.getKind() == VariableDeclKind && networks.contains(name.getName().toString())) {
        return true;
      }
    }
    return false;
  }

  /** Reports whether an expression depends on no variable, no argument and no choice. */
  private boolean isFixed(SemanticNode node, Context c, Walk.Path p) {
    OpDefNode target = p.call == null ? null : syntax.definition(p.call);
    for (SymbolNode name : syntax.namesIn(node)) {
      Object meaning = c.lookup(name);
      if (name.getKind() == VariableDeclKind
          || target != null && Arrays.asList(target.getParams()).contains(name)) {
        return false;
      } else if (meaning instanceof LazyValue
          ? !isFixed(((LazyValue) meaning).expr, ((LazyValue) meaning).con, p)
          : meaning != null) {
        return false;
      }
    }
    return true;
  }
}
