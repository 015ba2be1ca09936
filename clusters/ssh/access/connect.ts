import type { Readable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import type Ssh2 from 'ssh2';
import type { Client, ConnectConfig, ServerHostKeyAlgorithm } from 'ssh2';
import {
  asControl,
  FaultlineError,
  messageOf,
  shellWord,
  stretched,
  timeoutHint,
  type HostAccess,
} from '../../../src/internal.js';
import { describeAddress, parseAddress, type HostAddress } from './address.js';
import { identities, type Identity } from './identities.js';
import { SharedJump } from './jump.js';
import {
  fingerprint,
  judgeHost,
  knownName,
  knownTypes,
  readKnownHosts,
  usualKnownHosts,
  type KeyVerdict,
  type KnownKey,
} from './known-hosts.js';
import { keySettings } from './ssh-config.js';
import { orTimeout } from '../../shared/async.js';

/** The connection timeout. An established connection is dropped after three unanswered keepalives. */
const READY_MS = 15_000;
const KEEPALIVE_MS = 2000;
const KEEPALIVES = 3;

const ALGORITHMS: readonly ServerHostKeyAlgorithm[] = [
  'ssh-ed25519',
  'ecdsa-sha2-nistp256',
  'ecdsa-sha2-nistp384',
  'ecdsa-sha2-nistp521',
  'rsa-sha2-512',
  'rsa-sha2-256',
];

/** The pauses before further tries at a host that hangs up at once, as sshd does beyond MaxStartups. */
const RETRY_MS = [200, 500, 1000, 2000, 4000];

/** The credentials shared by all connections of a run. */
export interface Credentials {
  /** The keys for each host, by `describeAddress`. */
  readonly identities: ReadonlyMap<string, readonly Identity[]>;
  readonly known: readonly KnownKey[];
  /** The known_hosts file to mention in hints. */
  readonly knownFile: string;
  readonly jump?: { readonly name: string; readonly shared: SharedJump };
}

/** Reads keys and known hosts. Throws FaultlineError (usage) `ssh-key`, `known-hosts` or `bad-host`. */
export async function credentialsOf(
  access: Omit<HostAccess, 'hosts'>,
  hosts: readonly HostAddress[],
  environment = process.env,
): Promise<Credentials> {
  const jump = access.jump === undefined ? undefined : parseAddress(access.jump);
  const keys = [...hosts, ...(jump === undefined ? [] : [jump])].map(async (address) => {
    const settings = await keySettings(address, access.key, environment);
    return [describeAddress(address), await identities(settings, await ssh2())] as const;
  });
  const direct = {
    identities: new Map(await Promise.all(keys)),
    known: readKnownHosts(access.knownHosts === undefined ? usualKnownHosts() : [access.knownHosts]),
    knownFile: access.knownHosts ?? '~/.ssh/known_hosts',
  };
  if (jump === undefined) return direct;
  return { ...direct, jump: { name: describeAddress(jump), shared: new SharedJump(() => connect(jump, direct)) } };
}

/** Connects, through the jump host if there is one. Throws FaultlineError `host-key`, `ssh-login` or `ssh-connect`. */
export async function connect(address: HostAddress, credentials: Credentials): Promise<Client> {
  for (const pauseMs of RETRY_MS) {
    try {
      return await connectOnce(address, credentials);
    } catch (error) {
      if (!(error instanceof Dropped && error.address === address)) throw error;
      await sleep(pauseMs);
    }
  }
  return connectOnce(address, credentials);
}

/** A host accepted the connection, and closed it before it showed its key. */
class Dropped extends FaultlineError {
  constructor(
    readonly address: HostAddress,
    cause: Error,
  ) {
    super('ssh-connect', `${describeAddress(address)}: cannot connect over SSH: ${cause.message}`, {
      cause,
      hint: 'Check that sshd listens on this port, and that it is not turning logins away (MaxStartups, fail2ban).',
    });
  }
}

async function connectOnce(address: HostAddress, credentials: Credentials): Promise<Client> {
  if (credentials.jump === undefined) return connectTo(address, credentials);
  const { name: jumpName, shared } = credentials.jump;
  const { client: jump, release } = await shared.use();
  try {
    const forwarded = new Promise<Readable>((resolve, reject) => {
      jump.forwardOut('127.0.0.1', 0, address.host, address.port, (error, stream) =>
        error === undefined ? resolve(stream) : reject(error),
      );
    });
    const way = await inTime('forwarding the connection', forwarded, READY_MS).catch((cause: unknown) => {
      throw new FaultlineError(
        'ssh-connect',
        `${describeAddress(address)}: ${jumpName} cannot reach it: ${messageOf(cause)}`,
        { cause },
      );
    });
    const client = await connectTo(address, credentials, way);
    return client.once('close', release).once('error', release);
  } catch (error) {
    release();
    throw error;
  }
}

const keysFor = (address: HostAddress, credentials: Credentials): readonly Identity[] =>
  credentials.identities.get(describeAddress(address)) ?? [];

async function connectTo(address: HostAddress, credentials: Credentials, sock?: Readable): Promise<Client> {
  const { Client } = await ssh2();
  const { host, port } = address;
  const shown: { verdict?: KeyVerdict; key?: Buffer } = {};
  const typesAt = (at: number) => algorithmsOf(knownTypes(credentials.known, knownName(host, at)));
  // An entry without the port may be for another sshd on that host, so its types are only preferred.
  const types =
    typesAt(port).length > 0 || typesAt(22).length === 0
      ? typesAt(port)
      : [...new Set([...typesAt(22), ...ALGORITHMS])];
  const config: ConnectConfig = {
    host: address.host,
    port: address.port,
    username: address.user,
    readyTimeout: stretched(READY_MS),
    keepaliveInterval: stretched(KEEPALIVE_MS),
    keepaliveCountMax: KEEPALIVES,
    authHandler: keysFor(address, credentials).map(({ method }) => method(address.user)),
    hostVerifier: (key: Buffer): boolean => {
      shown.key = key;
      shown.verdict = judgeHost(credentials.known, host, port, key);
      return shown.verdict.kind === 'known';
    },
    ...(types.length === 0 ? {} : { algorithms: { serverHostKey: [...types] } }),
    ...(sock === undefined ? {} : { sock }),
  };
  const client = new Client();
  return new Promise((resolve, reject) => {
    client.once('ready', () => resolve(client));
    // This listener stays attached, because an unhandled error would crash the process. Callers watch for `close`.
    client.on('error', (cause: Error & { readonly level?: string }) => {
      client.destroy();
      reject(failureOf(address, credentials, shown, cause));
    });
    client.once('close', () => reject(failureOf(address, credentials, shown, new Error('the connection was closed'))));
    asControl(() => client.connect(config));
  });
}

function failureOf(
  address: HostAddress,
  credentials: Credentials,
  { verdict, key }: { readonly verdict?: KeyVerdict; readonly key?: Buffer },
  cause: Error & { readonly level?: string },
): FaultlineError {
  const where = describeAddress(address);
  if (verdict !== undefined && verdict.kind !== 'known' && key !== undefined)
    return keyRefusal(address, credentials, verdict, key);
  const keys = keysFor(address, credentials).map(({ name }) => name);
  if (/too many authentication failures/i.test(cause.message))
    return new FaultlineError(
      'ssh-login',
      `${where}: the host hung up after too many wrong keys; there are ${keys.length} to try`,
      {
        cause,
        hint:
          'Name the right one with --ssh-key, or with IdentityFile in ~/.ssh/config. ' +
          'For a key in the agent, its .pub file is enough.',
      },
    );
  if (cause.level === 'client-authentication') {
    const tried = keys.join(', ');
    return new FaultlineError('ssh-login', `${where}: no key was accepted; tried: ${tried}`, {
      cause,
      hint:
        `Put the public key into the host's ~/.ssh/authorized_keys (ssh-copy-id), ` +
        `or use another user (user@${address.host}) or key (--ssh-key).`,
    });
  }
  if (/no matching host key format/i.test(cause.message)) {
    return new FaultlineError('host-key', `${where}: the host offers none of the key types in known_hosts`, {
      cause,
      hint:
        `If the host was reinstalled, run ssh-keygen -R ${shellWord(knownName(address.host, address.port))}, ` +
        'and add its new key.',
    });
  }
  if (key === undefined && /before handshake|ECONNRESET|EPIPE|was closed/.test(cause.message))
    return new Dropped(address, cause);
  const trySsh = 'Check that `ssh` connects from this machine with the same host, port and key.';
  return new FaultlineError('ssh-connect', `${where}: cannot connect over SSH: ${cause.message}`, {
    cause,
    hint: cause.level === 'client-timeout' ? `${trySsh} ${timeoutHint()}` : trySsh,
  });
}

function keyRefusal(
  address: HostAddress,
  { knownFile }: Credentials,
  verdict: KeyVerdict,
  key: Buffer,
): FaultlineError {
  const where = describeAddress(address);
  const print = fingerprint(key);
  const add = `ssh-keyscan -p ${address.port} ${shellWord(address.host)} >> ${knownFile}`;
  switch (verdict.kind) {
    case 'changed':
      return new FaultlineError(
        'host-key',
        `${where}: its key (${print}) differs from the one in ${verdict.at}: ` +
          'the host was reinstalled, or the connection is being intercepted',
        {
          hint:
            `If the host was reinstalled, run ssh-keygen -R ${shellWord(knownName(address.host, address.port))} -f ` +
            `${knownFile}, then ${add}`,
        },
      );
    case 'revoked':
      return new FaultlineError('host-key', `${where}: its key (${print}) is revoked in ${verdict.at}`);
    default:
      return new FaultlineError('host-key', `${where}: its key (${print}) is not known`, {
        hint:
          'If this matches the fingerprint shown on the host (ssh-keygen -lf ' +
          `/etc/ssh/ssh_host_ed25519_key.pub), add it: ${add}`,
      });
  }
}

/** The signature algorithms for these key types. */
function algorithmsOf(types: readonly string[]): readonly ServerHostKeyAlgorithm[] {
  return ALGORITHMS.filter((algorithm) => types.includes(algorithm.startsWith('rsa-') ? 'ssh-rsa' : algorithm));
}

/** Loads ssh2 lazily, because most commands do not need it. */
async function ssh2(): Promise<typeof Ssh2> {
  return (await import('ssh2')).default;
}

/** Awaits work on a host, or throws FaultlineError `ssh-timeout` naming `what`. */
export async function inTime<T>(what: string, work: Promise<T>, ms: number): Promise<T> {
  return orTimeout(work, ms, (limitMs) => {
    const message = `${what}: did not finish within ${limitMs / 1000} s`;
    return new FaultlineError('ssh-timeout', message, { hint: timeoutHint() });
  });
}
