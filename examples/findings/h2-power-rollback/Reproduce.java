import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Traces the writes of one commit in H2, and opens files in which only some of them arrived. */
public final class Reproduce {
  private static final int PAGE = 4096;
  private static final int HEADER_BYTES = 2 * PAGE;
  private static final int MOST_ROWS = 1500;
  private static final int COMMITS_IN_PLACE = 100;

  /** H2 reuses the space of old data after this time. Its default is 45 s. */
  private static final int RETENTION_MS = 1000;

  private static final Pattern WRITE = Pattern.compile("pwrite64\\(.*, (\\d+), (\\d+)");

  public static void main(String[] args) throws Exception {
    if (args.length > 0) {
      write(Path.of(args[0]));
      return;
    }
    Path folder = Files.createTempDirectory("h2-");
    try {
      traceWriter(folder);
      printLastCommit(folder);
      byte[] before = Files.readAllBytes(folder.resolve("before"));
      byte[] after = Files.readAllBytes(folder.resolve("after"));
      System.out.println(
          "The file is opened after a power failure. Of these writes, the disk has:");
      open(folder, "only the header", withHeader(before, after));
      open(folder, "nothing (control)", before);
      open(folder, "only the chunk (control)", withHeader(after, before));
      open(folder, "both (control)", after);
    } finally {
      try (Stream<Path> paths = Files.walk(folder)) {
        paths.sorted(Comparator.reverseOrder()).forEach(path -> path.toFile().delete());
      }
    }
  }

  private static void traceWriter(Path folder) throws IOException, InterruptedException {
    ProcessBuilder strace =
        new ProcessBuilder("strace", "-f", "--seccomp-bpf", "-e", "trace=pwrite64,fsync");
    strace.command().addAll(List.of("-o", folder.resolve("trace").toString()));
    strace.command().addAll(List.of("java", "-cp", System.getProperty("java.class.path")));
    strace.command().addAll(List.of("Reproduce.java", folder.toString()));
    if (strace.inheritIO().start().waitFor() != 0) {
      throw new IllegalStateException("The writer has failed.");
    }
  }

  /** Commits rows, and keeps copies of the file from before and after the last commit. */
  private static void write(Path folder) throws Exception {
    Path file = folder.resolve("db.mv.db");
    Statement sql = connect(folder.resolve("db")).createStatement();
    sql.execute("SET RETENTION_TIME " + RETENTION_MS);
    sql.execute("CREATE TABLE entries (id INT PRIMARY KEY, content VARCHAR)");
    // A large row that is deleted again leaves free space near the start of the file.
    sql.execute("INSERT INTO entries VALUES (0, REPEAT('x', 3000000))");
    sql.execute("CHECKPOINT SYNC");
    sql.execute("DELETE FROM entries");
    int grownAt = 0;
    for (int rows = 1; rows <= MOST_ROWS; rows++) {
      Thread.sleep(RETENTION_MS / 200);
      long size = Files.size(file);
      byte[] before = rows > grownAt + COMMITS_IN_PLACE ? Files.readAllBytes(file) : null;
      commit(sql, rows);
      if (Files.size(file) != size) {
        grownAt = rows;
        continue;
      }
      // While H2 reuses space, at least one commit in about 20 also writes the header.
      byte[] after = before == null ? null : Files.readAllBytes(file);
      if (after != null && !Arrays.equals(before, 0, PAGE, after, 0, PAGE)) {
        Files.write(folder.resolve("before"), before);
        Files.write(folder.resolve("after"), after);
        System.out.println(
            (rows - 1) + " rows are committed and synced. The next commit does this:");
        Runtime.getRuntime().halt(0);
      }
    }
    throw new IllegalStateException("No commit has written the header.");
  }

  private static void commit(Statement sql, int id) throws SQLException {
    sql.execute("INSERT INTO entries VALUES (" + id + ", REPEAT('" + id + "', 1000))");
    sql.execute("CHECKPOINT SYNC");
  }

  /** Prints the calls after the last sync but one. */
  private static void printLastCommit(Path folder) throws IOException {
    StringBuilder calls = new StringBuilder();
    String last = "";
    for (String line : Files.readAllLines(folder.resolve("trace"))) {
      Matcher write = WRITE.matcher(line);
      if (write.find()) {
        long first = Long.parseLong(write.group(2)) / PAGE;
        long end = first + Long.parseLong(write.group(1)) / PAGE;
        calls.append("  write pages %d to %d%n".formatted(first, end - 1));
      } else if (line.contains("fsync(")) {
        last = calls + "  fsync";
        calls.setLength(0);
      }
    }
    System.out.println(last);
  }

  /** Returns a copy of a file with the header of another. */
  private static byte[] withHeader(byte[] file, byte[] headerSource) {
    byte[] mixed = file.clone();
    System.arraycopy(headerSource, 0, mixed, 0, HEADER_BYTES);
    return mixed;
  }

  private static void open(Path folder, String arrived, byte[] content) throws IOException {
    Path copy = Files.createTempDirectory(folder, "copy-");
    Files.write(copy.resolve("db.mv.db"), content);
    try (Connection connection = connect(copy.resolve("db"))) {
      ResultSet result = connection.createStatement().executeQuery("SELECT content FROM entries");
      int rows = 0;
      while (result.next()) {
        rows++;
      }
      System.out.println("  " + arrived + ": " + rows + " rows");
    } catch (SQLException error) {
      System.out.println("  " + arrived + ": " + error.getMessage());
    }
  }

  private static Connection connect(Path database) throws SQLException {
    return DriverManager.getConnection("jdbc:h2:" + database);
  }
}
