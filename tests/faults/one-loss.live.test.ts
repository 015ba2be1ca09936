import { execa } from 'execa';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { EXIT } from '../../src/errors.js';
import { BIN, scratchFolder } from '../support/command.js';

const { folder, file } = scratchFolder();
const SERVER = join(import.meta.dirname, '../fixtures/mirrors/server.mjs');

/** Two nodes, so that a run which stops both before one has recovered loses all data. */
function clientFile(bug: string, more = ''): string {
  file(
    `${bug}.mjs`,
    `export const nodes = 2, peerPorts = ['client'], survivesOneLoss = true, failover = false, trustClient = true;
export const unbearable = { partition: 'a write waits for every node' };
const address = ({ host, port }) => host + ':' + port;
export function start(node, run) {
  const { host, port } = node.listen('client');
  const all = run.cluster.nodes.map(({ name }) => address(node.peer(name, 'client')));
  return [process.execPath, ${JSON.stringify(SERVER)}, '${bug}', host, port, node.index, ...all];
}
async function ask(node, request, signal) {
  const response = await fetch('http://' + address(node), { method: 'POST', body: JSON.stringify(request), signal });
  if (!response.ok) throw new Error('it is not ready');
  return response.json();
}
export const read = (db, key, signal) => ask(db, { f: 'read', key }, signal);
export const write = (db, key, value, signal) => ask(db, { f: 'write', key, value }, signal);
export const ready = async (all) => (await Promise.all(all.map((node) => ask(node, { f: 'ready' })))).every(Boolean);
${more}`,
  );
  return `${bug}.mjs`;
}

async function faultline(line: string, code: number): Promise<string> {
  const options = { cwd: folder, env: { COLUMNS: '200' }, reject: false, all: true } as const;
  const { exitCode, all } = await execa(process.execPath, [BIN, ...line.split(' ')], options);
  expect(exitCode, all).toBe(code);
  return all;
}

const READ_REPLICA = `export const readReplica = (db, key, signal) => ask(db, { f: 'own', key }, signal);`;
const RUN = '--nemesis kill --fault-length 250ms --time 10s --seed 1';
const LONGER = RUN.replace('10s', '30s');

it('passes a store in memory that survives the loss of one node at a time', async () => {
  expect(await faultline(`test --client ${clientFile('none')} ${RUN}`, EXIT.valid)).toContain('No stale or lost data');
});

it('finds the data that such a store loses with a node', { tags: 'long' }, async () => {
  expect(await faultline(`test --client ${clientFile('forgets', READ_REPLICA)} ${RUN}`, EXIT.invalid)).toContain(
    'returned null',
  );
});

it('passes such a store if it says too early that it is ready', { tags: 'long' }, async () => {
  const output = await faultline(`test --client ${clientFile('hasty', READ_REPLICA)} ${LONGER}`, EXIT.valid);
  expect(output).toContain('No stale or lost data');
});

it('injects no further fault while the store is not ready', { tags: 'long' }, async () => {
  const options = '--nemesis kill --fault-length 250ms --liveness-bound 5s --seed 1 --results limping';
  const output = await faultline(`test --client ${clientFile('limps')} ${options}`, EXIT.unknown);
  expect(output).toContain('never said that it could bear another loss');
  const history = readFileSync(join(folder, 'limping/latest/history.ndjson'), 'utf8');
  expect(history.match(/"f":"round"/g)).toHaveLength(1);
});

it('has the doctor stop one node at a time', { tags: 'long' }, async () => {
  const sound = await faultline(`doctor --verbose --client ${clientFile('none')}`, EXIT.valid);
  expect(sound).toContain('intact after killing one node at a time');
  const lossy = await faultline(`doctor --client ${clientFile('forgets')}`, EXIT.invalid);
  expect(lossy).toContain('data is lost after stopping one node at a time');
});
