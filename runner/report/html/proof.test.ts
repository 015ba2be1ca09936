import { describe, expect, it } from 'vitest';
import { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import { runWithProof, staleRead, stuckRun } from '../testing/proofs.js';
import { syntheticRun } from '../testing/synthetic-run.js';
import { foldTime } from './folded-time.js';
import { renderHtml, type RecordedRun } from '../testing/render-html.js';

/** The text of a report's header, or of one of its sections. */
function textOf(run: RecordedRun, id?: string): string {
  const pattern = id === undefined ? /<header>.*?<\/header>/s : new RegExp(`<section id="${id}">.*?</section>`, 's');
  return (pattern.exec(renderHtml(run))?.[0] ?? '').replace(/(<[^>]*>|\s)+/g, ' ');
}

describe('the picture of a proof', () => {
  it('marks the wrong answer and says how much time is folded', () => {
    expect(textOf(staleRead())).toMatch(/n1 write 22 , .* n2 read → null ✗ wrong answer.* \+995 ms/);
  });

  it('blames a read from the future, not the later write', () => {
    expect(
      textOf(
        runWithProof([
          { f: 'read', result: 7 },
          { f: 'write', value: 7 },
        ]),
      ),
    ).toContain('read → 7 ✗');
  });

  it('blames the second holder of a lock', () => {
    expect(textOf(runWithProof([{ f: 'acquire' }, { f: 'acquire' }]))).toMatch(/n1 acquire , .* n2 acquire ✗/);
  });

  it('keeps the order of events, and folds only idle time', () => {
    const { ops } = runWithProof([{ f: 'a', ms: 1500 }, { f: 'b' }, { f: 'c' }]);
    const list = [...AnalyzedHistory.from(ops).clients];
    const time = foldTime(list);
    const [a, b, c] = list.map((operation) => time.stretchOf(operation));
    const places = [0, a?.from, b?.from, b?.to, a?.to, c?.from, c?.to, 1];
    expect(places).toEqual([...new Set(places)].sort());
    expect(time.folds).toEqual([{ from: a?.to, to: c?.from, ns: 500e6 }]);
  });

  it('keeps the element of a long list that the finding is about', () => {
    const run = runWithProof([{ f: 'read', result: [...Array(900).keys()] }], { brief: 'Nobody added 450.' });
    expect(textOf(run)).toMatch(/read → \[0,…,450,…,[\d,]*899\]/);
  });

  it('names the element that a list lacks', () => {
    const adds = [1, 2].map((value) => ({ f: 'add', value }));
    expect(textOf(runWithProof([...adds, { f: 'read', result: [1] }]))).toContain('read → [1] ✗ wrong answer: no 2');
  });

  it('says how much of a huge proof it leaves out', () => {
    const adds = Array.from({ length: 99 }, (_, value) => ({ f: 'add', value }));
    expect(textOf(runWithProof([...adds, { f: 'read', result: 3 }]))).toMatch(/read → 3 ✗.* 80 more operations/);
  });
});

describe('a finding that carries its own picture', () => {
  const WRITES = [1, 2, 3].map((value) => ({ f: 'write', value }));
  const edge = (from: number, to: number, reason = `${from} before ${to}`) => ({ from, to, reason });

  it('marks the culprit that it names, by either event', () => {
    for (const culprit of [2, 3])
      expect(textOf(runWithProof(WRITES, { culprit })).match(/write \d ✗/g)).toEqual(['write 1 ✗']);
  });

  it('follows a cycle, with each reason after its operation, and guesses no culprit', () => {
    const text = textOf(runWithProof(WRITES, { edges: [edge(2, 7), edge(4, 2), edge(6, 4)] }));
    expect(text).toMatch(
      /write 1 .* #2 must come before #6: 2 before 7 #6 n3 write 3 .* 6 before 4 #4 n2 write 2 .* 4 before 2/,
    );
    expect(text).toContain('form a cycle');
    expect(text).not.toContain('wrong answer');
  });

  it('calls a chain no cycle, and draws operations that only its edges name', () => {
    const text = textOf(runWithProof(WRITES, { ops: [2, 3], edges: [edge(2, 4), edge(4, 6)] }));
    expect(text).toContain('#6 n3 write 3');
    expect(text).not.toContain('form a cycle');
  });

  it('lists edges that name no operation, and escapes reasons', () => {
    const edges = [edge(2, 999, '<img src=x>'), edge(0, 2), edge(-1, 1e9), edge(4, 4)];
    const text = textOf(runWithProof(WRITES, { edges, culprit: 999 }));
    expect(text).toContain('&#60;img src=x&#62; (#999 not shown)');
    expect(text).toContain('0 before 2 (#0 not shown)');
    expect(text).toContain('(#-1 and #1000000000 not shown)');
    expect(textOf(runWithProof([], { edges }))).toContain('4 before 4');
  });

  it('says how much of a huge cycle it leaves out', () => {
    const calls = Array.from({ length: 500 }, (_, value) => ({ f: 'write', value }));
    const edges = calls.map((_, i) => edge(2 + 2 * i, 2 + 2 * ((i + 1) % 500)));
    expect(textOf(runWithProof(calls, { edges }))).toMatch(/Only \d+ of 500 edges are shown.* 46\d more operations/);
  });
});

describe('the report', () => {
  it('leads with the simplest finding, and groups all by kind', () => {
    const run = runWithProof([
      { f: 'write', value: 1 },
      { f: 'read', result: 2 },
      { f: 'read', result: 3 },
    ]);
    const anomalies = [
      [2, 3, 4, 5],
      [6, 7],
    ].map((ops, key) => ({ kind: 'stale-read', message: 'stale', ops, key }));
    const results = { ...run.results, checkers: run.results.checkers.map((checker) => ({ ...checker, anomalies })) };
    expect(textOf({ ...run, results }).match(/read → \d/g)).toEqual(['read → 3']);
    expect(textOf({ ...run, results }, 'findings')).toContain('stale read: 2 keys');
  });

  it('says when each node of a stuck run last succeeded, and calls no answer wrong', () => {
    expect(textOf(stuckRun())).toContain('n1 last ok at 1.0 s n2 last ok at 2.0 s n3 never ok');
    expect(textOf(stuckRun(), 'findings')).not.toContain('✗');
  });

  it('has a column for each node, without rows of zeros', () => {
    const run = staleRead();
    const nodes = [0, 1].map((n) => ({
      name: `n${n}`,
      status: { counters: { won: 0, elections: n * 1200 } },
      unexpectedExits: [],
    }));
    expect(textOf({ ...run, results: { ...run.results, nodes } }, 'nodes')).toMatch(
      /counters n0 n1 elections 0 1,200 $/,
    );
  });

  it('names the leader of a group only at the other nodes', () => {
    const run = staleRead();
    const nodes = [{ role: 'primary' }, { role: 'replica' }].map((view, n) => ({
      name: `n${n + 1}`,
      status: { groups: { east: { ...view, leader: 'n1' } } },
      unexpectedExits: [],
    }));
    expect(textOf({ ...run, results: { ...run.results, nodes } }, 'nodes')).toContain(
      'east primary replica, led by n1',
    );
  });

  it('counts the faults by kind', () => {
    expect(textOf(syntheticRun({ seed: 1, operations: 10 }), 'faults')).toContain(
      'kill leader 1 0 0 0 all faults 2 1 1 1',
    );
  });
});
