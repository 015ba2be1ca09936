import { isRecord, type Node } from '../../src/internal.js';
import type { Topology } from '../sql/server.js';
import { codeOf, type Account, type Sql } from '../sql/session.js';

/** The settings that Patroni shares among its members. */
export interface Patroni {
  /** The seconds until the lease of a silent primary ends, and between two looks at it. */
  readonly ttl: number;
  readonly loopWait: number;
  /** Undefined if the account may not read the settings. The times are then Patroni's defaults. */
  readonly isSynchronous: boolean | undefined;
  readonly isPaused: boolean;
}

/** Patroni always passes these on the command line, which any account can see. Hardly anyone else passes them all. */
const STARTED_BY_PATRONI = `SELECT count(*) = 4 AS found FROM pg_settings WHERE source = 'command line'
  AND name IN ('cluster_name', 'max_prepared_transactions', 'track_commit_timestamp', 'wal_log_hints')`;
/** Patroni's REST API has the same content, but its port may be out of reach or need a certificate. */
const SHARED_SETTINGS = `SELECT pg_read_file('patroni.dynamic.json')::json AS settings`;

const USUAL_FILES = ['/etc/patroni.yml', '/etc/patroni/patroni.yml', '/etc/patroni/config.yml', '/patroni.yml'];

/** Returns Patroni's settings if it has started this server. */
export async function patroniAt(sql: Sql): Promise<Patroni | undefined> {
  if ((await sql(STARTED_BY_PATRONI)).rows[0]?.['found'] !== true) return undefined;
  const settings = await sql(SHARED_SETTINGS).then(
    ({ rows }) => rows[0]?.['settings'],
    (error: unknown) => {
      // The account is no superuser, or Patroni has not written the file.
      if (!/^(42501|58P01)$/.test(codeOf(error))) throw error;
    },
  );
  const isOn = (name: string): boolean => /^(true|on|yes|1|quorum)$/i.test(String(at(settings, name)));
  return {
    ttl: Number(at(settings, 'ttl')) || 30,
    loopWait: Number(at(settings, 'loop_wait')) || 10,
    isSynchronous: settings === undefined ? undefined : isOn('synchronous_mode'),
    isPaused: isOn('pause'),
  };
}

/** What Patroni adds to a primary with standbys. `waits` tells whether commits wait for one of them. */
export function underPatroni(
  { ttl, loopWait, isSynchronous, isPaused }: Patroni,
  waits: boolean,
): Pick<Topology, 'summary' | 'failover' | 'detectionMs' | 'showsEarly'> {
  if (isPaused) return { summary: 'Patroni is paused, so it does not fail over.', failover: false };
  const seconds = ttl + loopWait;
  const basis = isSynchronous === undefined ? ' (by default; only a superuser can read its settings)' : '';
  const cause = isSynchronous === true ? 'commits do not wait (synchronous_commit)' : 'synchronous_mode is off';
  const promise =
    waits && isSynchronous !== false
      ? 'No acknowledged write may be lost. A deposed primary can serve old data, so reads may be stale.'
      : `A failover can lose acknowledged writes, because ${cause}.`;
  return {
    summary: `Patroni fails over within ${seconds} s${basis}. ${promise}`,
    failover: true,
    detectionMs: seconds * 1000,
    showsEarly: waits,
  };
}

/** The superusers in the configuration of Patroni or Spilo, as far as the containers reveal it. */
export async function configuredAccounts(nodes: readonly Node[]): Promise<readonly Account[]> {
  const { parse } = await import('yaml');
  const texts = nodes.flatMap(({ instance }) => {
    const { env = {}, argv = [] } = instance ?? {};
    const named = [...argv, ...Object.values(env)].join(' ').match(/(?<![^\s='"])\/[^\s'";]+\.ya?ml\b/g) ?? [];
    const files = [...new Set([...named, ...USUAL_FILES])].map(async (path) => instance?.readFile?.(path));
    return [...['PATRONI_CONFIGURATION', 'SPILO_CONFIGURATION'].map(async (name) => env[name]), ...files];
  });
  const found = texts.map(async (text): Promise<readonly Account[]> => {
    const configuration: unknown = parse((await text) ?? '', { schema: 'failsafe', logLevel: 'error' });
    const superuser = at(configuration, 'postgresql', 'authentication', 'superuser');
    const name = at(superuser, 'username');
    const user = name === undefined ? 'postgres' : name;
    const password = at(superuser, 'password');
    return typeof user === 'string' && typeof password === 'string' ? [{ user, password, database: 'postgres' }] : [];
  });
  // Most of these files do not exist, and a template need not be valid YAML.
  return (await Promise.all(found.map((accounts) => accounts.catch(() => [])))).flat();
}

/** The superusers that the images of Patroni and Spilo create unless a variable says otherwise. */
export function defaultAccounts(nodes: readonly Node[]): readonly Account[] {
  const names = nodes.flatMap(({ instance }) => Object.keys(instance?.env ?? {}));
  const passwords = [
    ...(names.some((name) => name.startsWith('PATRONI_')) ? ['postgres'] : []),
    ...(names.some((name) => /^(SPILO_|PGROOT$)/.test(name)) ? ['zalando'] : []),
  ];
  return passwords.map((password) => ({ user: 'postgres', password, database: 'postgres' }));
}

function at(value: unknown, ...path: readonly string[]): unknown {
  return path.reduce((inner, key) => (isRecord(inner) ? inner[key] : undefined), value);
}
