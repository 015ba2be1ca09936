import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.h2.api.ErrorCode;

/** Runs statements on a table with a text primary key, at H2's default level, READ COMMITTED. */
final class Table {
  /** Says that a transaction has met another one and was rolled back. */
  static final class RolledBack extends Exception {
    RolledBack(SQLException conflict) {
      super("The transaction was rolled back after error " + conflict.getErrorCode(), conflict);
    }
  }

  private static final Set<Integer> CONFLICTS =
      Set.of(
          ErrorCode.CONCURRENT_UPDATE_1,
          ErrorCode.DEADLOCK_1,
          ErrorCode.DUPLICATE_KEY_1,
          ErrorCode.LOCK_TIMEOUT_1);
  private static final int WORDS_PER_STEP = 3;

  private final Connection connection;

  Table(Connection connection) {
    this.connection = connection;
  }

  void create() throws SQLException {
    update("CREATE TABLE IF NOT EXISTS entries (id VARCHAR PRIMARY KEY, content VARCHAR NOT NULL)");
  }

  /** Forces all commits to disk. By default, H2 writes them later and does not sync them. */
  void sync() throws SQLException {
    update("CHECKPOINT SYNC");
  }

  Optional<String> read(String key) throws SQLException {
    return query("SELECT content FROM entries WHERE id = ?", key);
  }

  void write(String key, String value) throws SQLException {
    update("MERGE INTO entries KEY (id) VALUES (?, ?)", key, value);
  }

  void delete(String key) throws SQLException {
    update("DELETE FROM entries WHERE id = ?", key);
  }

  boolean compareAndSet(String key, String from, String to) throws SQLException {
    return update("UPDATE entries SET content = ? WHERE id = ? AND content = ?", to, key, from) > 0;
  }

  /** Runs steps that consist of an action, a key and an argument, and returns what they read. */
  List<String> transact(List<String> words) throws SQLException, RolledBack, InterruptedException {
    connection.setAutoCommit(false);
    List<String> reads = new ArrayList<>();
    try {
      for (int i = 0; i < words.size(); i += WORDS_PER_STEP) {
        String action = words.get(i);
        String key = words.get(i + 1);
        String argument = words.get(i + 2);
        switch (action) {
          case "r" -> reads.add(read(key).orElse(""));
          case "r-for-update" -> reads.add(readForUpdate(key));
          case "append" -> append(key, argument);
          case "pause" -> Thread.sleep(Long.parseLong(argument));
          default -> throw new IllegalArgumentException("There is no step " + action);
        }
      }
    } catch (SQLException error) {
      connection.rollback();
      if (CONFLICTS.contains(error.getErrorCode())) {
        throw new RolledBack(error);
      }
      throw error;
    }
    connection.commit();
    return reads;
  }

  private String readForUpdate(String key) throws SQLException {
    Optional<String> content = query("SELECT content FROM entries WHERE id = ? FOR UPDATE", key);
    if (content.isEmpty()) {
      // FOR UPDATE locks only rows that exist, so an empty row has to hold the lock.
      insert(key, "");
    }
    return content.orElse("");
  }

  private void append(String key, String suffix) throws SQLException {
    int rows = update("UPDATE entries SET content = content || ? WHERE id = ?", suffix, key);
    if (rows == 0) {
      insert(key, suffix);
    }
  }

  private void insert(String key, String content) throws SQLException {
    update("INSERT INTO entries VALUES (?, ?)", key, content);
  }

  private Optional<String> query(String sql, String key) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      statement.setString(1, key);
      ResultSet rows = statement.executeQuery();
      return rows.next() ? Optional.of(rows.getString(1)) : Optional.empty();
    }
  }

  private int update(String sql, String... parameters) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      for (int i = 0; i < parameters.length; i++) {
        statement.setString(i + 1, parameters[i]);
      }
      return statement.executeUpdate();
    }
  }
}
