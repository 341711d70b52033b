package tlc2.tool.impl;

import static tlc2.tool.ToolGlobals.*;

import java.util.*;
import tla2sany.semantic.*;
import tlc2.tool.*;
import tlc2.tool.coverage.CostModel;
import tlc2.util.Context;
import tlc2.value.impl.*;

/**
 * Shows why a pair of states is a step of a formula: the branch of each choice, and the value of
 * each name that \E binds. Both states are whole, so each formula is only true or false. Where
 * there are several ways, this is the first one in TLC's order that fits the logged call.
 */
final class Derivation {
  /** The forms of formulas that a derivation takes apart. Any other formula is a LEAF. */
  enum Form {
    LEAF,
    CALL,
    ALL,
    CHOICE,
    EXISTS
  }

  final Form form;
  final SemanticNode node;

  /** The context of the node. It caches no value, so it serves in other states too. */
  final Context context;

  /** The conjuncts, or else the one formula that a CALL, a CHOICE or an EXISTS leads to. */
  final List<Derivation> parts = new ArrayList<>();

  /** What a CALL calls. */
  OpDefNode definition;

  /** The context with the names that an EXISTS has bound. */
  Context bound;

  /** The conditions of an IF or a CASE that were evaluated, with their values. */
  final Map<SemanticNode, Boolean> conditions = new LinkedHashMap<>();

  private Derivation(Form form, SemanticNode node, Context context) {
    this.form = form;
    this.node = node;
    this.context = context;
  }

  /** Adds the only part. It returns null if that is null. */
  private Derivation leadingTo(Derivation part) {
    parts.add(part);
    return part == null ? null : this;
  }

  /** Finds the derivations for one pair of states. */
  static final class Finder {
    private final Tool tool;
    private final Syntax syntax;
    final TLCState from;
    final TLCState to;

    /** Has the call that a derivation must make, unless its target is empty. */
    Request logged = Request.anyStep();

    /** The formulas that may be false in a derivation. */
    List<SemanticNode> excused = List.of();

    /** Has the choices of the one path that a derivation must follow, or is null. */
    List<Walk.Turn> turns;

    /** Whether the search is within that call. */
    private boolean isInTarget;

    Finder(Tool tool, Syntax syntax, TLCState from, TLCState to) {
      this.tool = tool;
      this.syntax = syntax;
      this.from = from;
      this.to = to;
    }

    /** Returns null if the formula is false. */
    Derivation find(SemanticNode node, Context c) {
      try {
        return takeApart(node, c);
      } catch (RuntimeException e) { // x' = 1 has no value if another branch has made x' a string.
        return null;
      }
    }

    private Derivation takeApart(SemanticNode node, Context c) {
      if (Syntax.body(node) != null) {
        return find(Syntax.body(node), syntax.inside(node, c));
      }
      if (!(node instanceof OpApplNode)) {
        return leaf(node, c);
      }
      OpApplNode application = (OpApplNode) node;
      Object passed = syntax.isPassed(application) ? c.lookup(application.getOperator()) : null;
      int opcode = Syntax.opcode(application);
      if (passed instanceof LazyValue) {
        return find(((LazyValue) passed).expr, ((LazyValue) passed).con);
      } else if (passed instanceof OpDefNode) {
        return call(application, (OpDefNode) passed, c);
      } else if (!syntax.isAction(node)) {
        // Walk excuses single conjuncts.
        boolean isSplit = !excused.isEmpty() && (opcode == OPCODE_cl || opcode == OPCODE_land);
        return isSplit ? all(application, c) : leaf(node, c);
      } else if (syntax.definition(application) != null) {
        return call(application, syntax.definition(application), c);
      } else if (opcode == OPCODE_cl || opcode == OPCODE_land) {
        return all(application, c);
      } else if (opcode == OPCODE_dl || opcode == OPCODE_lor) {
        return either(application, c);
      } else if (opcode == OPCODE_ite || opcode == OPCODE_case) {
        return branch(application, c);
      } else if (opcode == OPCODE_be) {
        return exists(application, c);
      } else if (opcode == OPCODE_unchanged) {
        boolean isKept =
            syntax.kept(application.getArgs()[0]).stream()
                .allMatch(x -> tool.eval(x, c, from).equals(tool.eval(x, c, to)));
        return isKept ? new Derivation(Form.LEAF, node, c) : null;
      }
      return leaf(node, c);
    }

    private Derivation leaf(SemanticNode node, Context c) {
      return holds(node, c) || isExcused(node) ? new Derivation(Form.LEAF, node, c) : null;
    }

    boolean isExcused(SemanticNode node) {
      return excused.stream().anyMatch(formula -> formula == node);
    }

