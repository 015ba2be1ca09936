import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.AtomicFileOutputStream;
import org.apache.ratis.util.FileUtils;
import org.apache.ratis.util.LifeCycle.State;
import org.apache.ratis.util.MD5FileUtil;
import org.apache.ratis.util.NetUtils;
import org.apache.ratis.util.SizeInBytes;

/** Lets the follower n3 receive a snapshot under strace, kills it, and starts it again. */
public final class Reproduce {
  static {
    System.getProperties().putIfAbsent("org.slf4j.simpleLogger.defaultLogLevel", "off");
  }

  private static final RaftGroupId GROUP_ID = RaftGroupId.valueOf(new UUID(0, 1));
  private static final int WRITES = 40;

  public static void main(String[] args) throws Exception {
    String mode = args.length == 0 ? "power" : args[0];
    if (mode.equals("follower")) {
      Counter counter = new Counter(args[1].equals("synced"));
      new Cluster(Path.of(args[2]), List.of(args[3].split(","))).start("n3", counter);
      Thread.sleep(60_000);
      System.exit(1);
    }
    if (!List.of("power", "synced", "renames").contains(mode)) {
      System.err.println("The argument must be power, synced or renames.");
      System.exit(2);
    }
    Path root = Files.createTempDirectory("ratis").toRealPath();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> cleanUp(root)));
    try {
      CompletableFuture.runAsync(() -> run(mode, root)).get(55, TimeUnit.SECONDS);
    } catch (Exception error) {
      error.printStackTrace();
      System.exit(2);
    }
    System.exit(0);
  }

  private static void run(String mode, Path root) {
    try {
      Cluster cluster = new Cluster(root, freeAddresses());
      leaveFollowerBehind(cluster);
      System.out.println("before the transfer, n3 has " + cluster.followerFiles());
      if (mode.equals("renames")) {
        killBetweenRenames(cluster);
      } else {
        dropUnsyncedSnapshot(cluster, mode);
      }
      System.out.println("after the crash, n3 has " + cluster.followerFiles());
      restart(cluster);
    } catch (Exception error) {
      throw new CompletionException(error);
    }
  }

  /** Gives n3 a snapshot and a log, stops it, and makes the others purge what it needs next. */
  private static void leaveFollowerBehind(Cluster cluster) throws Exception {
    Counter counter = new Counter(false);
    List<RaftServer> others =
        List.of(cluster.start("n1", new Counter(false)), cluster.start("n2", new Counter(false)));
    try (RaftClient client = cluster.client()) {
      long next;
      try (RaftServer follower = cluster.start("n3", counter)) {
        write(client, List.of(others.get(0), others.get(1), follower), WRITES);
        next = follower.getDivision(GROUP_ID).getRaftLog().getNextIndex();
      }
      write(client, others, 2 * WRITES);
      for (RaftServer server : others) {
        await(() -> server.getDivision(GROUP_ID).getRaftLog().getStartIndex() > next);
      }
    }
  }

  private static void write(RaftClient client, List<RaftServer> servers, int total)
      throws Exception {
    for (int i = 0; i < WRITES; i++) {
      client.io().send(Message.valueOf("increment"));
    }
    for (RaftServer server : servers) {
      Counter counter = (Counter) server.getDivision(GROUP_ID).getStateMachine();
      await(() -> counter.count == total);
      client.getSnapshotManagementApi(server.getId()).create(5000);
    }
  }

  /** Stands in for a power failure: it empties the snapshot, unless the trace shows its sync. */
  private static void dropUnsyncedSnapshot(Cluster cluster, String mode) throws Exception {
    List<Path> oldLog = files(cluster.follower().resolve("current"), "log_.*");
    Process strace =
        cluster.traceFollower(
            mode, "-e", "trace=/^(write|f(data)?sync|sync(fs)?|rename.*|unlink.*)$");
    await(() -> oldLog.stream().noneMatch(Files::exists));
    // A late sync would show up in this time.
    Thread.sleep(3000);
    kill(strace);

    List<String> calls = cluster.calls();
    calls.forEach(call -> System.out.println("  " + call));
    Path snapshot = files(cluster.follower().resolve("sm"), "snapshot[.][0-9_]+").get(0);
    String name = snapshot.getFileName().toString();
    if (calls.stream().anyMatch(call -> call.matches("f(data)?sync .*/" + name))) {
      System.out.println(name + " was synced, so it stays as it is");
    } else {
      System.out.println(name + " was never synced, so the script empties it");
      Files.write(snapshot, new byte[0]);
    }
  }

  /** Holds n3 after it has renamed its folder sm, and kills it there. No file is changed. */
  private static void killBetweenRenames(Cluster cluster) throws Exception {
    Path folder = cluster.follower().resolve("sm");
    Process strace =
        cluster.traceFollower(
            "renames",
            "-P",
            folder.toString(),
            "-e",
            "trace=/^rename",
            "-e",
            "inject=/^rename:delay_exit=3s");
    await(() -> !Files.exists(folder));
    kill(strace);
    cluster.calls().forEach(call -> System.out.println("  " + call));
  }

  private static void restart(Cluster cluster) throws Exception {
    Counter counter = new Counter(false);
    try {
      cluster.start("n3", counter);
    } catch (CompletionException error) {
      System.out.println("n3 does not start: " + cluster.shorten(error.getCause().toString()));
      return;
    }
    await(() -> counter.count == 2 * WRITES);
    System.out.println("n3 starts, and has all " + counter.count + " writes");
  }

  private static void kill(Process strace) throws InterruptedException {
    strace.children().forEach(ProcessHandle::destroyForcibly);
    strace.waitFor();
  }

  private static void await(Callable<Boolean> condition) throws Exception {
    while (!condition.call()) {
      Thread.sleep(20);
    }
  }

  private static List<Path> files(Path folder, String pattern) throws IOException {
    try (Stream<Path> paths = Files.walk(folder)) {
      return paths
          .filter(Files::isRegularFile)
          .filter(path -> path.getFileName().toString().matches(pattern))
          .sorted()
          .toList();
    }
  }

  private static List<String> freeAddresses() throws IOException {
    InetAddress host = InetAddress.getByName("127.0.0.1");
    try (ServerSocket first = new ServerSocket(0, 1, host);
        ServerSocket second = new ServerSocket(0, 1, host);
        ServerSocket third = new ServerSocket(0, 1, host)) {
      return Stream.of(first, second, third).map(s -> "127.0.0.1:" + s.getLocalPort()).toList();
    }
  }

  private static void cleanUp(Path root) {
    ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
    try {
      FileUtils.deleteFully(root);
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }

  private record Cluster(Path root, List<String> addresses) {
    RaftGroup group() {
      List<RaftPeer> peers = new ArrayList<>();
      for (String address : addresses) {
        peers.add(
            RaftPeer.newBuilder().setId("n" + (peers.size() + 1)).setAddress(address).build());
      }
      return RaftGroup.valueOf(GROUP_ID, peers);
    }

    RaftClient client() {
      return RaftClient.newBuilder()
          .setProperties(new RaftProperties())
          .setRaftGroup(group())
          .build();
    }

    RaftServer start(String name, Counter counter) throws IOException {
      RaftPeerId id = RaftPeerId.valueOf(name);
      String address = group().getPeer(id).getAddress();
      RaftProperties settings = new RaftProperties();
      RaftServerConfigKeys.setStorageDir(settings, List.of(root.resolve(name).toFile()));
      GrpcConfigKeys.Server.setHost(settings, "127.0.0.1");
      GrpcConfigKeys.Server.setPort(settings, NetUtils.createSocketAddr(address).getPort());
      // The limits are low, so that a few writes are enough for a snapshot and a purge.
      RaftServerConfigKeys.Snapshot.setCreationGap(settings, 1);
      RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(settings, true);
      RaftServerConfigKeys.Log.setPurgeGap(settings, 1);
      RaftServerConfigKeys.Log.setSegmentSizeMax(settings, SizeInBytes.valueOf("1KB"));
      // By default, the leader waits up to 5 s before it tries a stopped follower again.
      RaftServerConfigKeys.Log.Appender.setRetryPolicy(settings, "200ms,1000");
      RaftServer server =
          RaftServer.newBuilder()
              .setServerId(id)
              .setGroup(group())
              .setProperties(settings)
              .setStateMachine(counter)
              .setOption(RaftStorage.StartupOption.RECOVER)
              .build();
      server.start();
      return server;
    }

    Process traceFollower(String mode, String... options) throws IOException {
      List<String> command = new ArrayList<>(List.of("strace", "-f", "--seccomp-bpf", "-y", "-s0"));
      command.addAll(List.of("-o", root.resolve("trace").toString()));
      command.addAll(List.of(options));
      command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
      command.addAll(List.of("-XX:-UsePerfData", "-XX:TieredStopAtLevel=1"));
      command.addAll(List.of("-cp", System.getProperty("java.class.path")));
      command.add(System.getProperty("jdk.launcher.sourcefile"));
      command.addAll(List.of("follower", mode, root.toString(), String.join(",", addresses)));
      return new ProcessBuilder(command)
          .redirectErrorStream(true)
          .redirectOutput(root.resolve("output").toFile())
          .start();
    }

    Path follower() {
      return root.resolve("n3").resolve(GROUP_ID.getUuid().toString());
    }

    List<String> followerFiles() throws IOException {
      return files(follower(), "log_.*|snapshot[.][0-9_]+").stream()
          .map(path -> shorten(path.toString()))
          .toList();
    }

    /** Returns the traced calls as names and paths, without those about Raft's metadata. */
    List<String> calls() throws IOException {
      return Files.readAllLines(root.resolve("trace")).stream()
          .filter(line -> line.contains(follower().toString()) || line.matches("\\d+ +sync.*"))
          .filter(line -> !line.matches(".*(raft-meta|in_use[.]lock).*"))
          .map(line -> shorten(line).replaceAll("^\\d+ +|(, \"\"|\\) += | <unfinished).*", ""))
          .map(line -> line.replaceAll("\\(\\d*", " ").replaceAll("[<>\",]", ""))
          .toList();
    }

    String shorten(String text) {
      return text.replace(follower() + "/", "").replaceAll("snapshot-[-0-9a-f]{36}", "snapshot-ID");
    }
  }

  /** Counts the writes. It keeps its snapshots in Ratis's own storage class, and syncs them. */
  private static final class Counter extends BaseStateMachine {
    private final SimpleStateMachineStorage storage = new SimpleStateMachineStorage();
    private final boolean syncsReceivedFiles;
    private Path incoming;
    private volatile int count;

    Counter(boolean syncsReceivedFiles) {
      this.syncsReceivedFiles = syncsReceivedFiles;
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage raftStorage)
        throws IOException {
      super.initialize(server, group, raftStorage);
      storage.init(raftStorage);
      incoming = raftStorage.getStorageDir().getTmpDir().toPath();
      reinitialize();
    }

    @Override
    public synchronized void reinitialize() throws IOException {
      getLifeCycle().transition(State.STARTING);
      SingleFileSnapshotInfo snapshot = storage.loadLatestSnapshot();
      if (snapshot != null) {
        try (var in =
            new DataInputStream(new FileInputStream(snapshot.getFile().getPath().toFile()))) {
          count = in.readInt();
        }
        setLastAppliedTermIndex(snapshot.getTermIndex());
      }
      getLifeCycle().transition(State.RUNNING);
    }

    /** Ratis calls this after the last chunk of a snapshot, and before the renames. */
    @Override
    public synchronized void pause() {
      getLifeCycle().transition(State.PAUSING);
      getLifeCycle().transition(State.PAUSED);
      if (syncsReceivedFiles) {
        syncReceivedFiles();
      }
    }

    private void syncReceivedFiles() {
      try {
        for (Path file : files(incoming, "snapshot[.][0-9_]+")) {
          try (FileChannel channel = FileChannel.open(file)) {
            channel.force(true);
          }
        }
      } catch (IOException error) {
        throw new UncheckedIOException(error);
      }
    }

    @Override
    public SimpleStateMachineStorage getStateMachineStorage() {
      return storage;
    }

    @Override
    public synchronized long takeSnapshot() throws IOException {
      TermIndex position = getLastAppliedTermIndex();
      File file = storage.getSnapshotFile(position.getTerm(), position.getIndex());
      try (var out = new DataOutputStream(new AtomicFileOutputStream(file))) {
        out.writeInt(count);
      }
      MD5FileUtil.computeAndSaveMd5ForFile(file);
      storage.loadLatestSnapshot();
      return position.getIndex();
    }

    @Override
    public synchronized CompletableFuture<Message> applyTransaction(TransactionContext context) {
      count++;
      updateLastAppliedTermIndex(TermIndex.valueOf(context.getLogEntry()));
      return CompletableFuture.completedFuture(Message.EMPTY);
    }
  }
}
