import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import pcal.PCalLocation;
import pcal.PcalParams;
import pcal.Region;
import pcal.TLAtoPCalMapping;

/**
 * Runs the PlusCal translator on the module that is the last argument. It then writes the file
 * "origins", which has a number for each line of the translated module: the line of the algorithm
 * from which it comes, or 0. The file "termination" says whether the module has that option.
 */
public final class Translation {
  private Translation() {}

  public static void main(String[] args) throws ReflectiveOperationException {
    Path module = Path.of(args[args.length - 1]);
    Runtime.getRuntime().addShutdownHook(new Thread(() -> writeOrigins(module))); // It calls exit.
    Method translate = Class.forName("pcal.trans").getMethod("main", String[].class);
    translate.setAccessible(true);
    translate.invoke(null, (Object) args);
  }

  private static void writeOrigins(Path module) {
    try {
      List<String> origins = new ArrayList<>();
      for (String text : Files.readAllLines(module)) {
        origins.add(String.valueOf(originOf(origins.size(), text)));
      }
      Files.write(Path.of("origins"), origins);
      Files.writeString(Path.of("termination"), String.valueOf(PcalParams.CheckTermination));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The translator counts lines from 0. */
  private static int originOf(int line, String text) {
    TLAtoPCalMapping mapping = PcalParams.tlaPcalMapping;
    if (mapping == null || line < mapping.tlaStartLine || text.isBlank()) {
      return 0;
    }
    int end = text.stripTrailing().length();
    int within = line - mapping.tlaStartLine;
    Region last = new Region(new PCalLocation(within, end - 1), new PCalLocation(within, end));
    try {
      Region origin = TLAtoPCalMapping.ApplyMapping(mapping, last);
      return origin == null ? 0 : origin.getBegin().getLine() + 1;
    } catch (RuntimeException e) { // The line is outside the translation.
      return 0;
    }
  }
}
