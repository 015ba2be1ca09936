import { SERVERS, type StandIn } from '../stand-in.js';

const ENTRY = `#!/bin/bash
if [[ $1 = -* ]]; then set -- mongod "$@"; fi
if [[ $1 = mongo[ds] && $* != *--bind_ip* ]]; then set -- "$@" --bind_ip_all; fi
exec "$@"`;

/**
 * conda-forge has no mongosh. This one takes `--host`, `--port` and `--eval`, with one `rs.initiate`, `sh.addShard` or
 * `db.adminCommand`.
 */
const MONGOSH = String.raw`#!/usr/local/bin/node
const flag = (name) => process.argv.find((_, i, all) => all[i - 1] === name);
const int = (n) => Buffer.from(Int32Array.of(n).buffer);
const join = (...parts) => Buffer.concat(parts.map((part) => Buffer.from(part)));
const sized = (body) => join(int(body.length + 4), body);
const typed = (value) =>
  typeof value === 'string' ? [2, join(int(Buffer.byteLength(value) + 1), value, [0])]
  : typeof value === 'number' ? [16, int(value)]
  : typeof value === 'boolean' ? [8, [Number(value)]]
  : [Array.isArray(value) ? 4 : 3, bson(value)];
const field = ([name, value]) => join([typed(value)[0]], name, [0], typed(value)[1]);
const bson = (object) => sized(join(...Object.entries(object).map(field), [0]));
const adminCommand = (command) =>
  require('net').connect(flag('--port') ?? 27017, flag('--host') ?? '127.0.0.1')
    .on('data', (reply) => process.exit(reply.readDoubleLE(reply.indexOf('\x01ok\0') + 4) === 1 ? 0 : 1))
    .on('error', ({ message }) => console.error(message))
    .on('close', () => process.exit(1))
    .write(sized(join(int(1), int(0), int(2013), int(0), [0], bson({ ...command, $db: 'admin' }))));
const [db, rs] = [{ adminCommand }, { initiate: (config = {}) => adminCommand({ replSetInitiate: config }) }];
const sh = { addShard: (addShard) => adminCommand({ addShard }) };
eval(flag('--eval'));`;

export const standIn: StandIn = {
  name: 'mongo',
  base: SERVERS,
  conda: ['mongodb=8.3.7'],
  scripts: () => ({ 'docker-entrypoint.sh': ENTRY, mongosh: MONGOSH }),
  setup: 'useradd --system mongodb; install -d -o mongodb /data/db /data/configdb',
  changes: [
    'USER mongodb',
    'VOLUME /data/db /data/configdb',
    'EXPOSE 27017',
    'ENTRYPOINT ["docker-entrypoint.sh"]',
    'CMD ["mongod"]',
  ],
};
