/**
 * Keeps programs that run on Node.js from talking to the user's own databases. It stands in where the kernel cannot
 * enforce the fence, as on macOS.
 */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { readOrEmpty } from '../../shared/fallback.js';
import type { Variables } from '../variables.js';

export interface FencedPorts {
  /** The application must not connect to these, on this machine and on any other. */
  readonly closed: { readonly local: readonly number[]; readonly remote: readonly number[] };
  /** These lead to the copy. On any other port, the first message must not be that of a database's client. */
  readonly relays: readonly number[];
}

/** The application may run on any version of Node.js, so this is plain CommonJS. */
const SCRIPT = String.raw`
const { Socket } = require('net');
const { appendFileSync } = require('fs');
const { closed, relays } = require('./ports.json');

const LOCAL_HOST = /^(localhost|.*\.localhost|(::ffff:)?127(\.\d+){3}|0\.0\.0\.0|::1?)$/i;
const FIRST_MESSAGES = [
  /^\0\0[^]{2}(\0\x03\0[^]|\x04\xd2\x16\x2f)/, // PostgreSQL
  /^[^]{2}\0\x01[^]{9}\0{19}/, // MySQL
  /^\*\d+\r\n\$\d+\r\n/, // Redis
  /^[^]{8}\0{4}[\xd4\xdd]\x07\0\0/, // MongoDB
  /^AMQP\0/,
];

function optionsIn(args) {
  const [first, second] = Array.isArray(args[0]) ? args[0] : args;
  if (typeof first === 'object' && first !== null) return first;
  if (Number.isNaN(Number(first))) return { path: first };
  return { port: first, host: typeof second === 'string' ? second : undefined };
}

function refuse(socket, address) {
  appendFileSync(__dirname + '/attempts', address + '\n');
  process.nextTick(() => socket.destroy(new Error('faultline refused a connection to ' + address)));
}

function inspectFirstMessage(socket, address) {
  const write = socket.write;
  socket.write = function (data, ...rest) {
    const head = Buffer.from(data.slice(0, 32)).toString('latin1');
    const isForDatabase = FIRST_MESSAGES.some((message) => message.test(head));
    if (isForDatabase) refuse(socket, address);
    socket.write = isForDatabase ? () => false : write;
    return socket.write(data, ...rest);
  };
}

const connect = Socket.prototype.connect;
Socket.prototype.connect = function (...args) {
  const options = optionsIn(args);
  const host = options.host || 'localhost';
  const port = Number(options.port);
  const address = options.path || host + ':' + port;
  const isLocal = LOCAL_HOST.test(host);
  if (!options.path && closed[isLocal ? 'local' : 'remote'].includes(port)) {
    this.connecting = true;
    refuse(this, address);
    return this;
  }
  const result = connect.apply(this, args);
  if (options.path || !isLocal || !relays.includes(port)) inspectFirstMessage(this, address);
  return result;
};
`;

export class NodeFence implements Disposable {
  readonly #folder: string;

  /** Its files are kept in a new folder below `parent`. */
  constructor(parent: string, { closed, relays }: FencedPorts) {
    this.#folder = resolve(parent, 'fence');
    mkdirSync(this.#folder);
    writeFileSync(join(this.#folder, 'ports.json'), JSON.stringify({ closed, relays }));
    writeFileSync(join(this.#folder, 'fence.cjs'), SCRIPT);
  }

  /** Adds the variable that makes every Node.js process load the fence. */
  around(variables: Variables): Variables {
    const others = variables['NODE_OPTIONS'] ?? process.env['NODE_OPTIONS'] ?? '';
    const own = `--require ${JSON.stringify(join(this.#folder, 'fence.cjs'))}`;
    return { ...variables, NODE_OPTIONS: `${own} ${others}`.trim() };
  }

  /** The first address to which a connection was refused, if any. */
  firstAttempt(): string | undefined {
    return /.+/.exec(readOrEmpty(join(this.#folder, 'attempts')))?.[0];
  }

  [Symbol.dispose](): void {
    rmSync(this.#folder, { recursive: true, force: true });
  }
}
