/** Reads what the first packets of both sides agree on. It never looks at the user's name or password. */
import { Fields } from './fields.js';

const PROTOCOL_VERSION = 10;

export const CAPABILITY = {
  /** If a side leaves this out, it has MariaDB's capabilities too. */
  mysql: 1,
  zlib: 1 << 5,
  protocol41: 1 << 9,
  tls: 1 << 11,
  deprecateEof: 1 << 24,
  optionalMetadata: 1 << 25,
  zstd: 1 << 26,
  queryAttributes: 1 << 27,
  /** Only some of the clients that check the certificate say so. */
  checksCertificate: 1 << 30,
} as const;

export const MARIADB_CAPABILITY = { progress: 1, cacheMetadata: 1 << 4 } as const;

export interface Greeting {
  readonly version: string;
  /** Flags of `CAPABILITY` and of `MARIADB_CAPABILITY`. */
  readonly common: number;
  readonly mariadb: number;
}

/** The options that change the form of later packets. */
export interface Features {
  /** No EOF packet follows definitions, and an OK packet with the header of one ends the rows. */
  readonly omitsEof: boolean;
  readonly hasAttributes: boolean;
  /** A result may leave out the definitions of its columns. */
  readonly cachesMetadata: boolean;
}

export interface Agreement extends Features {
  readonly usesTls: boolean;
  /** The client may check the certificate only after the server has accepted its login. */
  readonly mayCheckLate: boolean;
  /** Why the statements cannot be read, as a clause about the client. */
  readonly obstacle: string | undefined;
}

export function readGreeting(payload: Buffer): Greeting {
  if (payload[0] !== PROTOCOL_VERSION) throw new RangeError('the server has not greeted');
  const versionEnd = payload.indexOf(0);
  const fields = new Fields(payload, versionEnd + 1);
  // The id of the connection, the first part of the challenge, and a filler.
  fields.skip(4 + 8 + 1);
  const low = fields.integer(2);
  // The character set and the status.
  fields.skip(1 + 2);
  const common = low | (fields.integer(2) << 16);
  // The length of the challenge, and a filler.
  fields.skip(1 + 6);
  const mariadb = common & CAPABILITY.mysql ? 0 : fields.integer(4);
  return { common, mariadb, version: payload.toString('latin1', 1, versionEnd) };
}

/** `payload` is the client's first: its request for TLS, or its login. Both begin alike. */
export function agree(greeting: Greeting, payload: Buffer, isLoopback: boolean): Agreement {
  const wanted = payload.readInt32LE(0);
  const common = wanted & greeting.common;
  const knowsMariadb = (common & CAPABILITY.protocol41) !== 0 && (wanted & CAPABILITY.mysql) === 0;
  const mariadb = knowsMariadb ? payload.readInt32LE(28) & greeting.mariadb : 0;
  const usesTls = (common & CAPABILITY.tls) !== 0;
  const mayCheckLate = usesTls && knowsMariadb && greeting.mariadb !== 0 && vouchesForCertificate(greeting.version);
  // Among the common drivers, only MariaDB's C library asks for progress reports. It checks by default, if remote.
  const checksByDefault = mayCheckLate && (mariadb & MARIADB_CAPABILITY.progress) !== 0 && !isLoopback;
  const checks = checksByDefault || (usesTls && (wanted & CAPABILITY.checksCertificate) !== 0);
  return {
    omitsEof: (common & CAPABILITY.deprecateEof) !== 0,
    hasAttributes: (common & CAPABILITY.queryAttributes) !== 0,
    cachesMetadata: (mariadb & MARIADB_CAPABILITY.cacheMetadata) !== 0,
    usesTls,
    mayCheckLate,
    obstacle: checks ? 'may check the certificate' : obstacleIn(common),
  };
}

function obstacleIn(common: number): string | undefined {
  if (!(common & CAPABILITY.protocol41)) return 'uses the protocol of MySQL 4.0';
  if (common & (CAPABILITY.zlib | CAPABILITY.zstd)) return 'uses compression';
  return common & CAPABILITY.optionalMetadata ? 'asks for results without metadata' : undefined;
}

/**
 * From 11.4, MariaDB proves with the password that its certificate is its own. A proxy cannot do that, and a client
 * that checks the proof would lose its connection.
 */
function vouchesForCertificate(version: string): boolean {
  const [major = 0, minor = 0] = version.split('.').map(Number);
  return major > 11 || (major === 11 && minor >= 4);
}
