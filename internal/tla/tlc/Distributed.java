import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.rmi.server.RMISocketFactory;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import tla2sany.semantic.ExprNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpArgNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.SubstInNode;
import tla2sany.semantic.SymbolNode;
import tlc2.TLCGlobals;
import tlc2.output.EC;
import tlc2.output.MP;
import tlc2.tool.Action;
import tlc2.tool.TLCState;
import tlc2.tool.WorkerException;
import tlc2.tool.distributed.TLCApp;
import tlc2.tool.distributed.TLCServer;
import tlc2.tool.distributed.TLCWorker;
import tlc2.tool.impl.Tool;

/**
 * Starts TLC's distributed server or worker: "server ARGUMENT..." or "worker HOST".
 *
 * <p>TLC's own main methods listen on every interface and exit with 0 whatever happened. The server
 * also skips assumptions silently, and does not name a violated invariant. This launcher corrects
 * that, refuses what the mode would check wrongly, and leaves the search to TLC.
 */
public final class Distributed {
  /** RMI logs here each exception that a worker throws. The field keeps the logger alive. */
  private static final Logger CALLS = Logger.getLogger("sun.rmi.client.call");

  public static void main(String[] args) throws Exception {
    Thread.setDefaultUncaughtExceptionHandler((thread, e) -> fail(e));
    boolean worker = args[0].equals("worker");
    InetAddress local = InetAddress.getByName(System.getProperty("java.rmi.server.hostname"));
    RMISocketFactory.setSocketFactory(new RMISocketFactory() {
      @Override
      public ServerSocket createServerSocket(int port) throws IOException {
        return new ServerSocket(port, 0, local);
      }

      @Override
      public Socket createSocket(String host, int port) throws IOException {
        if (worker && !host.equals(args[1])) {
          throw new IOException("the server calls itself " + host + ", expected " + args[1]);
        }
        return new Socket(host, port);
      }
    });
    try {
      exit(worker ? work(args[1]) : serve(Arrays.copyOfRange(args, 1, args.length)));
    } catch (Throwable e) {
      fail(e instanceof InvocationTargetException ? e.getCause() : e);
    }
  }

  private static int work(String host) throws Exception {
    TLCWorker.main(new String[] {host});
    if (field(TLCWorker.class, "keepAliveTimer").get(null) == null) {
      return 1; // TLC has said why it did not start.
    }
    ((CountDownLatch) field(TLCWorker.class, "cdl").get(null)).await();
    Thread.sleep(1000); // The server awaits the answer to its last call.
    return 0;
  }

  /** Returns the exit status that tlc2.TLC would have. */
  private static int serve(String[] args) throws Exception {
    TLCGlobals.setNumWorkers(0);
    TLCApp app = TLCApp.create(args);
    String unsupported = unsupported((Tool) app.tool);
    if (unsupported != null) {
      MP.printError(EC.GENERAL, "distributed TLC cannot check " + unsupported
          + "; check this cfg on one machine");
      return EC.ExitStatus.ERROR_CONFIG_PARSE;
    }
    for (ExprNode assumption : app.tool.getAssumptions()) {
      if (!app.tool.isValid(assumption)) {
        throw new IOException("Assumption " + assumption + " is false.");
      }
    }
    Queue<WorkerException> thrown = collectWorkerExceptions();
    TLCServer server = new TLCServer(app);
    Method modelCheck = TLCServer.class.getDeclaredMethod("modelCheck");
    modelCheck.setAccessible(true);
    // TLC's fingerprint set calls System.exit(0) when the search ends, whatever the result.
    Runtime.getRuntime().addShutdownHook(new Thread(() -> {
      try {
        exit(status(server, thrown));
      } catch (ReflectiveOperationException e) {
        fail(e);
      }
    }));
    modelCheck.invoke(server);
    return status(server, thrown);
  }

