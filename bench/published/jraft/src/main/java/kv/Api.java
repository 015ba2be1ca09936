package kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.alipay.sofa.jraft.JRaftUtils;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.util.Describer;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.function.Consumer;

/** The HTTP interface. The path of a request names the operation, and the body is its argument. */
record Api(Node node, Store store) implements HttpHandler {
  private record Reply(int status, String body) {
    static final Reply DONE = ok("done");
    static final Reply MISSING = new Reply(404, "no such key");

    static Reply ok(String body) {
      return new Reply(200, body);
    }
  }

  @Override
  public void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      String argument = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
      Reply reply = answer(exchange.getRequestURI().getPath(), argument);
      byte[] body = reply.body().getBytes(UTF_8);
      exchange.sendResponseHeaders(reply.status(), body.length);
      exchange.getResponseBody().write(body);
    }
  }

  private Reply answer(String path, String argument) {
    try {
      return switch (path) {
        case "/read" -> read(argument);
        case "/read-local" -> readLocal(argument);
        case "/apply" -> apply(Command.parse(argument));
        case "/describe" -> describe();
        case "/snapshot" -> await(node::snapshot);
        case "/transfer" -> transfer(JRaftUtils.getPeerId(argument));
        case "/add" -> await(done -> node.addPeer(JRaftUtils.getPeerId(argument), done));
        case "/remove" -> await(done -> node.removePeer(JRaftUtils.getPeerId(argument), done));
        case "/members" -> members();
        default -> new Reply(400, "no such operation");
      };
    } catch (RuntimeException error) {
      return new Reply(503, error.toString());
    }
  }

  private Reply read(String key) {
    Outcome outcome = new Outcome();
    node.readIndex(
        new byte[0],
        new ReadIndexClosure() {
          @Override
          public void run(Status status, long index, byte[] context) {
            outcome.run(status);
          }
        });
    outcome.await();
    return readLocal(key);
  }

  private Reply readLocal(String key) {
    String value = store.get(key);
    return value == null ? Reply.MISSING : Reply.ok(value);
  }

  private Reply apply(Command command) {
    Outcome outcome = new Outcome();
    node.apply(new Task(command.encode(), outcome));
    outcome.await();
    return Reply.ok(String.valueOf(outcome.tookEffect()));
  }

  private Reply describe() {
    StringWriter text = new StringWriter();
    node.describe(new Describer.DefaultPrinter(new PrintWriter(text)));
    return Reply.ok(text.toString());
  }

  private Reply transfer(PeerId successor) {
    Outcome.check(node.transferLeadershipTo(successor));
    return Reply.DONE;
  }

  /** Returns the members, separated by commas. The usual listPeers works only at the leader. */
  private Reply members() {
    return Reply.ok(((NodeImpl) node).getCurrentConf().toString());
  }

  private static Reply await(Consumer<Outcome> call) {
    Outcome outcome = new Outcome();
    call.accept(outcome);
    outcome.await();
    return Reply.DONE;
  }
}
