package tlc2.tool.impl;

import java.util.Arrays;
import java.util.Iterator;

/** One line of input, as step.go writes it. */
final class Request {
  /** One of init, step, stay, show, symmetry, window and class. */
  final String verb;

  /** The number of the state that the request is about. */
  final int from;

  /** Whether to say why attempts failed. */
  final boolean explains;

  /** Whether to go on after a false guard of the target. */
  final boolean waives;

  /** Whether to return the arguments of each step. */
  final boolean labels;

  /** Whether a step may break an invariant. */
  final boolean ignoresInvariants;

  /** The action that the step must call. It is empty for any step of Next. */
  final String target;

  /** The logged arguments of the target: all of them, or none. */
  final Pattern[] args;

  /** The names that the target binds with \E, in turn with their logged values. */
  final Pattern[] choices;

  /** The names of variables or state functions, in turn with their logged values. */
  final Pattern[] fields;

  final Obstacles obstacles;

  Request(String line) {
    Iterator<String> words = Arrays.asList(line.split(" ")).iterator();
    verb = words.next();
    from = Integer.parseInt(words.next());
    explains = Boolean.parseBoolean(words.next());
    waives = Boolean.parseBoolean(words.next());
    labels = Boolean.parseBoolean(words.next());
    ignoresInvariants = Boolean.parseBoolean(words.next());
    target = new Pattern(words).text;
    args = new Pattern(words).parts;
    choices = new Pattern(words).parts;
    fields = new Pattern(words).parts;
    obstacles = new Obstacles(explains);
  }
}
