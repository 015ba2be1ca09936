const words = (list: string): RegExp => new RegExp(`^(${list.trim().split(/\s+/).join('|')})$`);

/** A part that says that the value is a secret. Some are glued to a prefix, as in PGPASSWORD and DBPWD. */
const SECRET = words(`.*PASS(WORD|WD|PHRASE|CODE)(?!LESS|FILE).* (?!BY|COM|SUR).*PASS .*PWD PW .*SECRETS? .*TOKENS?
  .*COOKIE .*CREDENTIALS? CREDS SALT PEPPER PSK`);
/** These say so only at the end of a name, because AUTH_HOST and KEY_COLUMN are settings. */
const LAST = words('(?!(MON|DON|TUR|HOC|HOT|VAL|PUB|PUBLIC)KEY).*KEYS? (?!(O|NO)AUTH).*AUTH PAT');
/** After a secret part, these make the name that of a setting, as in PASSWORD_MIN_LENGTH. */
export const SETTING =
  words(`MIN MAX MINIMUM MAXIMUM LENGTH LEN SIZE BITS COUNT LIMIT ROUNDS ITERATIONS COST ATTEMPTS TTL AGE
  EXP EXPIR.* LIFE.* VALIDITY TIME(OUT)? DURATION INTERVAL PERIOD SECONDS MINUTES HOURS DAYS MS METHODS? MODE TYPE ALG.*
  ENCRYPTION ENCODING SCHEME POLICY PLUGIN PROVIDER DRIVER FORMAT VERSION ENABLED? DISABLED? REQUIRED? FILE(NAME)? PATH
  DIR(ECTORY)? LOCATION URL URI ENDPOINT HOST PORT DOMAIN NAME HEADER PREFIX ISSUER AUDIENCE SECURE SAMESITE COMMAND`);
/** Keys and tokens that are not secret. */
export const PUBLIC =
  /(PUBLIC|PUB|ROUTING|PARTITION|PRIMARY|FOREIGN|SORT|CACHE|SHARD|GPG)_KEYS?$|INITIAL_CLUSTER_TOKEN$/;
export const WORKING_FOLDER = /^(OLD)?PWD$/;
/** The parts of a name such as `password-file.txt` that say nothing about its content. */
const EMPTY_WORDS = /[-_.]?file|\.txt$/gi;
const LOGIN_LISTS = ['userlist', '.netrc'];

/** Whether a variable or setting of this name holds a password. Only whole parts of the name count. */
export function isSecretName(name: string): boolean {
  if (WORKING_FOLDER.test(name) || name.length > 200) return false;
  const parts = partsOf(name);
  const at = parts.findLastIndex((part, i) => SECRET.test(part) || (i === parts.length - 1 && LAST.test(part)));
  return at >= 0 && !PUBLIC.test(parts.join('_')) && !parts.slice(at + 1).some((part) => SETTING.test(part));
}

/** Whether a file of this name holds nothing but secrets, unless it is code or settings. */
export function isSecretFileName(fileName: string): boolean {
  const name = fileName.replace(EMPTY_WORDS, '');
  return isSecretName(name) || LOGIN_LISTS.includes(name);
}

/** Words that logs contain anyway, among them the usual passwords of development setups. */
const COMMON = words(`access account admin administrator alpine application auth backup basic bitnami cache change check
  client cluster compose config connect connection container create data database debian debug default delete demo
  deploy develop development disabled docker elastic empty enabled error etcd example failed false faultline file
  follower galera group guest hello index internal key keycloak leader linux local localhost login main manager mariadb
  master md5 member memory message minio mongo mongodb monitor mysql nats network node nopass number openssl operator
  optional pass passwd password patroni plain port postgres postgresql primary private production project proxy public
  query queue rabbit rabbitmq ready redis repl replica replication replicator repmgr request required root sample
  scram-sha-256 second secondary secret secrets secure select sentinel server service session simple slave socket
  source staging standby start started status storage store stream string super superuser system table testing timeout
  token trust ubuntu unknown update user username users valkey value version warning welcome worker world write`);

/** Whether a password is so ordinary that hiding it everywhere would garble a text, and thereby give it away. */
export function isOrdinary(password: string): boolean {
  if (/^\d{6,8}$/.test(password)) return isUsualNumber(password);
  return /^(.{1,3}|[a-z]{4}|\d{1,5})$/i.test(password) || COMMON.test(password.toLowerCase());
}

/** Such as 123456, 111111, 500000 and 1048576. */
function isUsualNumber(digits: string): boolean {
  const isRow = '01234567890 9876543210'.includes(digits);
  return isRow || /^(\d{1,3})\1+$|0000$/.test(digits) || Number.isInteger(Math.log2(Number(digits)));
}

/** The words of a name in capitals: `API` and `KEY` for `apiKey`. */
export function partsOf(name: string): readonly string[] {
  const separated = name.replace(/([a-z])([A-Z])/g, '$1_$2');
  return separated.toUpperCase().match(/[A-Z]+/g) ?? [];
}
