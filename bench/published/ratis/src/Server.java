import com.sun.net.httpserver.HttpServer;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Executors;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.retry.RetryPolicies;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.apache.ratis.server.RaftServerConfigKeys.Snapshot;
import org.apache.ratis.util.IOUtils;
import org.apache.ratis.util.NetUtils;
import org.apache.ratis.util.SizeInBytes;

/**
 * Runs one node. The arguments are its name, its folder, its HTTP and Raft addresses, and
 * NAME=ADDRESS,...
 */
public final class Server {
  private static final RaftGroupId GROUP_ID = RaftGroupId.valueOf(new UUID(0, 1));

  public static void main(String[] args) throws IOException, InterruptedException {
    RaftPeerId self = RaftPeerId.valueOf(args[0]);
    File folder = new File(args[1]);
    InetSocketAddress httpAddress = NetUtils.createSocketAddr(args[2]);
    InetSocketAddress raftAddress = NetUtils.createSocketAddr(args[3]);
    RaftGroup group =
        RaftGroup.valueOf(GROUP_ID, Arrays.stream(args[4].split(",")).map(Server::peer).toList());

    RaftServer server =
        Compat.newServer(settings(folder, raftAddress))
            .setServerId(self)
            .setGroup(group)
            .setStateMachine(new MapMachine())
            .build();
    server.start();
    RaftServer.Division division = server.getDivision(GROUP_ID);
    RaftClient client =
        RaftClient.newBuilder()
            .setProperties(new RaftProperties())
            .setRaftGroup(group)
            .setRetryPolicy(RetryPolicies.noRetry())
            .build();

    HttpServer http = HttpServer.create(httpAddress, 0);
    http.createContext("/", new Front(division, client));
    http.setExecutor(Executors.newCachedThreadPool());
    http.start();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(http, server, client)));

    // Ratis closes its server after a fatal error, and the process must not outlive it.
    while (division.getInfo().isAlive()) {
      Thread.sleep(200);
    }
    System.exit(1);
  }

  private static RaftPeer peer(String text) {
    String[] parts = text.split("=");
    return RaftPeer.newBuilder().setId(parts[0]).setAddress(parts[1]).build();
  }

  private static RaftProperties settings(File folder, InetSocketAddress address) {
    RaftProperties properties = new RaftProperties();
    RaftServerConfigKeys.setStorageDir(properties, List.of(folder));
    GrpcConfigKeys.Server.setHost(properties, address.getHostString());
    GrpcConfigKeys.Server.setPort(properties, address.getPort());

    // The limits are low, so that a short run takes snapshots and purges the log.
    Snapshot.setAutoTriggerEnabled(properties, true);
    Snapshot.setAutoTriggerThreshold(properties, 100);
    Snapshot.setCreationGap(properties, 1);
    Log.setPurgeUptoSnapshotIndex(properties, true);
    Log.setPurgePreservationLogNum(properties, 20);
    Log.setPurgeGap(properties, 1);
    // Ratis purges only whole segments.
    Log.setSegmentSizeMax(properties, SizeInBytes.valueOf("4KB"));
    return properties;
  }

  private static void stop(HttpServer http, RaftServer server, RaftClient client) {
    http.stop(0);
    IOUtils.cleanup(RaftServer.LOG, server, client);
  }
}
