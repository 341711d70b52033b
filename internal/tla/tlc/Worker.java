import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Runs TLC many times in one JVM; see pool.go.
 *
 * <p>Each input line is a folder and TLC's arguments, separated by tabs. TLC's output follows,
 * then a line with the exit status and the CPU time of the run in nanoseconds.
 */
public class Worker {
  private static final String MARKER = "@!@!@WORKER ";

  public static void main(String[] unused) {
    try {
      BufferedReader input =
          new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
      System.out.println(MARKER + "0 0");
      for (String line = input.readLine(); line != null; line = input.readLine()) {
        long before = cpuNanos();
        int status = run(line.split("\t"));
        System.out.println(MARKER + status + " " + (cpuNanos() - before));
        reset();
      }
    } catch (Throwable e) {
      e.printStackTrace();
    }
    System.exit(1); // TLC leaves threads that would keep the JVM alive.
  }

  private static int run(String[] words) {
    tlc2.TLC tlc = new tlc2.TLC();
    if (!tlc.handleParameters(Arrays.copyOfRange(words, 1, words.length))) {
      return 1;
    }
    tlc.setResolver(new util.SimpleFilenameToStream(words[0]));
    return tlc2.output.EC.ExitStatus.errorConstantToExitStatus(tlc.process());
  }

  /** Clears the static fields through which one run would affect the next. */
  private static void reset() throws ReflectiveOperationException {
    // An interned name remembers its slot in the last run's table of definitions or variables.
    Field table = field(util.InternTable.class, "table");
    for (Object name : (Object[]) table.get(util.UniqueString.internTbl)) {
      if (name != null) {
        ((util.UniqueString) name).setLoc(-1);
      }
    }
    util.UniqueString.setVariableCount(0);
    field(tlc2.tool.liveness.LiveWorker.class, "errFoundByThread").setInt(null, -1);
    // Closing a file puts its buffer on a free list, and the finalizer of a fingerprint set closes
    // its files a second time. Two files of a later run would then share a buffer, and the trace
    // would be lost. So only the second close may leave a buffer there.
    Class<?> file = tlc2.util.BufferedRandomAccessFile.class;
    synchronized (field(file, "mu").get(null)) {
      field(file, "numAvailBuffs").setInt(null, 0);
    }
  }

  private static Field field(Class<?> owner, String name) throws NoSuchFieldException {
    Field field = owner.getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }

  private static long cpuNanos() {
    return ProcessHandle.current().info().totalCpuDuration().map(d -> d.toNanos()).orElse(0L);
  }
}
