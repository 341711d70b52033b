package viewstamp;

import java.io.PrintStream;
import java.lang.reflect.Method;
import util.ToolIO;

/** Does each kind of job once, so that Java lists the classes for the archive; see kit.go. */
public class Lesson {
  public static void main(String[] unused) throws Exception {
    PrintStream out = System.out;
    Method translate = Class.forName("pcal.trans").getMethod("runMe", String[].class);
    translate.setAccessible(true);
    ToolIO.setMode(ToolIO.TOOL); // Otherwise the translator ends the JVM.
    translate.invoke(null, (Object) new String[] {"-nocfg", "-label", "Steps.tla"});
    ToolIO.setMode(ToolIO.SYSTEM);
    answer("export,.,Steps.tla", out);
    answer("search,.,,60,-tool,-coverage,1,-workers,2,-metadir,a,Lesson", out);
    tlc2.TLC.main(new String[] {"-tool", "-metadir", "b", "Lesson"});
  }

  private static void answer(String words, PrintStream out) throws Exception {
    Worker.answer(words.split(","), out);
  }
}
