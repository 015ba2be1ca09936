/** Tells which services of an application keep data, and whether that data outlasts a kill. */
import type { Candidate } from '../candidate.js';
import type { Classified, Group } from '../kinds.js';
import { settingOf } from '../settings.js';

/** The settings with which a database no longer writes a commit to its disk before it answers. */
const UNSAFE: Readonly<Record<string, RegExp>> = {
  postgres: /(?<![a-z])(synchronous[_-]commit|fsync)(?:\s*[=:]\s*|\s+to\s+|\s+)['"]?(off|false|no|0)\b/i,
  mariadb: /(innodb[_-]flush[_-]log[_-]at[_-]trx[_-]commit|storage[_-]engine)[\s=]+['"]?(0|2|myisam|memory)\b/i,
};
const POOL = /bouncer|pgcat|proxysql|haproxy/;
const DATA_FOLDER = /(data|\bdb|sqlite\d?|storage|uploads?|media)(\/|$)/;
const EMBEDDED_DATABASE = /sqlite|^file:|\.db$|jdbc:h2/i;

/** Whether a service only passes on the connections to a database. */
export const isPool = ({ name, image, database }: Classified): boolean =>
  database === undefined && POOL.test(`${name} ${image}`);

/** Whether a service of the application has files of its own. A mount of its sources is no sign of that. */
export function keepsFiles({ storage, env }: Classified): boolean {
  const hasDataFolder = storage?.mounts.some(({ target }) => DATA_FOLDER.test(target)) === true;
  return hasDataFolder || Object.values(env).some((value = '') => EMBEDDED_DATABASE.test(value));
}

/** Why a kill may cost a dependency data that it has acknowledged. `settings` is the text of its settings and files. */
export function whyDataIsAtRisk(service: Classified, settings: string, all: Group): string | undefined {
  if (isPool(service)) return undefined;
  const product = service.isKnownByPort ? '' : (service.database?.name ?? '');
  const unsafe = UNSAFE[product];
  if (product !== 'redis' && unsafe === undefined) return 'it is not known to keep its data';
  if (mayFailOver(service, all)) return 'a failover may lose data';
  if (unsafe === undefined) return whyRedisLosesData(service);
  const [, setting, value] = unsafe.exec(settings) ?? [];
  return setting && `with ${setting}=${value}, it may lose data`;
}

function mayFailOver({ database, usesCoordinator, image }: Classified, all: Group): boolean {
  const isWatched = all.some((other) => other.kind === 'voter' && (other.watches ?? other.database) === database);
  return isWatched || usesCoordinator || /repmgr/.test(image);
}

/** Whether the settings with which a Redis starts turn its append-only file on. */
export function startsWithAppendOnly(service: Candidate): boolean {
  const { REDIS_AOF_ENABLED, VALKEY_AOF_ENABLED } = service.env;
  const byDefault = service.image.includes('bitnami') ? (REDIS_AOF_ENABLED ?? VALKEY_AOF_ENABLED ?? 'yes') : 'no';
  return (redisSetting(service, 'appendonly') ?? byDefault) === 'yes';
}

function whyRedisLosesData(service: Classified): string | undefined {
  if (!startsWithAppendOnly(service)) return 'it has no appendonly, so it would lose data';
  // With `everysec`, Redis answers a write but holds it back in memory for as long as an fsync is under way.
  if (redisSetting(service, 'appendfsync') !== 'always') return 'without appendfsync always, it may lose data';
  return undefined;
}

/** Some images take the server's options from a variable. */
function redisSetting(service: Candidate, key: string): string | undefined {
  const options = Object.entries(service.env).filter(([name]) => /^(REDIS|VALKEY)_(ARGS|EXTRA_FLAGS)$/.test(name));
  const inVariable = RegExp(`--${key} (\\S+)`).exec(options.map(([, value]) => value).join(' '))?.[1];
  const value = [settingOf(service, `--${key}`), inVariable, settingOf(service, key)].find(Boolean);
  return value?.replaceAll(/["']/g, '').toLowerCase();
}
