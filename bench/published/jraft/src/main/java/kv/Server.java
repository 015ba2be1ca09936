package kv;

import com.alipay.remoting.rpc.RpcServer;
import com.alipay.sofa.jraft.JRaftUtils;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.rpc.impl.BoltRpcServer;
import com.alipay.sofa.jraft.util.Endpoint;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Executors;

/** One node of a replicated key-value map. System properties named kv.* hold its settings. */
public final class Server {
  private Server() {}

  public static void main(String[] args) {
    try {
      serve();
    } catch (IOException | RuntimeException error) {
      // The threads of JRaft would otherwise keep a node alive that has failed to start.
      error.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
  }

  private static void serve() throws IOException {
    Store store = new Store();
    PeerId self = JRaftUtils.getPeerId(setting("self"));
    RaftGroupService group = new RaftGroupService("kv", self, options(store), peerServer());
    Node node = group.start();

    Endpoint client = JRaftUtils.getEndPoint(setting("listenClient"));
    HttpServer http = HttpServer.create(new InetSocketAddress(client.getIp(), client.getPort()), 0);
    http.createContext("/", new Api(node, store));
    http.setExecutor(Executors.newCachedThreadPool());
    Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(http, group)));
    http.start();
  }

  private static NodeOptions options(Store store) throws IOException {
    Path data = Files.createDirectories(Path.of(setting("data")));
    NodeOptions options = new NodeOptions();
    options.setFsm(store);
    options.setLogUri(data.resolve("log").toString());
    options.setRaftMetaUri(data.resolve("meta").toString());
    options.setSnapshotUri(data.resolve("snapshot").toString());
    // The documentation of this option recommends it for the safety of the data.
    options.getRaftOptions().setEnableLogEntryChecksum(true);
    // Only the first start founds the group. A node that was emptied waits until it is added.
    if (Path.of(setting("startedMarker")).toFile().createNewFile()) {
      options.setInitialConf(JRaftUtils.getConfiguration(setting("founders")));
    }
    return options;
  }

  /** Builds the usual Bolt server by hand, because JRaft's factory listens on every address. */
  private static BoltRpcServer peerServer() {
    Endpoint address = JRaftUtils.getEndPoint(setting("listenPeer"));
    boolean manageConnections = true;
    var bolt = new RpcServer(address.getIp(), address.getPort(), manageConnections);
    BoltRpcServer server = new BoltRpcServer(bolt);
    RaftRpcServerFactory.addRaftRequestProcessors(server);
    return server;
  }

  private static void stop(HttpServer http, RaftGroupService group) {
    http.stop(0);
    group.shutdown();
    try {
      group.join();
    } catch (InterruptedException error) {
      Thread.currentThread().interrupt();
    }
  }

  private static String setting(String name) {
    return Objects.requireNonNull(System.getProperty("kv." + name), "Set -Dkv." + name + ".");
  }
}
