import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.ToNumberPolicy;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Serves a client to faultline over the standard streams. There is no need to edit this file. */
public final class Faultline {
  /** The address of a node. */
  public record Endpoint(String host, int port) {}

  /** A node of the system under test. */
  public record Node(
      String name,
      String service,
      String tier,
      String host,
      int port,
      Map<String, String> env,
      List<String> argv,
      List<Endpoint> seeds,
      Map<String, Object> options) {}

  /** Says that an operation certainly had no effect. Other exceptions leave the outcome unknown. */
  public static final class Failed extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** Takes a short code, such as {@code not-leader}. */
    public Failed(String code) {
      super(code);
    }
  }

  /** Adds the results of a transaction's first steps to the exception that has ended it. */
  public static final class Partial extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient Object results;

    /** The outcome is that of {@code cause}, which may be a {@link Failed}. */
    public Partial(Throwable cause, Object results) {
      super(cause);
      this.results = results;
    }
  }

  private record Request(
      long call, Long cancel, String f, List<JsonElement> args, long connection, boolean keep) {}

  private record Answer(long answer, Object value, String error, String failed, Object partial) {}

  private final Gson gson =
      new GsonBuilder().setObjectToNumberStrategy(ToNumberPolicy.LONG_OR_DOUBLE).create();
  private final PrintStream output = System.out;
  private final Map<String, Executable> functions = new HashMap<>();
  private final Map<String, Object> settings = new HashMap<>();
  private final Map<Long, Object> connections = new ConcurrentHashMap<>();
  private final Map<Long, Thread> threads = new ConcurrentHashMap<>();

  /** Begins without functions, for a client that has only groups. */
  public Faultline() {}

  /**
   * Exports the public methods of a class. An instance is a connection, which the constructor that
   * takes a {@link Node} opens. Static methods are the hooks that need none, such as {@code ready}.
   */
  public Faultline(Class<?> client) {
    export("", client);
  }

  /** Exports another class as a group, such as {@code append} or {@code members}. */
  public Faultline group(String name, Class<?> group) {
    export(name + ".", group);
    return this;
  }

  /** Exports a setting. */
  public Faultline set(String name, Object value) {
    settings.put(name, value);
    return this;
  }

  /** Answers calls until faultline is done. A call that times out is interrupted. */
  public void serve() throws IOException {
    System.setOut(System.err);
    ExecutorService pool = Executors.newCachedThreadPool();
    var input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      Request request = gson.fromJson(line, Request.class);
      if (request.cancel() == null) {
        pool.execute(() -> answer(request));
      } else {
        threads.computeIfPresent(request.cancel(), (call, thread) -> interrupt(thread));
      }
    }
    // A normal exit would wait for the driver's threads.
    Runtime.getRuntime().halt(0);
  }

  private void export(String prefix, Class<?> type) {
    for (Constructor<?> constructor : type.getConstructors()) {
      if (List.of(constructor.getParameterTypes()).equals(List.of(Node.class))) {
        functions.put(prefix + "connect", constructor);
      }
    }
    for (Method method : type.getMethods()) {
      boolean isExport = method.getDeclaringClass() != Object.class && !method.isBridge();
      if (isExport && !method.getName().equals("main")) {
        functions.put(prefix + method.getName(), method);
      }
    }
  }

  private static Thread interrupt(Thread thread) {
    thread.interrupt();
    return null;
  }

  private void answer(Request request) {
    String line;
    threads.put(request.call(), Thread.currentThread());
    try {
      line = gson.toJson(new Answer(request.call(), perform(request), null, null, null));
    } catch (Throwable thrown) {
      line = gson.toJson(answerAfter(request, unwrap(thrown), null));
    }
    threads.remove(request.call());
    output.writeBytes(("\n" + line + "\n").getBytes(UTF_8));
    output.flush();
  }

  private Answer answerAfter(Request request, Throwable error, JsonElement results) {
    if (error instanceof Partial partial) {
      return answerAfter(request, unwrap(partial.getCause()), jsonOf(partial.results));
    }
    String code = error instanceof Failed ? error.getMessage() : null;
    String message = code == null ? error.toString() : null;
    return new Answer(request.call(), null, message, code, results);
  }

  private Object perform(Request request) throws Exception {
    if (request.f().equals("hello")) {
      return describe();
    }
    Object connection = connections.get(request.connection());
    if (request.f().equals("close")) {
      close(request, connection);
      return null;
    }
    Executable function = functions.get(request.f());
    function.setAccessible(true);
    Object[] args = argumentsFor(function, connection, request.args());
    if (function instanceof Constructor<?> constructor) {
      connections.put(request.connection(), constructor.newInstance(args));
      return null;
    }
    return jsonOf(resultOf(((Method) function).invoke(connection, args)));
  }

  private Map<String, Object> describe() {
    Map<String, Integer> counts = new HashMap<>();
    functions.forEach((name, function) -> counts.put(name, parameterCount(function)));
    return Map.of("functions", counts, "settings", settings);
  }

  private static int parameterCount(Executable function) {
    boolean hasReceiver = function instanceof Method && !isStatic(function);
    return function.getParameterCount() + (hasReceiver ? 1 : 0);
  }

  private static boolean isStatic(Executable function) {
    return Modifier.isStatic(function.getModifiers());
  }

  private void close(Request request, Object connection) throws Exception {
    if (!request.keep()) {
      connections.remove(request.connection());
    }
    if (connection instanceof AutoCloseable closeable) {
      closeable.close();
    }
  }

  private Object[] argumentsFor(Executable function, Object connection, List<JsonElement> given) {
    if (connection != null && isStatic(function)) {
      throw new IllegalStateException(function.getName() + " must not be static");
    }
    if (connection == null && parameterCount(function) > function.getParameterCount()) {
      throw new IllegalStateException(function.getName() + " has no connection, so make it static");
    }
    Type[] types = function.getGenericParameterTypes();
    Object[] args = new Object[types.length];
    for (int i = 0; i < Math.min(args.length, given.size()); i++) {
      args[i] = gson.fromJson(given.get(i), types[i]);
    }
    return args;
  }

  /** A write whose future is not done has not been acknowledged yet. */
  private static Object resultOf(Object value) throws ExecutionException, InterruptedException {
    if (value instanceof CompletionStage<?> stage) {
      return resultOf(stage.toCompletableFuture().get());
    }
    if (value instanceof Future<?> future) {
      return resultOf(future.get());
    }
    if (value instanceof Optional<?> optional) {
      return resultOf(optional.orElse(null));
    }
    return value instanceof byte[] bytes ? new String(bytes, UTF_8) : value;
  }

  /** Many results are not needed, such as the response to a write, and need not suit Gson. */
  private JsonElement jsonOf(Object value) {
    try {
      return gson.toJsonTree(value);
    } catch (RuntimeException unsuitable) {
      return gson.toJsonTree(value.toString());
    }
  }

  private static Throwable unwrap(Throwable error) {
    boolean isWrapper =
        error instanceof InvocationTargetException || error instanceof ExecutionException;
    return isWrapper && error.getCause() != null ? unwrap(error.getCause()) : error;
  }
}
