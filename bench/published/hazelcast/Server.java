import static java.nio.charset.StandardCharsets.UTF_8;

import com.hazelcast.config.Config;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.function.Function;

/**
 * Runs one embedded Hazelcast member behind HTTP. The arguments are the structure (atomic or map),
 * the address for clients, this member's address, and the addresses of all members. A request is
 * /status or /OPERATION/KEY/VALUES.
 */
public final class Server {
  private final HazelcastInstance hazelcast;

  private Server(HazelcastInstance hazelcast) {
    this.hazelcast = hazelcast;
  }

  public static void main(String[] args) throws IOException {
    boolean isAtomic = args[0].equals("atomic");
    List<String> members = List.of(args).subList(3, args.length);
    Config config = configure(args[2], members);
    if (isAtomic) {
      Api.enableReferences(config, members.size());
    }

    Runtime.getRuntime().addShutdownHook(new Thread(Hazelcast::shutdownAll));
    Server server = new Server(Hazelcast.newHazelcastInstance(config));

    Function<String[], Object> operations = isAtomic ? server::onReference : server::onMap;
    HttpServer http = HttpServer.create(parse(args[1]), 0);
    http.createContext("/", exchange -> answer(exchange, operations));
    http.createContext("/status", exchange -> answer(exchange, path -> server.status()));
    http.createContext("/safe", exchange -> answer(exchange, path -> server.isSafe()));
    http.setExecutor(Executors.newCachedThreadPool());
    http.start();
  }

  private static Config configure(String self, List<String> members) {
    Config config = new Config();
    config.setProperty("hazelcast.phone.home.enabled", "false");
    config.setProperty("hazelcast.version.check.enabled", "false");
    // Hazelcast's own hook terminates the member without handing its data over, so main adds a
    // graceful one.
    config.setProperty("hazelcast.shutdownhook.enabled", "false");
    Api.disableDiscovery(config);

    var network = config.getNetworkConfig();
    network.setPublicAddress(self);
    network.setPort(parse(self).getPort());
    network.setPortAutoIncrement(false);
    network.getJoin().getTcpIpConfig().setEnabled(true).setMembers(members);
    return config;
  }

  private static InetSocketAddress parse(String address) {
    URI uri = URI.create("tcp://" + address);
    return new InetSocketAddress(uri.getHost(), uri.getPort());
  }

  private static void answer(HttpExchange exchange, Function<String[], Object> handler)
      throws IOException {
    String[] path = exchange.getRequestURI().getPath().substring(1).split("/");
    int status = 200;
    String text;
    try {
      text = String.valueOf(handler.apply(path));
    } catch (RuntimeException error) {
      status = 500;
      text = error.toString();
    }
    byte[] body = text.getBytes(UTF_8);
    try (exchange) {
      exchange.sendResponseHeaders(status, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  private Object onReference(String[] path) {
    var reference = Api.reference(hazelcast, path[1]);
    switch (path[0]) {
      case "read":
        return reference.get();
      case "write":
        reference.set(path[2]);
        return true;
      case "cas":
        return reference.compareAndSet(path[2], path[3]);
      case "delete":
        reference.clear();
        return true;
      default:
        throw new IllegalArgumentException("There is no operation " + path[0]);
    }
  }

  private Object onMap(String[] path) {
    var map = hazelcast.<String, String>getMap("registers");
    switch (path[0]) {
      case "read":
        return map.get(path[1]);
      case "write":
        map.set(path[1], path[2]);
        return true;
      case "cas":
        return map.replace(path[1], path[2], path[3]);
      case "delete":
        map.delete(path[1]);
        return true;
      default:
        throw new IllegalArgumentException("There is no operation " + path[0]);
    }
  }

  /** The oldest member is the master, which admits members and assigns partitions. */
  private String status() {
    var members = hazelcast.getCluster().getMembers();
    String role = members.iterator().next().localMember() ? "master" : "member";
    return "{\"role\":\"%s\",\"gauges\":{\"members\":%d}}".formatted(role, members.size());
  }

  /** A cluster is safe if no partition is moving and every backup is up to date. */
  private boolean isSafe() {
    return hazelcast.getPartitionService().isClusterSafe();
  }
}
