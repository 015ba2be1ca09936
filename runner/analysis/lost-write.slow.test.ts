import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync, existsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inflateSync } from 'node:zlib';
import { describe, expect, it, onTestFinished } from 'vitest';
import { History } from '../../src/history/history.js';
import { checkerOf } from '../../checkers/index.js';
import { nemesis, type Event } from '../../checkers/testing/run-events.js';
import { CONTEXT, history } from '../../checkers/testing/script.js';
import { writePages } from '../run/report-pages.js';
import type { RunFolder } from '../store/run-folder.js';
import type { StoredResults } from '../store/schema.js';
import { decisiveFindings } from './results.js';
import { syntheticRun } from '../report/testing/synthetic-run.js';

const ZERO = Date.parse('2026-12-18T01:00:00Z');
const NODES = ['n1', 'n2', 'n3', 'n4', 'n5'];

/** An operation at a second of the run. `given n2` stands for a client that routes, and an unknown node. */
function op(second: number, where: string, f: string, value: unknown, key = 'k1'): readonly Event[] {
  const common = { process: 0, f, key, ...(where.startsWith('given') ? { routed: true as const } : {}) };
  const node = where.slice(-2);
  return [
    { ...common, time: second * 1e9, type: 'invoke', value: f === 'read' ? null : value, node },
    { ...common, time: second * 1e9 + 1e6, type: 'ok', value, ...(where === node ? { node } : {}) },
  ];
}

function cut(node: string, from: number, to: number): readonly Event[] {
  const others = NODES.filter((other) => other !== node);
  const grudge = { [node]: others, ...Object.fromEntries(others.map((other) => [other, [node]])) };
  const note = { kind: `of-${node}`, targets: [node], grudge };
  return [...nemesis(from * 1000, 'start', note), ...nemesis(to * 1000, 'stop', note)];
}

/** The pages of a run in which n1 is cut off from 10 s to 20 s, and n3 from 50 s to 60 s. */
async function pagesOf(model: 'set' | 'cas-register', events: readonly Event[], log: readonly string[] = []) {
  const recorded = history(...[...cut('n1', 10, 20), ...cut('n3', 50, 60), ...events].sort((a, b) => a.time - b.time));
  const refs = [...(model === 'set' ? [{ checker: 'lost' }] : []), { checker: 'linearizable', options: { model } }];
  const checkers = await Promise.all(
    refs.map(checkerOf).map(async (one) => ({ ...one, ...(await one.check(recorded, CONTEXT)) })),
  );
  const base = syntheticRun({ seed: 1, operations: 0, verdict: 'invalid' });
  const list = [10_000, 50_000].map((fromMs) => ({ fromMs, sequence: 'cut', text: '' }));
  const rounds = { summary: '', list, unreached: [] };
  const judged = { ...base.results, checkers, rounds, zeroWallMs: ZERO } as unknown as StoredResults;
  const results = { ...judged, headline: decisiveFindings(judged)[0]?.brief ?? '' };
  const dir = mkdtempSync(join(tmpdir(), 'faultline-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const path = (name: string): string => join(dir, name);
  mkdirSync(path('nodes/n1/log'), { recursive: true });
  writeFileSync(path('nodes/n1/log/db.log'), log.join('\n'));
  const write = (name: string, text: string): void => writeFileSync(path(name), text);
  const folder = { dir, path, write, has: (name: string) => existsSync(path(name)) } as unknown as RunFolder;
  await writePages(folder, { ...base, results, history: History.from(recorded.ops), trace: [] });
  const [page = '', explain = ''] = ['report.html', 'explain.html'].map((name) => readFileSync(path(name), 'utf8'));
  const part = (pattern: RegExp, of = page): string => (pattern.exec(of)?.[0] ?? '').replace(/(<[^>]*>|\s)+/g, ' ');
  return {
    headline: results.headline,
    header: part(/<header>.*?<\/header>/s),
    explained: part(/<h1 id="heading">.*?<\/h1>/s, explain).trim(),
    explain,
    data: inflateSync(Buffer.from(part(/(?<=id="data">)[^<]*/), 'base64')).toString(),
  };
}

describe('a lost write', () => {
  const old = op(1, 'n1', 'write', 1);

  it('is shown under the fault of its acknowledgment', async () => {
    const events = [...op(15, 'n1', 'write', 2), ...op(55, 'n3', 'read', 1), ...op(61, 'n1', 'read', 1)];
    const { header, explain } = await pagesOf('cas-register', [...old, ...events]);
    expect(header).toMatch(/write 2 lost .*at the time: partition of-n1.*was acknowledged in or after round 1/);
    expect(header).not.toContain('of-n3');
    expect(explain).toContain('"loss":{"time":15001000000,"node":"n1"}');
  });

  it('is not what a lagging node has merely missed', async () => {
    const events = [...op(52, 'n1', 'write', 2), ...op(55, 'n3', 'read', 1), ...op(61, 'n3', 'read', 2)];
    const { header } = await pagesOf('cas-register', [...old, ...events]);
    expect(header).toContain('The wrong answer came in or after round 2');
    expect(header).toContain('at the time: partition of-n3');
  });

  it.each([
    ['is read again', op(56, 'n3', 'read', 2)],
    ['is read at another node', op(56, 'n4', 'read', 2)],
    ['is overwritten before another read', [...op(61, 'n3', 'write', 3), ...op(62, 'n3', 'read', 3)]],
  ])('is not one that %s, even if a node that was cut off acknowledged it', async (_, later) => {
    const events = [...op(15, 'n1', 'write', 2), ...op(55, 'n3', 'read', 1), ...later];
    const { header, explain } = await pagesOf('cas-register', [...old, ...events]);
    expect(header).not.toContain('lost');
    expect(explain).not.toContain('"loss":{');
  });

  it('is shown with the next fault if none was active', async () => {
    const { header } = await pagesOf('cas-register', [
      ...old,
      ...op(9, 'n1', 'write', 2),
      ...op(69, 'n1', 'read', 1),
      ...op(70, 'n2', 'read', 1),
    ]);
    expect(header).toMatch(/write 2 lost .*partition of-n1/);
  });

  it('leads every page, and is not blamed on the node that its client was given', async () => {
    const stale = [...op(2, 'given n4', 'add', 1, 'k0'), ...op(3, 'given n4', 'read', [], 'k0')];
    const [add, read] = [op(15, 'given n2', 'add', 7), op(70, 'given n5', 'read', [])];
    const pages = await pagesOf('set', [...stale, ...op(4, 'given n4', 'read', [1], 'k0'), ...add, ...read]);
    expect(pages.headline).toBe('The system acknowledged 7 for k1, but it is missing from the final reads.');
    expect(pages.explained).toBe(pages.headline);
    expect(pages.explain).toContain('"nodes":["given n2"]');
    expect(pages.header).toMatch(/given n2 add 7 lost .*given n5 read.*at the time: partition of-n1/);
  });

  it('keeps the lines of a long log around its acknowledgment and the healing', async () => {
    const line = (ms: number) => JSON.stringify({ t: { $date: new Date(ZERO + ms).toISOString() }, msg: `at ${ms}.` });
    const log = Array.from({ length: 35_000 }, (_, i) => line(2 * i));
    const { data } = await pagesOf(
      'cas-register',
      [...old, ...op(15, 'n1', 'write', 2), ...op(69, 'n1', 'read', 1), ...op(70, 'n2', 'read', 1)],
      log,
    );
    expect([15_000, 20_500, 35_000].map((ms) => data.includes(`at ${ms}.`))).toEqual([true, true, false]);
    expect(data).toContain('"omitted":{"n1":21000}');
  });
});
