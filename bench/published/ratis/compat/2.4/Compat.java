import java.io.IOException;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;

/** This class holds the calls that are specific to Ratis 2.4. */
final class Compat {
  static RaftServer.Builder newServer(RaftProperties properties) {
    return RaftServer.newBuilder().setProperties(properties);
  }

  /** This version has no option for linearizable queries, so a read goes through the log. */
  static RaftClientReply read(RaftClient client, Message query, RaftPeerId self)
      throws IOException {
    return client.io().send(query);
  }
}
