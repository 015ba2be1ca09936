import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import java.io.IOException;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;

/**
 * Turns an HTTP request such as /put/KEY/VALUE into one call of Ratis. Any error becomes the status
 * 500.
 */
record Front(RaftServer.Division division, RaftClient client) implements HttpHandler {
  private static final long ADMIN_TIMEOUT_MS = 2500;

  @Override
  public void handle(HttpExchange exchange) throws IOException {
    try {
      respond(exchange, 200, answer(exchange.getRequestURI().getRawPath().substring(1)));
    } catch (IOException | RuntimeException error) {
      respond(exchange, 500, error.toString());
    } finally {
      exchange.close();
    }
  }

  private String answer(String command) throws IOException {
    String[] words = command.split("/");
    RaftPeerId self = division.getId();
    return switch (words[0] + "/" + (words.length - 1)) {
      case "get/1" -> content(Compat.read(client, Message.valueOf(command), self));
      case "local/1" -> content(client.io().sendStaleRead(Message.valueOf(command), 0, self));
      case "put/2", "cas/3", "delete/1" -> content(client.io().send(Message.valueOf(command)));
      case "transfer/1" ->
          done(client.admin().transferLeadership(RaftPeerId.valueOf(words[1]), ADMIN_TIMEOUT_MS));
      case "snapshot/0" -> done(client.getSnapshotManagementApi(self).create(ADMIN_TIMEOUT_MS));
      case "status/0" -> status();
      default -> throw new IllegalArgumentException("Unknown command " + command);
    };
  }

  private String status() {
    RoleInfoProto info = division.getInfo().getRoleInfoProto();
    // A leader reports the term that it won, because the server's term can change between two
    // calls.
    if (info.hasLeaderInfo()) {
      return status("leader", info.getLeaderInfo().getTerm());
    }
    String role = info.getRole() == RaftPeerRole.CANDIDATE ? "candidate" : "follower";
    return status(role, division.getInfo().getCurrentTerm());
  }

  private String status(String role, long term) {
    long commit = division.getRaftLog().getLastCommittedIndex();
    return "{\"role\":\"%s\",\"term\":%d,\"gauges\":{\"commit\":%d}}".formatted(role, term, commit);
  }

  private static String content(RaftClientReply reply) throws IOException {
    check(reply);
    return reply.getMessage().getContent().toStringUtf8();
  }

  private static String done(RaftClientReply reply) throws IOException {
    check(reply);
    return "true";
  }

  private static void check(RaftClientReply reply) throws IOException {
    if (!reply.isSuccess()) {
      throw new IOException(reply.getException());
    }
  }

  private static void respond(HttpExchange exchange, int status, String text) throws IOException {
    byte[] body = text.getBytes(UTF_8);
    exchange.sendResponseHeaders(status, body.length);
    exchange.getResponseBody().write(body);
  }
}
