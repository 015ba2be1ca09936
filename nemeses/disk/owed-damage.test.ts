import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { FolderDisk } from '../../clusters/shared/disks/folder-disk.js';
import type { Node } from '../../src/internal.js';
import { testRun } from '../../src/plugin/testing/run.js';
import { scratchFolder } from '../../tests/support/command.js';
import { fileKindsOf } from './file-kinds.js';
import { planOwedDamage } from './owed-damage.js';

const root = scratchFolder().folder;
const preallocated = (text: string): Buffer => Buffer.concat([Buffer.from(text)], 300_000);

function setUp(files: Readonly<Record<string, string | Buffer>>) {
  const folder = mkdtempSync(join(root, 'node-'));
  for (const [name, data] of Object.entries(files)) writeFileSync(join(folder, name), data);
  const node = { disk: new FolderDisk('n1', folder, () => undefined) } as unknown as Node;
  const run = testRun({ cluster: { nodes: [node] } });
  const plan = (kind: string) => planOwedDamage(kind, node, run, { file: 0, place: 0.5, bit: 0 });
  return { wal: join(folder, 'wal'), table: fileKindsOf(run), plan };
}

it('damages the kinds of file in turn, beginning with the most data', async () => {
  const { plan, table } = setUp({ 'm-1': 'abc', 'm-2': 'def', wal: preallocated('1234'), spare: preallocated('') });
  const turns = [];
  for (let i = 0; i < 3; i++) turns.push([(await plan('bit-flip'))?.spot, table.isAnyOwed]);
  expect(turns).toEqual([
    [{ path: 'm-1', at: 1 }, true],
    [{ path: 'wal', at: 2 }, false],
    [{ path: 'm-1', at: 1 }, false],
  ]);
});

it('owes one more damage, in the last file, to a kind whose older file was not read', async () => {
  const { plan, table } = setUp({ 'm-1': 'abc', 'm-9': 'def', 'm-10': 'ghi' });
  const turns = [];
  for (let i = 0; i < 2; i++) {
    const path = (await plan('bit-flip'))?.spot?.path ?? '';
    table.missed(path);
    turns.push([path, table.isAnyOwed]);
  }
  expect(turns).toEqual([
    ['m-1', true],
    ['m-10', false],
  ]);
});

it('damages a large kind three times before a tiny one', async () => {
  const { plan } = setUp({ meta: 'x', wal: 'x'.repeat(100) });
  const paths = [];
  for (let i = 0; i < 4; i++) paths.push((await plan('truncate'))?.spot?.path);
  expect(paths).toEqual(['wal', 'wal', 'wal', 'meta']);
});

it.each(['bit-flip', 'truncate'])('%s is undone at a node that cut its log back and gave up', async (kind) => {
  const { plan, wal } = setUp({ wal: preallocated('12345678') });
  const damage = await plan(kind);
  await damage?.apply();
  writeFileSync(wal, '12');
  await damage?.undo?.(true);
  expect(readFileSync(wal).equals(preallocated('12345678'))).toBe(true);
});

it.each(['bit-flip', 'truncate'])('%s is not undone over new data', async (kind) => {
  const { plan, wal } = setUp({ wal: '12345678' });
  const damage = await plan(kind);
  await damage?.apply();
  writeFileSync(wal, '12344x');
  expect([await damage?.undo?.(true), readFileSync(wal, 'utf8')]).toEqual(['wal was overwritten', '12344x']);
});
