package tlc2.tool.impl;

import tla2sany.semantic.SemanticNode;

/** A target that is the place of a formula, and not the name of an action. See survey.go. */
final class Branch {
  private Branch() {}

  /** No name has a space. */
  static boolean isPlace(String target) {
    return target.startsWith("line ");
  }

  static boolean isAt(SemanticNode node, String target) {
    return isPlace(target) && node.getLocation().toString().equals(target);
  }
}
