package kv;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.File;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The replicated map. It lives in memory, and JRaft restores it from a snapshot and the log. */
final class Store extends StateMachineAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(Store.class);
  private static final String SNAPSHOT_FILE = "map";

  private volatile Map<String, String> map = new ConcurrentHashMap<>();

  String get(String key) {
    return map.get(key);
  }

  @Override
  public void onApply(Iterator entries) {
    while (entries.hasNext()) {
      boolean tookEffect = apply(Command.decode(entries.getData()));
      if (entries.done() instanceof Outcome outcome) {
        outcome.applied(tookEffect);
      }
      entries.next();
    }
  }

  private boolean apply(Command command) {
    return switch (command.kind()) {
      case PUT -> {
        map.put(command.key(), command.value());
        yield true;
      }
      case DELETE -> {
        map.remove(command.key());
        yield true;
      }
      case CAS -> map.replace(command.key(), command.expected(), command.value());
    };
  }

  @Override
  public void onSnapshotSave(SnapshotWriter writer, Closure done) {
    done.run(save(writer));
  }

  private Status save(SnapshotWriter writer) {
    try (var file = new FileOutputStream(new File(writer.getPath(), SNAPSHOT_FILE));
        var out = new ObjectOutputStream(new BufferedOutputStream(file))) {
      out.writeObject(new HashMap<>(map));
      out.flush();
      file.getFD().sync();
    } catch (IOException error) {
      return new Status(RaftError.EIO, "Cannot write the snapshot: %s", error);
    }
    if (!writer.addFile(SNAPSHOT_FILE)) {
      return new Status(RaftError.EIO, "Cannot add the file to the snapshot.");
    }
    return Status.OK();
  }

  @Override
  @SuppressWarnings("unchecked")
  public boolean onSnapshotLoad(SnapshotReader reader) {
    if (reader.getFileMeta(SNAPSHOT_FILE) == null) {
      LOG.error("The snapshot in {} does not list its file.", reader.getPath());
      return false;
    }
    try (var file = new FileInputStream(new File(reader.getPath(), SNAPSHOT_FILE));
        var in = new ObjectInputStream(new BufferedInputStream(file))) {
      map = new ConcurrentHashMap<>((Map<String, String>) in.readObject());
      return true;
    } catch (IOException | ClassNotFoundException error) {
      LOG.error("Cannot read the snapshot.", error);
      return false;
    }
  }

  /** JRaft stops working after such an error, so the process ends and can be started again. */
  @Override
  public void onError(RaftException error) {
    LOG.error("JRaft has stopped: {}", error.getStatus(), error);
    Runtime.getRuntime().halt(1);
  }
}