  /** Returns what the distributed mode would get wrong in a spec, or null. */
  private static String unsupported(Tool tool) {
    if (!tool.livenessIsTrue()) {
      return "liveness properties";
    }
    if (tool.getImpliedActions().length > 0) {
      return "action properties such as [][A]_v or a refinement, because it skips each step "
          + "into a known state";
    }
    Deque<SemanticNode> pending = new ArrayDeque<>();
    for (Action[] actions : List.of(tool.getActions(), tool.getInvariants())) {
      Arrays.stream(actions).forEach(action -> pending.add(action.pred));
    }
    pending.addAll(Arrays.asList(tool.getModelConstraints()));
    if (tool.getViewSpec() != null) {
      pending.add(tool.getViewSpec());
    }
    String operator = pathOperator(pending, tool);
    return operator == null ? null
        : "a formula with " + operator + ", because workers share neither levels nor registers";
  }

  /** Returns an operator that the expressions use and that depends on more than the state. */
  private static String pathOperator(Deque<SemanticNode> pending, Tool tool) {
    Set<SemanticNode> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    while (!pending.isEmpty()) {
      SemanticNode node = pending.pop();
      if (!seen.add(node)) {
        continue;
      }
      SymbolNode operator = node instanceof OpApplNode ? ((OpApplNode) node).getOperator()
          : node instanceof OpArgNode ? ((OpArgNode) node).getOp() : null;
      if (operator != null) {
        String name = operator.getName().toString().replaceFirst(".*!", "");
        if (name.equals("TLCGet") || name.equals("TLCSet")) {
          return name;
        }
        pending.add(operator);
        Object replacement = operator.getToolObject(tool.getId()); // By <- in the cfg.
        if (replacement instanceof SemanticNode) {
          pending.add((SemanticNode) replacement);
        }
      }
      if (node instanceof SubstInNode) {
        Arrays.stream(((SubstInNode) node).getSubsts()).forEach(s -> pending.add(s.getExpr()));
      }
      if (node.getChildren() != null) {
        Arrays.stream(node.getChildren()).filter(child -> child != null).forEach(pending::add);
      }
    }
    return null;
  }

  private static int status(TLCServer server, Queue<WorkerException> thrown)
      throws ReflectiveOperationException {
    Object errorState = field(TLCServer.class, "errState").get(server);
    for (WorkerException e : thrown) {
      if (e.state1 == errorState) { // TLC printed the trace of this one.
        return explain(String.valueOf(e.getMessage()));
      }
    }
    return errorState == null ? 0 : 1;
  }

  private static int explain(String cause) {
    String name = cause.replaceFirst("^Error: \\S+ (.*) is violated\\.$", "$1");
    if (cause.startsWith("Error: Invariant ")) {
      MP.printError(EC.TLC_INVARIANT_VIOLATED_BEHAVIOR, name);
      return 12;
    } else if (cause.equals("Error: deadlock reached.")) {
      MP.printError(EC.TLC_DEADLOCK_REACHED);
      return 11;
    }
    MP.printError(EC.GENERAL, cause);
    return 1;
  }

  private static Queue<WorkerException> collectWorkerExceptions() throws NoSuchFieldException {
    Field level = field(TLCState.class, "level");
    Queue<WorkerException> thrown = new ConcurrentLinkedQueue<>();
    CALLS.setLevel(Level.FINE);
    CALLS.setUseParentHandlers(false);
    CALLS.addHandler(new Handler() {
      @Override
      public void publish(LogRecord entry) {
        if (entry.getThrown() instanceof WorkerException) {
          WorkerException e = (WorkerException) entry.getThrown();
          thrown.add(e);
          // Workers leave every state at level 1. TLC would take this one for an initial state
          // and print no path to it.
          try {
            if (e.state1 != null) {
              level.setShort(e.state1, (short) 2);
            }
          } catch (IllegalAccessException denied) {
            fail(denied);
          }
        }
      }

      @Override
      public void flush() {}

      @Override
      public void close() {}
    });
    return thrown;
  }

  private static Field field(Class<?> owner, String name) throws NoSuchFieldException {
    Field field = owner.getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }

  private static void fail(Throwable e) {
    MP.printError(EC.GENERAL, e.getMessage() == null ? e.toString() : e.getMessage());
    exit(1);
  }

  private static void exit(int status) {
    MP.flush();
    System.out.flush();
    Runtime.getRuntime().halt(status);
  }
}
