import java.io.IOException;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys.Read;

/** This class holds the calls that are specific to Ratis 2.5. */
final class Compat {
  static RaftServer.Builder newServer(RaftProperties properties) {
    Read.setOption(properties, Read.Option.LINEARIZABLE);
    return RaftServer.newBuilder().setProperties(properties);
  }

  /** With the option LINEARIZABLE, any server can answer a read. */
  static RaftClientReply read(RaftClient client, Message query, RaftPeerId self)
      throws IOException {
    return client.io().sendReadOnly(query, self);
  }
}
