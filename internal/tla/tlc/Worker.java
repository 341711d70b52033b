import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import util.UniqueString;

/**
 * Runs TLC many times in one JVM; see pool.go.
 *
 * <p>Each input line is a folder and TLC's arguments, separated by tabs. TLC's output follows,
 * then a line with the exit status and the CPU time of the run in nanoseconds.
 */
public class Worker {
  private static final String MARKER = "@!@!@WORKER ";
  private static final Strings STRINGS = new Strings();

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
    STRINGS.forget();
    UniqueString.setVariableCount(0);
    field(tlc2.tool.liveness.LiveWorker.class, "errFoundByThread").setInt(null, -1);
    // Closing a file puts its buffer on a free list, and the finalizer of a fingerprint set closes
    // its files a second time. Two files of a later run would then share a buffer, and the trace
    // would be lost. So only the second close may leave a buffer there.
    Class<?> file = tlc2.util.BufferedRandomAccessFile.class;
    synchronized (field(file, "mu").get(null)) {
      field(file, "numAvailBuffs").setInt(null, 0);
    }
  }

  /**
   * Numbers the strings of each run by their first use in that run, as a fresh JVM does. TLC orders
   * strings and model values by those numbers, and CHOOSE follows that order.
   *
   * <p>TLC's static fields still point to the strings of earlier runs, such as the names of the
   * built-in operators. So a run gets the old object for an old string, with a new number.
   */
  private static final class Strings implements tlc2.tool.distributed.InternRMI {
    /** The size of TLC's table from the number of a string to the opcode of that operator. */
    private static final int TABLE_SIZE = 1 << 16;

    /** From this number on, the old strings wait for their first use. */
    private static final int UNUSED = 1 << 30;

    private final Map<String, UniqueString> known = new HashMap<>();
    private final Map<String, Integer> opcodes = new HashMap<>();
    private int[] table;
    private int last;

    /** Prepares the next run. The unused operators wait at the end of the table. */
    void forget() throws ReflectiveOperationException {
      // A run that has failed early may not have loaded the opcodes yet.
      Class.forName("tlc2.tool.BuiltInOPs");
      for (UniqueString name : UniqueString.internTbl.toMap().values()) {
        known.put(name.toString(), name);
        if (tlc2.tool.BuiltInOPs.getOpCode(name) != 0) {
          opcodes.put(name.toString(), tlc2.tool.BuiltInOPs.getOpCode(name));
        }
      }
      table = new int[TABLE_SIZE];
      field(tlc2.tool.BuiltInOPs.class, "OpCodeTable").set(null, table);
      int operator = TABLE_SIZE - opcodes.size();
      int other = UNUSED;
      for (UniqueString name : known.values()) {
        renumber(name, opcodes.containsKey(name.toString()) ? operator++ : other++);
      }
      last = 0;
      UniqueString.initialize();
      UniqueString.internTbl.setSource(this);
    }

    @Override
    public UniqueString intern(String text) {
      if (++last == TABLE_SIZE - opcodes.size()) {
        last = TABLE_SIZE;
      }
      try {
        UniqueString name = known.get(text);
        if (name != null) {
          renumber(name, last);
          return name;
        }
        Constructor<UniqueString> create =
            UniqueString.class.getDeclaredConstructor(String.class, int.class);
        create.setAccessible(true);
        return create.newInstance(text, last);
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException(e);
      }
    }

    private void renumber(UniqueString name, int number) throws ReflectiveOperationException {
      field(UniqueString.class, "tok").setInt(name, number);
      name.setLoc(-1); // It was a slot in the last run's table of definitions or variables.
      Integer opcode = opcodes.get(name.toString());
      if (opcode != null) {
        table[number] = opcode;
      }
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
