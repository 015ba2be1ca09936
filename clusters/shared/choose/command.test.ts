import { expect, it } from 'vitest';
import { callsIn, lineOf } from './command.js';

it.each([
  [['bash', '-c', 'chmod 400 /key && exec "$@" --keyFile /key', 'bash', 'mongos', '-v'], 'mongos -v --keyFile /key'],
  [['sh', '-c', 'exec docker-entrypoint.sh ${@}', '--', 'mongod', '--shardsvr'], 'mongod --shardsvr'],
  [['sh', '-c', 'exec server $@', 'name'], 'server $@'],
])('finds the arguments that %j passes on', (argv, line) => {
  expect(callsIn(argv).map(lineOf).at(-1)).toBe(line);
});
