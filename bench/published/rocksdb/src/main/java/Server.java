import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.rocksdb.RocksDBException;

/**
 * Serves a RocksDB database over HTTP. The arguments are a host, a port and a folder.
 *
 * <p>The path of a request names the operation. The bodies of requests and answers are lines.
 */
public final class Server {
  private final Store store;

  private Server(Store store) {
    this.store = store;
  }

  /** Opens the database and listens. On SIGTERM, it waits for all requests and closes it. */
  public static void main(String[] args) throws IOException, RocksDBException {
    InetSocketAddress address = new InetSocketAddress(args[0], Integer.parseInt(args[1]));
    Store store = new Store(args[2]);

    System.setProperty("sun.net.httpserver.nodelay", "true");
    ExecutorService requests = Executors.newCachedThreadPool();
    HttpServer http = HttpServer.create(address, 0);
    http.createContext("/", new Server(store)::handle);
    http.setExecutor(requests);
    Runnable stop =
        () -> {
          http.stop(0);
          requests.close();
          store.close();
        };
    Runtime.getRuntime().addShutdownHook(new Thread(stop));
    http.start();
    System.out.println("The server listens at " + address);
  }

  private void handle(HttpExchange exchange) throws IOException {
    String operation = exchange.getRequestURI().getPath();
    String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
    try {
      List<String> results = perform(operation, body.lines().toList());
      answer(exchange, 200, results.stream().map(line -> line + "\n").collect(joining()));
    } catch (RocksDBException | RuntimeException error) {
      System.out.println(operation + " failed: " + error.getMessage());
      answer(exchange, 500, error.toString());
    }
  }

  private List<String> perform(String operation, List<String> lines) throws RocksDBException {
    List<String> results = new ArrayList<>();
    switch (operation) {
      case "/read" -> store.read(lines.get(0)).ifPresent(results::add);
      case "/write" -> store.write(lines.get(0), lines.get(1));
      case "/delete" -> store.delete(lines.get(0));
      case "/scan" -> {
        int limit = Integer.parseInt(lines.get(2));
        boolean backward = Boolean.parseBoolean(lines.get(3));
        results.addAll(store.scan(lines.get(0), lines.get(1), limit, backward));
      }
      case "/batch" -> store.batch(lines);
      case "/compact" -> store.compact();
      default -> throw new IllegalArgumentException("There is no operation " + operation);
    }
    return results;
  }

  private static void answer(HttpExchange exchange, int status, String body) throws IOException {
    try (exchange) {
      byte[] bytes = body.getBytes(UTF_8);
      exchange.sendResponseHeaders(status, bytes.length == 0 ? -1 : bytes.length);
      exchange.getResponseBody().write(bytes);
    }
  }
}
