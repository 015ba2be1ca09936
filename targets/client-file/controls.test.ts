import { describe, expect, it } from 'vitest';
import type { Node } from '../../src/control/cluster.js';
import { testRun } from '../../src/plugin/testing/run.js';
import { controlsOf } from './controls.js';
import { readExports } from './exports.js';
import type { FileNode } from './nodes.js';

const ofNode = (node: unknown) => node;
const ofDb = (db: unknown, key: unknown) => [db, key];
const members = { remove: ofNode, add: ofNode };
const fileWith = (more: object) =>
  readExports('client.mjs', { read: ofDb, write: (...args: unknown[]) => args, ...more });

describe('the exports', () => {
  it('need no operations for a known database', () => {
    const controls = { members, compact: ofNode, transfer: ofNode };
    const file = readExports('client.mjs', { ...controls, compactsAfter: 100 });
    expect(Object.keys(file.controls)).toEqual(Object.keys(controls));
    expect(file).toMatchObject({ traits: { compactsAfter: 100 }, warnings: [] });
  });

  it.each([
    [{ member: members }, 'Did you mean members?'],
    [{ snapshot: ofNode }, 'Did you mean compact?'],
    [{ transferLeadership: ofNode }, 'Did you mean transfer?'],
    [{ members: { ...members, addBeforeStart: true } }, 'addsBeforeStart'],
  ])('%o get the warning "%s"', (more, warning) => {
    expect(fileWith(more).warnings).toEqual([expect.stringContaining(warning)]);
  });

  it.each([
    [{ compactAfter: 100 }, 'Did you mean compactsAfter?'],
    [{ isolation: 'snapshot-isolation' }, 'Did you mean promise?'],
    [{ level: 'read-your-writes' }, 'Did you mean promise?'],
    [{ survivesPowerLoss: true }, 'Did you mean survivesPower?'],
    [{ survives_power_failure: true }, 'Did you mean survivesPower?'],
    [{ members: { add: ofNode } }, 'members needs remove'],
    [{ members: { ...members, list: [] } }, 'not a function'],
  ])('%o are refused', (more, message) => {
    expect(() => fileWith(more)).toThrow(message);
  });

  it("do not include a bank's transfer", () => {
    const transfer = ({ host }: FileNode, amounts: unknown) => [host, amounts];
    const { controls, warnings } = fileWith({ transfer, bank: { setup: ofNode, transfer, balances: ofNode } });
    expect([controls, warnings]).toEqual([{}, []]);
  });

  it('include a transfer beside that of a bank, even if both have the same source', () => {
    const [transfer, other] = [1, 2].map((n) => () => n);
    const { controls } = fileWith({ transfer, bank: { setup: ofNode, transfer: other, balances: ofNode } });
    expect(controls.transfer?.()).toBe(1);
  });
});

describe('the calls', () => {
  const nodes = [1, 2].map((i) => ({ name: `n${i}`, endpoint: () => ({ host: `db${i}`, port: 1 }) }));
  const [first, second] = nodes as unknown as [Node, Node];
  const run = testRun({ cluster: { nodes }, system: { ports: ['client'] } });
  const { signal } = new AbortController();
  const listed = (answer: unknown) =>
    controlsOf({ members: { ...members, list: () => answer } }).members?.list?.(first, run, signal);

  it('find members by their addresses', async () => {
    expect(await listed(['http://db2:2380'])).toEqual([second]);
  });

  it.each([[undefined], [['db1', 'a7f3']]])('do not conclude from the list %j that a node is gone', async (answer) => {
    await expect(listed(answer)).rejects.toThrow('not the');
  });

  it('fail if they return false', async () => {
    const calls = controlsOf({ members: { ...members, remove: () => false } }).members;
    await expect(calls?.remove(second, first, run, signal)).rejects.toThrow('returned false');
  });

  it('choose a successor if the fault names none', async () => {
    const { transfer } = controlsOf({ transfer: (_, to) => (to as FileNode).host === 'db1' });
    expect(await transfer?.('n2', undefined, run, signal)).toBe('n2 agreed to hand over to n1');
  });
});
