import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.LifeCycle.State;

/** This is the replicated map. Its commands look like "put/KEY/VALUE", and its answers are JSON. */
final class MapMachine extends BaseStateMachine {
  private final Map<String, String> values = new TreeMap<>();
  private final Snapshots snapshots = new Snapshots();

  @Override
  public synchronized void initialize(RaftServer server, RaftGroupId group, RaftStorage storage)
      throws IOException {
    super.initialize(server, group, storage);
    snapshots.init(storage);
    reinitialize();
  }

  @Override
  public synchronized void pause() {
    if (getLifeCycleState() == State.RUNNING) {
      getLifeCycle().transition(State.PAUSING);
      getLifeCycle().transition(State.PAUSED);
    }
  }

  @Override
  public synchronized void reinitialize() throws IOException {
    getLifeCycle().transition(State.STARTING);
    List<String> lines = snapshots.load();
    values.clear();
    lines.forEach(this::execute);
    SnapshotInfo snapshot = snapshots.getLatestSnapshot();
    if (snapshot != null) {
      setLastAppliedTermIndex(snapshot.getTermIndex());
    }
    getLifeCycle().transition(State.RUNNING);
  }

  @Override
  public StateMachineStorage getStateMachineStorage() {
    return snapshots;
  }

  @Override
  public synchronized long takeSnapshot() throws IOException {
    TermIndex position = getLastAppliedTermIndex();
    if (position.getIndex() < 0) {
      return RaftLog.INVALID_LOG_INDEX;
    }
    // While the machine is paused, Ratis installs a snapshot in the same folder.
    if (getLifeCycleState() == State.PAUSED) {
      return RaftLog.INVALID_LOG_INDEX;
    }
    snapshots.save(
        position,
        values.keySet().stream().map(key -> "put/" + key + "/" + values.get(key)).toList());
    return position.getIndex();
  }

  @Override
  public synchronized CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
    LogEntryProto entry = transaction.getLogEntry();
    String answer = execute(entry.getStateMachineLogEntry().getLogData().toStringUtf8());
    updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
    return CompletableFuture.completedFuture(Message.valueOf(answer));
  }

  @Override
  public synchronized CompletableFuture<Message> query(Message request) {
    String key = request.getContent().toStringUtf8().split("/")[1];
    return CompletableFuture.completedFuture(Message.valueOf(get(key)));
  }

  private String get(String key) {
    return values.getOrDefault(key, "null");
  }

  private String execute(String command) {
    String[] words = command.split("/");
    String key = words[1];
    switch (words[0]) {
      case "get" -> {
        return get(key);
      }
      case "cas" -> {
        if (!get(key).equals(words[2])) {
          return "false";
        }
        values.put(key, words[3]);
      }
      case "put" -> values.put(key, words[2]);
      case "delete" -> values.remove(key);
      default -> throw new IllegalArgumentException("Unknown command " + command);
    }
    return "true";
  }
}
