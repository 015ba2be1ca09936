import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.h2.api.ErrorCode;
import org.h2.jdbcx.JdbcConnectionPool;
import org.h2.mvstore.DataUtils;

/**
 * Serves an embedded H2 database over HTTP. The arguments are a host, a port and a JDBC URL.
 *
 * <p>The path of a request names the operation. The bodies of requests and answers are lists of
 * URL-encoded words, each of which ends with a newline.
 */
public final class Server {
  private static final int MAX_CONNECTIONS = 64;

  /** The class of the store's errors differs by release, but all end in "[version/code]". */
  private static final Pattern STORE_ERROR = Pattern.compile("/(\\d+)]$");

  private final JdbcConnectionPool pool;

  private Server(JdbcConnectionPool pool) {
    this.pool = pool;
  }

  /** Opens the database and listens. On SIGTERM, H2's own shutdown hook closes the database. */
  public static void main(String[] args) throws IOException {
    InetSocketAddress address = new InetSocketAddress(args[0], Integer.parseInt(args[1]));
    JdbcConnectionPool pool = JdbcConnectionPool.create(args[2], "sa", "");
    pool.setMaxConnections(MAX_CONNECTIONS);
    try (Connection connection = pool.getConnection()) {
      Table table = new Table(connection);
      table.create();
      table.sync();
    } catch (SQLException error) {
      exit("The database could not be opened: " + error.getMessage());
    }

    System.setProperty("sun.net.httpserver.nodelay", "true");
    HttpServer http = HttpServer.create(address, 0);
    http.createContext("/", new Server(pool)::handle);
    http.setExecutor(Executors.newCachedThreadPool());
    http.start();
    System.out.println("The server listens at " + address);
  }

  private void handle(HttpExchange exchange) throws IOException {
    String operation = exchange.getRequestURI().getPath();
    String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
    try {
      List<String> results = perform(operation, decode(body));
      answer(exchange, 200, encode(results));
    } catch (Table.RolledBack conflict) {
      answer(exchange, 409, conflict.getMessage());
    } catch (SQLException | InterruptedException | RuntimeException error) {
      System.out.println(operation + " failed: " + error.getMessage());
      if (isClosed(error)) {
        exit("H2 has closed the database, which must be opened again.");
      }
      answer(exchange, 500, error.toString());
    }
  }

  private List<String> perform(String operation, List<String> words)
      throws SQLException, Table.RolledBack, InterruptedException {
    try (Connection connection = pool.getConnection()) {
      Table table = new Table(connection);
      List<String> results = new ArrayList<>();
      switch (operation) {
        case "/read" -> table.read(words.get(0)).ifPresent(results::add);
        case "/write" -> table.write(words.get(0), words.get(1));
        case "/delete" -> table.delete(words.get(0));
        case "/cas" -> {
          boolean swapped = table.compareAndSet(words.get(0), words.get(1), words.get(2));
          results.add(String.valueOf(swapped));
        }
        case "/txn" -> results.addAll(table.transact(words));
        default -> throw new IllegalArgumentException("There is no operation " + operation);
      }
      // H2 shows a commit to others before it is on disk, so reads must wait for the disk too.
      table.sync();
      return results;
    }
  }

  /** Tells whether H2 has closed the database or its store, as it does after a failed write. */
  private static boolean isClosed(Throwable error) {
    if (error == null) {
      return false;
    }
    if (error instanceof SQLException sql && sql.getErrorCode() == ErrorCode.DATABASE_IS_CLOSED) {
      return true;
    }
    Matcher storeError = STORE_ERROR.matcher(String.valueOf(error.getMessage()));
    if (error instanceof RuntimeException && storeError.find()) {
      int code = Integer.parseInt(storeError.group(1));
      return code == DataUtils.ERROR_CLOSED || code == DataUtils.ERROR_WRITING_FAILED;
    }
    return isClosed(error.getCause());
  }

  private static void exit(String reason) {
    System.out.println(reason);
    System.exit(1);
  }

  private static List<String> decode(String body) {
    return body.lines().map(word -> URLDecoder.decode(word, UTF_8)).toList();
  }

  private static String encode(List<String> words) {
    StringBuilder body = new StringBuilder();
    for (String word : words) {
      body.append(URLEncoder.encode(word, UTF_8).replace("+", "%20")).append('\n');
    }
    return body.toString();
  }

  private static void answer(HttpExchange exchange, int status, String body) throws IOException {
    try (exchange) {
      byte[] bytes = body.getBytes(UTF_8);
      exchange.sendResponseHeaders(status, bytes.length == 0 ? -1 : bytes.length);
      exchange.getResponseBody().write(bytes);
    }
  }
}