    private Derivation call(OpApplNode node, OpDefNode definition, Context c) {
      Derivation d = new Derivation(Form.CALL, node, c);
      d.definition = definition;
      Context inner = tool.getOpContext(definition, node.getArgs(), c, false);
      if (isInTarget || !definition.getName().toString().equals(logged.target)) {
        return d.leadingTo(find(definition.getBody(), inner));
      }
      for (int i = 0; i < logged.args.length; i++) {
        if (!logged.args[i].isUnknown() && !logged.args[i].fits(value(node.getArgs()[i], c))) {
          return null;
        }
      }
      isInTarget = true;
      Derivation body = find(definition.getBody(), inner);
      isInTarget = false;
      return d.leadingTo(body);
    }

    /** Finds a derivation of one branch, unless only another branch leads to the logged call. */
    private Derivation findBranch(OpApplNode choice, SemanticNode branch, Context c) {
      boolean isSought =
          !isInTarget && !logged.target.isEmpty() && syntax.reaches(choice, logged.target);
      return isSought && !syntax.reaches(branch, logged.target) ? null : find(branch, c);
    }

    /** Tests the names that a quantifier has bound against the logged choices. */
    private boolean fitsChoices(OpApplNode quantifier, Context bound) {
      for (FormalParamNode[] names : quantifier.getBdedQuantSymbolLists()) {
        for (FormalParamNode name : names) {
          List<Pattern> choice = isInTarget ? logged.choiceOf(name) : null;
          if (choice != null && !choice.get(0).fits((Value) bound.lookup(name))) {
            return false;
          }
        }
      }
      return true;
    }

    private Derivation all(OpApplNode node, Context c) {
      Derivation d = new Derivation(Form.ALL, node, c);
      for (SemanticNode conjunct : node.getArgs()) {
        if (d.leadingTo(find(conjunct, c)) == null) {
          return null;
        }
      }
      return d;
    }

    private Derivation either(OpApplNode node, Context c) {
      for (SemanticNode disjunct : node.getArgs()) {
        boolean isOnPath = turns == null || turns.stream().anyMatch(turn -> turn.node == disjunct);
        Derivation part = isOnPath ? findBranch(node, disjunct, c) : null;
        if (part != null) {
          return new Derivation(Form.CHOICE, node, c).leadingTo(part);
        }
      }
      return null;
    }

    private Derivation branch(OpApplNode node, Context c) {
      Derivation d = new Derivation(Form.CHOICE, node, c);
      for (SemanticNode[] arm : Syntax.arms(node)) {
        if (arm[0] != null) {
          d.conditions.put(arm[0], holds(arm[0], c));
        }
        if (arm[0] == null || d.conditions.get(arm[0])) {
          return d.leadingTo(findBranch(node, arm[1], c));
        }
      }
      return null;
    }

    private Derivation exists(OpApplNode node, Context c) {
      IContextEnumerator all =
          turns == null ? tool.contexts(node, c, from, to, EvalControl.Clear) : chosen(node, c);
      for (Context bound = all.nextElement(); bound != null; bound = all.nextElement()) {
        Derivation part = fitsChoices(node, bound) ? find(node.getArgs()[0], bound) : null;
        if (part != null) {
          Derivation d = new Derivation(Form.EXISTS, node, c);
          d.bound = bound;
          return d.leadingTo(part);
        }
      }
      return null;
    }

    /** Lists the values that the path has given to the names of a quantifier. */
    private IContextEnumerator chosen(OpApplNode quantifier, Context c) {
      Iterator<Walk.Turn> all =
          turns.stream()
              .filter(turn -> turn.node == quantifier.getArgs()[0] && turn.bound != null)
              .filter(turn -> offers(quantifier, c, turn.bound))
              .iterator();
      return () -> {
        if (!all.hasNext()) {
          return null;
        }
        Context values = all.next().bound; // It may cache values of this step, so it is not kept.
        Context bound = c;
        for (FormalParamNode name : Syntax.boundNames(quantifier)) {
          bound = bound.cons(name, values.lookup(name));
        }
        return bound;
      };
    }

    /** Reports whether the sets of a quantifier have the values that a context gives its names. */
    boolean offers(OpApplNode quantifier, Context c, Context bound) {
      for (int i = 0; i < quantifier.getBdedQuantBounds().length; i++) {
        Value set = value(quantifier.getBdedQuantBounds()[i], c);
        Value[] chosen =
            Arrays.stream(quantifier.getBdedQuantSymbolLists()[i])
                .map(name -> (Value) bound.lookup(name))
                .toArray(Value[]::new);
        if (quantifier.isBdedQuantATuple()[i]) {
          chosen = new Value[] {new TupleValue(chosen)};
        }
        if (!Arrays.stream(chosen).allMatch(set::member)) {
          return false;
        }
      }
      return true;
    }

    boolean holds(SemanticNode node, Context c) {
      return ((BoolValue) value(node, c)).val;
    }

    Value value(SemanticNode node, Context c) {
      return tool.eval(node, c, from, to, EvalControl.Clear, CostModel.DO_NOT_RECORD);
    }

    /** Returns an expression's value as JSON, or null if it has none. */
    String json(SemanticNode node, Context c) {
      try {
        return node instanceof OpArgNode ? null : Exact.json(value(node, c));
      } catch (RuntimeException e) {
        return null;
      }
    }
  }
}
