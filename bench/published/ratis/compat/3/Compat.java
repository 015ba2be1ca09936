import java.io.IOException;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys.Read;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;

/** This class holds the calls that are specific to Ratis 3. */
final class Compat {
  static RaftServer.Builder newServer(RaftProperties properties) {
    Read.setOption(properties, Read.Option.LINEARIZABLE);
    // The default option, FORMAT, refuses a folder that already holds data.
    return RaftServer.newBuilder().setProperties(properties).setOption(StartupOption.RECOVER);
  }

  /** With the option LINEARIZABLE, any server can answer a read. */
  static RaftClientReply read(RaftClient client, Message query, RaftPeerId self)
      throws IOException {
    return client.io().sendReadOnly(query, self);
  }
}
