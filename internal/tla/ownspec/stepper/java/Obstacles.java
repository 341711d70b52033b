package tlc2.tool.impl;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Supplier;

/** Keeps the reasons why the attempts at a step failed, but only of those that came furthest. */
final class Obstacles {
  // The stages of an attempt, in order. Stage in step.go has the same numbers.
  static final int CALL = 1;
  static final int GUARD = 2;
  static final int FIELD = 3;
  static final int INVARIANT = 4;

  /** More reasons than this would not be read. */
  private static final int KEPT_MAX = 8;

  /** If this is false, only broken invariants are kept. They cost nothing to describe. */
  private final boolean isWanted;

  private final Set<String> kept = new LinkedHashSet<>();
  private int stage;

  /** How far the kept attempts came within their stage. */
  private int progress;

  Obstacles(boolean isWanted) {
    this.isWanted = isWanted;
  }

  /** Notes a failed attempt. details gives a JSON object, and is called only if it is kept. */
  void add(int stage, int progress, Supplier<String> details) {
    int order = stage != this.stage ? stage - this.stage : progress - this.progress;
    if (!isWanted && stage != INVARIANT || order < 0) {
      return;
    }
    if (order > 0) {
      kept.clear();
      this.stage = stage;
      this.progress = progress;
    }
    if (kept.size() < KEPT_MAX) {
      kept.add(details.get());
    }
  }

  String json() {
    return Json.object("stage", stage, "progress", progress, "causes", Json.array(kept));
  }
}
