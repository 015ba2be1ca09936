/**
 * Keeps programs that run on Node.js from connecting to the user's own databases. The watch on their sockets would see
 * such a connection only once it is open, which is too late for a migration.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readOrEmpty } from '../shared/fallback.js';
import type { Variables } from './variables.js';

/** The ports to which the application must not connect. */
export interface ClosedPorts {
  /** On this machine. */
  readonly local: readonly number[];
  /** On any other. */
  readonly remote: readonly number[];
}

/** The application may run on any version of Node.js, so this is plain CommonJS. */
const SCRIPT = String.raw`
const { Socket } = require('net');
const { appendFileSync } = require('fs');
const closed = require('./ports.json');
const LOCAL_HOST = /^(localhost|.*\.localhost|(::ffff:)?127(\.\d+){3}|0\.0\.0\.0|::1?)$/i;
const DATABASE_SOCKET = /\.s\.PGSQL\.\d+$|\/(mysql|mariadb|redis|valkey|mongodb)[\w-]*\.sock$/;

function optionsIn(args) {
  const [first, second] = Array.isArray(args[0]) ? args[0] : args;
  if (typeof first === 'object' && first !== null) return first;
  if (Number.isNaN(Number(first))) return { path: first };
  return { port: first, host: typeof second === 'string' ? second : undefined };
}

function closedAddress(options) {
  if (options.path) return DATABASE_SOCKET.test(options.path) ? options.path : undefined;
  const host = options.host || 'localhost';
  const ports = LOCAL_HOST.test(host) ? closed.local : closed.remote;
  return ports.includes(Number(options.port)) ? host + ':' + options.port : undefined;
}

const connect = Socket.prototype.connect;
Socket.prototype.connect = function (...args) {
  const address = closedAddress(optionsIn(args));
  if (address === undefined) return connect.apply(this, args);
  appendFileSync(__dirname + '/attempts', address + '\n');
  this.connecting = true;
  process.nextTick(() => this.destroy(new Error('faultline refused a connection to ' + address)));
  return this;
};
`;

export class Fence implements Disposable {
  readonly #folder = mkdtempSync(join(tmpdir(), 'faultline-fence-'));

  constructor(readonly closed: ClosedPorts) {
    writeFileSync(join(this.#folder, 'ports.json'), JSON.stringify(closed));
    writeFileSync(join(this.#folder, 'fence.cjs'), SCRIPT);
  }

  /** Makes every Node.js process with this environment load the fence. */
  around(env: Variables): Variables {
    const option = `--require ${JSON.stringify(join(this.#folder, 'fence.cjs'))}`;
    return { ...env, NODE_OPTIONS: `${option} ${env['NODE_OPTIONS'] ?? ''}`.trim() };
  }

  /** The first address to which a connection was refused, if any. */
  firstAttempt(): string | undefined {
    return /.+/.exec(readOrEmpty(join(this.#folder, 'attempts')))?.[0];
  }

  [Symbol.dispose](): void {
    rmSync(this.#folder, { recursive: true, force: true });
  }
}
