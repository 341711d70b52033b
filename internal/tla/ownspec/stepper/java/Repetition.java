package tlc2.tool.impl;

import java.util.*;
import tla2sany.semantic.*;
import tlc2.tool.*;

/** Takes a derived step again from another state, with the same branches and the same choices. */
final class Repetition {
  /** For x' \in S, only this many values are followed. */
  private static final int RESULTS_MAX = 100;

  private final Tool tool;
  private final Syntax syntax;
  private final TLCState from;
  private final Walk walk;

  Repetition(Tool tool, Syntax syntax, TLCState from) {
    this.tool = tool;
    this.syntax = syntax;
    this.from = from;
    this.walk = new Walk(tool, syntax, from, Request.anyStep(), path -> {});
  }

  /** Returns the next states. There are none if a formula is false, or has no value. */
  List<TLCState> results(Derivation d) {
    try {
      return follow(d, List.of(TLCState.Empty.createEmpty()));
    } catch (RuntimeException e) {
      return List.of();
    }
  }

  /** partial has the ways in which the earlier formulas have set primed variables. */
  private List<TLCState> follow(Derivation d, List<TLCState> partial) {
    List<TLCState> results = new ArrayList<>();
    for (TLCState next : partial) {
      if (d.form == Derivation.Form.LEAF && syntax.isAction(d.node)) {
        StateVec all = walk.nextStates(d.node, d.context, next.copy());
        for (int i = 0; i < all.size() && results.size() < RESULTS_MAX; i++) {
          results.add(all.elementAt(i));
        }
      } else if (allows(d, new Derivation.Finder(tool, syntax, from, next))) {
        results.add(next);
      }
    }
    for (Derivation part : d.parts) {
      results = follow(part, results);
    }
    return results;
  }

  /** Tests a guard, the conditions of a branch, or that the chosen values are in their sets. */
  private boolean allows(Derivation d, Derivation.Finder here) {
    if (d.form == Derivation.Form.LEAF) {
      return here.holds(d.node, d.context);
    }
    if (d.form != Derivation.Form.EXISTS) {
      return d.conditions.entrySet().stream()
          .allMatch(condition -> here.holds(condition.getKey(), d.context) == condition.getValue());
    }
    return here.offers((OpApplNode) d.node, d.context, d.bound);
  }
}
