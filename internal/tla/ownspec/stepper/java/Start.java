package tlc2.tool.impl;

import static tlc2.tool.ToolGlobals.*;

import java.util.*;
import java.util.function.Consumer;
import tla2sany.semantic.*;
import tlc2.tool.*;
import tlc2.tool.coverage.CostModel;
import tlc2.util.Context;
import tlc2.value.impl.*;

/** Finds the first state of a log where TLC cannot list it. */
final class Start {
  /** So many random walks of so many steps supply the examples for a state in mid-run. */
  private static final int WALKS = 20;

  private static final int WALK_STEPS = 50;

  /** The walks stop once they have seen this many states. */
  private static final int EXAMPLES_MAX = 20_000;

  /** The walks begin in at most this many initial states. */
  private static final int STARTS_MAX = 100;

  private final Tool tool;
  private final Syntax syntax;
  private final Request request;

  Start(Tool tool, Syntax syntax, Request request) {
    this.tool = tool;
    this.syntax = syntax;
    this.request = request;
  }

  /**
   * Lists the initial states, and takes the members of infinite sets from the line. For
   * balance \in Nat and a line with the balance 70, that is one state. TLC evaluates all other
   * conjuncts, so each state satisfies the whole initial predicate.
   */
  void initial(Consumer<TLCState> found) {
    Consumer<TLCState> all = found;
    for (int i = tool.getInitStateSpec().size() - 1; i >= 0; i--) {
      Action conjunct = (Action) tool.getInitStateSpec().elementAt(i);
      Consumer<TLCState> rest = all;
      all = state -> walk(conjunct.pred, conjunct.con, state, rest);
    }
    all.accept(TLCState.Empty.createEmpty());
  }

  /** Calls then for each way in which a formula can hold, given the values so far. */
  private void walk(SemanticNode node, Context c, TLCState state, Consumer<TLCState> then) {
    OpApplNode call = node instanceof OpApplNode ? (OpApplNode) node : null;
    int opcode = call == null ? -1 : Syntax.opcode(call);
    if (Syntax.body(node) != null) {
      walk(Syntax.body(node), syntax.inside(node, c), state, then);
    } else if (call != null && syntax.definition(call) != null) {
      OpDefNode callee = syntax.definition(call);
      walk(callee.getBody(), tool.getOpContext(callee, call.getArgs(), c, true), state, then);
    } else if (opcode == OPCODE_cl || opcode == OPCODE_land) {
      conjoin(call.getArgs(), 0, c, state, then);
    } else if (opcode == OPCODE_dl || opcode == OPCODE_lor) {
      Arrays.stream(call.getArgs()).forEach(operand -> walk(operand, c, state, then));
    } else if (opcode == OPCODE_be && !call.isBdedQuantATuple()[0]) {
      exists(call, c, state, then);
    } else if (opcode != OPCODE_in || !assign(call, c, state, then)) {
      IStateFunctor each =
          result -> {
            then.accept(result.copy());
            return null;
          };
      tool.getInitStates(
          node, ActionItemList.Empty, c, state.copy(), each, CostModel.DO_NOT_RECORD);
    }
  }

  private void conjoin(
      SemanticNode[] all, int i, Context c, TLCState state, Consumer<TLCState> then) {
    if (i == all.length) {
      then.accept(state);
    } else {
      walk(all[i], c, state, longer -> conjoin(all, i + 1, c, longer, then));
    }
  }

  private void exists(OpApplNode node, Context c, TLCState state, Consumer<TLCState> then) {
    List<Object> names = new ArrayList<>();
    List<ValueEnumeration> values = new ArrayList<>();
    ExprNode[] sets = node.getBdedQuantBounds();
    for (int i = 0; i < sets.length; i++) {
      Value set = (Value) tool.eval(sets[i], c, state);
      if (Unbounded.isInfinite(set)) {
        set = members(set, null, sets[i]);
      }
      FormalParamNode[] group = node.getBdedQuantSymbolLists()[i];
      for (Object name : node.isBdedQuantATuple()[i] ? new Object[] {group} : group) {
        names.add(name);
        values.add(((Enumerable) set).elements());
      }
    }
    IContextEnumerator all =
        new ContextEnumerator(names.toArray(), values.toArray(new ValueEnumeration[0]), c);
    for (Context bound = all.nextElement(); bound != null; bound = all.nextElement()) {
      walk(node.getArgs()[0], bound, state, then);
    }
  }

  /** Handles x \in S, if x has no value yet and S is infinite. It reports whether that was so. */
  private boolean assign(OpApplNode node, Context c, TLCState state, Consumer<TLCState> then) {
    SymbolNode variable = Syntax.variable(node.getArgs()[0], c);
    if (variable == null || state.lookup(variable.getName()) != null) {
      return false;
    }
    Value set = (Value) tool.eval(node.getArgs()[1], c, state);
    if (!Unbounded.isInfinite(set)) {
      return false;
    }
    for (Value v : members(set, request.valueOf(variable), node.getArgs()[1]).elems.toArray()) {
      then.accept(state.copy().bind(variable.getName(), v));
    }
    return true;
  }

  private SetEnumValue members(Value set, List<Pattern> given, SemanticNode place) {
    if (request.fields.length == 0 && !request.labels) {
      throw new IllegalArgumentException(
          "the initial predicate chooses from an infinite set at "
              + place.getLocation()
              + "; begin the log with {\"action\":\"Init\",\"state\":{...}}");
    }
    return Unbounded.members(set, given, request, place);
  }

  /**
   * Returns the state that a line gives in full. Nothing shows that the specification can reach it,
   * so the report names it as an assumption. Other states show which type each value has.
   */
  TLCState resumed() {
    List<TLCState> examples = examples();
    TLCState state = TLCState.Empty.createEmpty();
    for (OpDeclNode variable : state.getVars()) {
      Set<Value> seen = Collections.newSetFromMap(new IdentityHashMap<>());
      List<Value> values = new ArrayList<>();
      for (TLCState example : examples) {
        Value v = (Value) example.lookup(variable.getName());
        if (seen.add(v)) {
          values.add(v);
        }
      }
      String name = variable.getName().toString();
      Value v = Readings.like(request.valueOf(variable).get(0), values, name);
      v.deepNormalize();
      state.bind(variable.getName(), v);
    }
    return state;
  }

  /** Returns some reachable states. It stops wherever TLC fails, since any examples help. */
  private List<TLCState> examples() {
    List<TLCState> all = new ArrayList<>();
    try {
      initial(
          state -> {
            all.add(state);
            if (all.size() == STARTS_MAX) {
              throw new IllegalStateException("enough initial states");
            }
          });
    } catch (RuntimeException e) {
      // The states so far will do.
    }
    int starts = all.size();
    Random random = new Random(0);
    for (int walk = 0; starts > 0 && walk < WALKS; walk++) {
      TLCState state = all.get(random.nextInt(starts));
      for (int step = 0; state != null && step < WALK_STEPS && all.size() < EXAMPLES_MAX; step++) {
        List<TLCState> next = successors(state);
        all.addAll(next);
        state = next.isEmpty() ? null : next.get(random.nextInt(next.size()));
      }
    }
    all.removeIf(state -> !state.allAssigned());
    return all;
  }

  private List<TLCState> successors(TLCState state) {
    List<TLCState> all = new ArrayList<>();
    try {
      new Walk(tool, syntax, state, Request.anyStep(), path -> all.add(path.next)).run();
    } catch (RuntimeException e) {
      // The steps so far will do.
    }
    return all;
  }
}
