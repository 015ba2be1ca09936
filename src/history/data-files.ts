/** Guesses from their names what a program's files are for. A wrong guess never causes a violation. */

/** `server.pid`, `LOCK`, `db-shm`, `tmp_3`. */
const LOCK_OR_SCRATCH =
  /\.(pid|lock|sock|err|out|tmp|temp|new)$|-shm$|(^|\/)(pid|lock(\.\w+)?|__db\.\d+|te?mp[-_.][^/]*|ibtmp\d+)$/i;
/** `error.log`, `db-stdout.log.1`. */
const MESSAGES =
  /(^|[/_.-])(server|error|debug|info|access|slow|general|std(out|err)|messages?|output|audit|trace|app)\.log/i;
/** `mongod.log`, or the `LOG` of LevelDB and RocksDB. */
const MESSAGES_OF_DATABASE = /(^|\/)(LOG(\.old.*)?|(mysqld?|mariadb|mongod|postgresql|redis|etcd|nats)[^/]*\.log)$/;
/** `accounts.ibd`, `base/5/16384`, `pg_xact/0000`, `diagnostic.data/metrics`. */
const TABLE_OR_METADATA =
  /\.ibd$|(^|\/)((_meta_|diagnostic\.data)\/.+|ibdata\d+|undo_?\d+|base\/\d+\/[^/]+|global\/[^/]+|pg_(?!wal)\w+\/.+)$/;
/** The Raft log of a JetStream consumer, which holds positions but no messages. */
const CONSUMER_LOG = /\/_js_\/C-R\d/;

/** Files in which no write is safe when it is acknowledged: messages, locks, scratch files and tables behind a log. */
const NOT_DATA = [LOCK_OR_SCRATCH, MESSAGES, MESSAGES_OF_DATABASE, TABLE_OR_METADATA, CONSUMER_LOG];
/** `pg_wal/0001`, `appendonly.aof`, `000003.log`, `commitlog`. */
const JOURNAL = /wal|journal|redo|ib_logfile|\.aof$|\.blk$|(^|\/)(\d+\.|(data|commit|txn|raft)\W?)?log$/i;

/** Whether a program may rely on the file to keep a write that it acknowledges. */
export function holdsData(path: string): boolean {
  return !NOT_DATA.some((pattern) => pattern.test(path));
}

/** Whether the file is a log of writes. Where there is one, it decides whether a write is durable. */
export function isJournal(path: string): boolean {
  return JOURNAL.test(path);
}
