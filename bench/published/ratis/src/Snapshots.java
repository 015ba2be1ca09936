import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.MD5FileUtil;

/**
 * Keeps each snapshot as a file of lines. It finds the latest one itself, because some versions of
 * the base class have no call that rescans the folder after the leader has sent a snapshot.
 */
final class Snapshots extends SimpleStateMachineStorage {
  private Path folder;
  private volatile SingleFileSnapshotInfo latest;

  @Override
  public void init(RaftStorage storage) throws IOException {
    super.init(storage);
    folder = storage.getStorageDir().getStateMachineDir().toPath();
  }

  @Override
  public SingleFileSnapshotInfo getLatestSnapshot() {
    return latest;
  }

  /** Writes a snapshot, which gets its name only once it is complete and synced. */
  void save(TermIndex position, List<String> lines) throws IOException {
    File file = getSnapshotFile(position.getTerm(), position.getIndex());
    Path draft = folder.resolve("draft");
    Files.write(draft, lines);
    sync(draft);
    MD5Hash digest = MD5FileUtil.computeMd5ForFile(draft.toFile());
    MD5FileUtil.saveMD5File(file, digest);
    Files.move(draft, file.toPath(), ATOMIC_MOVE);
    sync(folder);
    latest = describe(file, digest);
  }

  /**
   * Returns the lines of the latest snapshot on disk, if there is one, after checking its digest.
   */
  List<String> load() throws IOException {
    Optional<File> newest = findNewest();
    if (newest.isEmpty()) {
      return List.of();
    }
    File file = newest.get();
    MD5Hash digest = MD5FileUtil.computeMd5ForFile(file);
    MD5Hash stored = MD5FileUtil.readStoredMd5ForFile(file);
    if (stored != null && !stored.equals(digest)) {
      throw new IOException("The snapshot " + file + " does not match its digest");
    }
    latest = describe(file, digest);
    return Files.readAllLines(file.toPath());
  }

  private Optional<File> findNewest() throws IOException {
    // Ratis replaces the folder with two renames, and a crash between them leaves none.
    Files.createDirectories(folder);
    try (Stream<Path> paths = Files.list(folder)) {
      return paths
          .map(Path::toFile)
          .filter(file -> SNAPSHOT_REGEX.matcher(file.getName()).matches())
          .max(Comparator.comparingLong(file -> getTermIndexFromSnapshotFile(file).getIndex()));
    }
  }

  private static SingleFileSnapshotInfo describe(File file, MD5Hash digest) {
    TermIndex position = getTermIndexFromSnapshotFile(file);
    return new SingleFileSnapshotInfo(
        new FileInfo(file.toPath(), digest), position.getTerm(), position.getIndex());
  }

  private static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path)) {
      channel.force(true);
    }
  }
}
