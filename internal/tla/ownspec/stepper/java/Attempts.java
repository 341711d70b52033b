package tlc2.tool.impl;

import static tlc2.tool.ToolGlobals.*;

import java.util.*;
import java.util.function.BinaryOperator;
import tla2sany.semantic.*;
import tlc2.tool.*;
import tlc2.util.Context;
import tlc2.value.impl.LazyValue;

/**
 * Says why a step is none of the actions of a next-state relation, such as that of a refined
 * specification. For Next == \E n \in Node : Add(n) \/ Reset(n), it finds two conjuncts.
 *
 * <p>Each is the first false conjunct of the action's nearest attempt. An attempt that has the
 * step's effect, and only a false guard, is nearest. Otherwise that is the one that came furthest.
 */
final class Attempts {
  /** One way through the relation, as far as it has come. */
  private static final class Attempt {
    /** The definition that names the action, or else a branch of the relation. */
    SemanticNode action;

    String name = "";

    /** The way from that definition on. */
    Way way = new Way();

    /** The number of conjuncts that held. */
    int progress;

    /** Whether a conjunct about the next state is false. */
    boolean hasOtherEffect;

    /** Whether no action has been chosen from among several yet. */
    boolean isTop = true;

    /** Whether the next call names the action. The call of a helper does not. */
    boolean isChoosing = true;

    /** Whether the way has passed a choice. */
    boolean hasChosen;

    /** Whether a conjunct beside the way changes the state too, so that each call is a helper. */
    boolean isSettled;

    /** The false formula at which it has ended. */
    Action end;

    Attempt copy() {
      Attempt a = new Attempt();
      a.action = action;
      a.name = name;
      a.way = way.copy();
      a.progress = progress;
      a.hasOtherEffect = hasOtherEffect;
      a.isTop = isTop;
      a.isChoosing = isChoosing;
      a.hasChosen = hasChosen;
      a.isSettled = isSettled;
      return a;
    }
  }

  private static final Comparator<Attempt> NEARNESS =
      Comparator.<Attempt, Boolean>comparing(a -> !a.hasOtherEffect).thenComparing(a -> a.progress);

  private final Tool tool;
  private final Syntax syntax;
  private final Derivation.Finder step;

  /** The best attempt at each action, by the number of its node. */
  private final Map<Integer, Attempt> best = new LinkedHashMap<>();

  /** A Mapped of exact.go for each variable of the INSTANCE to which the relation belongs. */
  private final Map<String, String> mapped = new TreeMap<>();

  /** The relation must be false for the step. */
  Attempts(Tool tool, Syntax syntax, Derivation.Finder step, SemanticNode relation, Context c) {
    this.tool = tool;
    this.syntax = syntax;
    this.step = step;
    Attempt first = new Attempt();
    first.action = relation;
    map(relation, c);
    follow(relation, c, first);
  }

  String mapped() {
    return Json.array(mapped.values());
  }

  /** Returns an Attempt of exact.go for each action, nearest first, or none without a choice. */
  String json() {
    List<String> all = new ArrayList<>();
    if (best.values().stream().anyMatch(a -> a.hasChosen && !(a.isTop && mapped.isEmpty()))) {
      List<Attempt> attempts = new ArrayList<>(best.values());
      attempts.sort(NEARNESS.reversed());
      for (Attempt a : attempts) {
        String falsehood = new Refutation(tool, syntax, List.of(step), a.way).json(a.end);
        if (falsehood != null) { // A random value may differ the second time.
          all.add(Json.object("action", Json.string(a.name), "falsehood", falsehood));
        }
      }
    }
    return Json.array(all);
  }

  /** Notes the variables of a formula's module, if an INSTANCE has given them a meaning. */
  private void map(SemanticNode node, Context c) {
    ModuleNode module =
        tool.getSpecProcessor()
            .getModuleTbl()
            .getModuleNode(util.UniqueString.uniqueStringOf(node.getLocation().source()));
    Derivation.Finder after = new Derivation.Finder(tool, syntax, step.to, TLCState.Empty);
    for (OpDeclNode variable : module == null ? new OpDeclNode[0] : module.getVariableDecls()) {
      if (c.lookup(variable) instanceof LazyValue) {
        LazyValue meaning = (LazyValue) c.lookup(variable);
        String name = Json.string(variable.getName().toString());
        mapped.put(
            name,
            Json.object(
                "name", name,
                "before", step.json(meaning.expr, meaning.con),
                "after", after.json(meaning.expr, meaning.con)));
      }
    }
  }

