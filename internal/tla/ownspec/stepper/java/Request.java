package tlc2.tool.impl;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.SymbolNode;
import tlc2.value.impl.Value;

/** One line of input, as step.go writes it. */
final class Request {
  /** What is asked, such as init or step. Stepper.answer has the list. */
  final String verb;

  /** The number of the state that the request is about. */
  final int from;

  /** Whether to say why attempts failed. */
  final boolean explains;

  /** Whether those reasons have their values in TLA+, and not as a log would have them. */
  final boolean inTla;

  /** Whether to go on after a false guard of the target. */
  final boolean waives;

  /** Whether to go on after a false guard beside the call of the target too. */
  final boolean waivesOuter;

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

  /** For a request of exact.go, the state after that of the fields. It may be empty. */
  final Pattern[] next;

  final Obstacles obstacles;

  /** An infinite set of which the answer has tried only some members, or null. */
  SemanticNode guessed;

  Request(String line) {
    Iterator<String> words = Arrays.asList(line.split(" ")).iterator();
    verb = words.next();
    from = Integer.parseInt(words.next());
    String reasons = words.next();
    inTla = reasons.equals("tla");
    explains = inTla || Boolean.parseBoolean(reasons);
    String waived = words.next();
    waivesOuter = waived.equals("outer");
    waives = waivesOuter || Boolean.parseBoolean(waived);
    labels = Boolean.parseBoolean(words.next());
    ignoresInvariants = Boolean.parseBoolean(words.next());
    target = new Pattern(words).text;
    args = new Pattern(words).parts;
    choices = new Pattern(words).parts;
    fields = new Pattern(words).parts;
    next = words.hasNext() ? new Pattern(words).parts : new Pattern[0];
    obstacles = new Obstacles(explains);
  }

  /** Returns a request for all steps, with nothing logged. */
  static Request anyStep() {
    return new Request("step 0 false false false true s a0 m0 m0");
  }

  /** Writes a value for a reason. */
  String json(Value v) {
    return inTla ? Exact.json(v) : Json.value(v);
  }

  String json(Value[] values) {
    List<String> all = new ArrayList<>();
    Arrays.stream(values).forEach(v -> all.add(json(v)));
    return Json.array(all);
  }

  /** Returns the logged value of a variable as a list of one, or null. */
  List<Pattern> valueOf(SymbolNode variable) {
    return find(fields, variable);
  }

  /** Returns the value that "with" gives to a name as a list of one, or null. */
  List<Pattern> choiceOf(SymbolNode name) {
    return find(choices, name);
  }

  private static List<Pattern> find(Pattern[] pairs, SymbolNode name) {
    for (int i = 0; i < pairs.length; i += 2) {
      if (pairs[i].text.equals(name.getName().toString())) {
        return List.of(pairs[i + 1]);
      }
    }
    return null;
  }
}
