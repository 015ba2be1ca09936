import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/** Holds text in RocksDB, and syncs every write. A tab separates the key and value of a pair. */
final class Store {
  /** RocksDB has no smaller memtable. With the default size, a test would never reach a flush. */
  private static final long MEMTABLE_BYTES = 64 << 10;

  private final RocksDB db;
  private final WriteOptions synced;

  Store(String folder) throws RocksDBException {
    RocksDB.loadLibrary();
    Options options = new Options().setCreateIfMissing(true).setWriteBufferSize(MEMTABLE_BYTES);
    db = RocksDB.open(options, folder);
    synced = new WriteOptions().setSync(true);
  }

  Optional<String> read(String key) throws RocksDBException {
    return Optional.ofNullable(db.get(bytes(key))).map(Store::text);
  }

  void write(String key, String value) throws RocksDBException {
    db.put(synced, bytes(key), bytes(value));
  }

  void delete(String key) throws RocksDBException {
    db.delete(synced, bytes(key));
  }

  List<String> scan(String from, String to, int limit, boolean backward) throws RocksDBException {
    try (Slice lower = new Slice(bytes(from));
        Slice upper = new Slice(bytes(to));
        ReadOptions range = new ReadOptions();
        RocksIterator cursor =
            db.newIterator(range.setIterateLowerBound(lower).setIterateUpperBound(upper))) {
      Runnable begin = backward ? cursor::seekToLast : cursor::seekToFirst;
      Runnable step = backward ? cursor::prev : cursor::next;
      List<String> pairs = new ArrayList<>();
      for (begin.run(); cursor.isValid() && pairs.size() < limit; step.run()) {
        pairs.add(text(cursor.key()) + "\t" + text(cursor.value()));
      }
      // An error ends an iteration just as the last key does, and only this call throws it.
      cursor.status();
      return pairs;
    }
  }

  /** Writes the pairs and deletes the keys that have no value, all at once. */
  void batch(List<String> changes) throws RocksDBException {
    try (WriteBatch batch = new WriteBatch()) {
      for (String change : changes) {
        String[] words = change.split("\t");
        if (words.length == 1) {
          batch.delete(bytes(words[0]));
        } else {
          batch.put(bytes(words[0]), bytes(words[1]));
        }
      }
      db.write(synced, batch);
    }
  }

  /** Flushes the memtable, and compacts all tables. */
  void compact() throws RocksDBException {
    db.compactRange();
  }

  void close() {
    db.close();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private static String text(byte[] bytes) {
    return new String(bytes, UTF_8);
  }
}