  /** Follows a false formula. The attempt is its own to change. */
  private void follow(SemanticNode node, Context c, Attempt a) {
    if (Syntax.body(node) != null) {
      Context inner = syntax.inside(node, c);
      if (node instanceof SubstInNode && mapped.isEmpty()) {
        map(Syntax.body(node), inner);
      }
      follow(Syntax.body(node), inner, a);
      return;
    }
    int opcode = node instanceof OpApplNode ? Syntax.opcode((OpApplNode) node) : -1;
    OpApplNode application = opcode < 0 ? null : (OpApplNode) node;
    if (opcode == OPCODE_cl || opcode == OPCODE_land) {
      conjoin(application.getArgs(), c, a);
    } else if (opcode < 0 || !syntax.isAction(node)) {
      end(node, c, a);
    } else if (syntax.definition(application) != null) {
      call(application, syntax.definition(application), c, a);
    } else if (opcode == OPCODE_dl || opcode == OPCODE_lor) {
      choose(application.getArgs(), c, a);
    } else if (opcode == OPCODE_be) {
      exists(application, c, a);
    } else if (opcode == OPCODE_ite || opcode == OPCODE_case) {
      Syntax.arms(application).stream()
          .filter(arm -> arm[0] == null || step.holds(arm[0], c))
          .findFirst()
          .ifPresent(arm -> follow(arm[1], c, a));
    } else {
      end(node, c, a);
    }
  }

  private void conjoin(SemanticNode[] conjuncts, Context c, Attempt a) {
    a.isSettled |= a.hasChosen && Arrays.stream(conjuncts).filter(syntax::isAction).count() > 1;
    for (int i = 0; i < conjuncts.length; i++) {
      if (step.find(conjuncts[i], c) == null) {
        a.hasOtherEffect |=
            Arrays.stream(conjuncts, i + 1, conjuncts.length)
                .anyMatch(later -> syntax.isAction(later) && step.find(later, c) == null);
        follow(conjuncts[i], c, a);
        return;
      }
      a.progress += size(conjuncts[i]);
    }
  }

  /** Counts the conjuncts of a formula. SANY reads A /\ B /\ C as two conjunctions. */
  private static int size(SemanticNode node) {
    int opcode = node instanceof OpApplNode ? Syntax.opcode((OpApplNode) node) : -1;
    return opcode == OPCODE_cl || opcode == OPCODE_land
        ? Arrays.stream(((OpApplNode) node).getArgs()).mapToInt(Attempts::size).sum()
        : 1;
  }

  private void call(OpApplNode node, OpDefNode callee, Context c, Attempt a) {
    boolean names = a.isChoosing && !a.isSettled;
    if (names) {
      a.way = new Way();
    }
    a.way.enter(node, callee, operand -> step.json(operand, c));
    if (names) {
      a.action = callee;
      a.name = Syntax.name(node);
      a.way.within.clear();
      a.isTop &= !a.hasChosen;
      a.isChoosing = a.isTop;
    }
    follow(callee.getBody(), tool.getOpContext(callee, node.getArgs(), c, false), a);
  }

  private void choose(SemanticNode[] disjuncts, Context c, Attempt a) {
    for (SemanticNode disjunct : disjuncts) {
      Attempt branch = a.copy();
      branch.hasChosen = true;
      branch.isChoosing |= disjuncts.length > 1;
      branch.isSettled &= !a.isTop;
      branch.action = a.isTop ? disjunct : a.action;
      follow(disjunct, c, branch);
    }
  }

  private void exists(OpApplNode node, Context c, Attempt a) {
    IContextEnumerator all = tool.contexts(node, c, step.from, step.to, EvalControl.Clear);
    Context bound = all.nextElement();
    if (bound == null) {
      end(node, c, a);
    }
    for (; bound != null; bound = all.nextElement()) {
      Attempt branch = a.copy();
      branch.hasChosen = true;
      branch.way.bind(node, bound);
      follow(node.getArgs()[0], bound, branch);
    }
  }

  private void end(SemanticNode node, Context c, Attempt a) {
    a.end = new Action(node, c);
    a.hasOtherEffect |= syntax.isAction(node);
    best.merge(a.action.getUid(), a, BinaryOperator.maxBy(NEARNESS));
  }
}
