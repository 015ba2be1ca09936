import { describe, expect, it } from 'vitest';
import { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import { decisiveFindings } from '../../analysis/results.js';
import { walkHtml } from '../explain/render.js';
import { walkedOf } from '../explain/walked.js';
import { longCycle, lostUpdate, runWithCast } from '../testing/cycles.js';
import { staleRead } from '../testing/proofs.js';
import { pageData } from './page-data.js';
import { renderHtml, type RecordedRun } from '../testing/render-html.js';

const figureOf = (page: string): string => /<figure.*?<\/figure>/s.exec(page)?.[0] ?? '';
const plain = (markup: string): string => markup.replace(/(<[^>]*>|\s)+/g, ' ');
const textOf = (run: RecordedRun): string => plain(figureOf(renderHtml(run)));
/** Each arrow is drawn for a wide and for a narrow screen. */
const arrowsIn = (run: RecordedRun): number => (figureOf(renderHtml(run)).match(/class="head"/g)?.length ?? 0) / 2;

describe('the picture of named operations', () => {
  it('tells the name, the steps, the reasons, the fault and the rule in reading order', () => {
    const parts = [
      'lost update (G-single)',
      'T2 came between the read and the write of T1.',
      'T1 committed n1 · process 0 read x = [2 3 5] appended 6 to x',
      'T1 must come before T2: T1 read x without the 10 that T2 appended',
      'appended 10 to x',
      'T2 must come before T1: T3 read x with 10 before 6',
      'read x = [2 3 5 10 6]',
      'at the time: pause',
      '+7.99 s',
      'T1 before T2 before T1: no order can satisfy that. Under snapshot isolation',
    ];
    const text = textOf(lostUpdate());
    const places = parts.map((part) => text.indexOf(part));
    expect(parts.filter((part) => !text.includes(part))).toEqual([]);
    expect(places).toEqual(places.toSorted((a, b) => a - b));
  });

  it.each([1, 2, 5, 12])('has an arrow for each edge of a cycle of %i', (count) => {
    expect(arrowsIn(longCycle(count))).toBe(count);
    expect(figureOf(renderHtml(longCycle(count)))).not.toMatch(/NaN|width="-|undefined/);
  });

  it('claims no cycle where the edges form none, and keeps an edge that it cannot draw', () => {
    const three = [1, 3, 5].map((ms) => ({ ms: [ms, ms + 1] as const, steps: ['wrote 1'] }));
    const run = runWithCast(three, [
      [0, 1, 'first'],
      [0, 2, 'second'],
    ]);
    expect(arrowsIn(run)).toBe(1);
    expect(textOf(run)).toContain('T1 must come before T3: second');
    expect(textOf(run)).not.toContain('no order');
  });

  it('marks the wrong answer only if there is no cycle', () => {
    expect(textOf(lostUpdate({ culprit: 2, edges: [] }))).toContain('T1 committed ✗ wrong answer');
    expect(textOf(lostUpdate({ culprit: 2 }))).not.toContain('wrong answer');
  });

  it('gives the timeline the names, and does not blame a witness there', () => {
    const { ops, results } = lostUpdate();
    const history = AnalyzedHistory.from(ops);
    const { findings } = pageData(history, results, {
      operations: history.clients,
      anomalies: results.checkers.flatMap(({ anomalies }) => anomalies),
      logs: { lines: [], undated: [], omitted: {} },
    });
    expect(findings).toMatchObject([{ culprit: 0, names: { 0: 'T1', 1: 'T2', 2: 'T3' } }]);
  });

  it('leaves out a fault that came only with a later witness', () => {
    const run = lostUpdate();
    const ops = run.ops.map((op) => (typeof op.process === 'string' ? { ...op, time: 5e9 } : op));
    expect(textOf({ ...run, ops })).toContain('No fault was active.');
  });

  it('says what it leaves out', () => {
    expect(textOf(longCycle(45))).toContain('Not shown: 5 more operations');
    const steps = Array.from({ length: 9 }, (_, i) => `wrote ${i}`);
    expect(textOf(runWithCast([{ ms: [1, 2], steps }], []))).toContain('3 steps not shown');
  });

  it('escapes every text, on both pages', () => {
    const text = '"><img src=x>\u202e';
    const cast = [{ event: 2, name: text, steps: [text], outcome: text }];
    const edges = [{ from: 2, to: 2, reason: text }];
    const run = lostUpdate({ title: text, code: text, tally: text, rule: text, brief: text, cast, edges });
    const findings = decisiveFindings(run.results);
    for (const page of [renderHtml(run), walkHtml([...findings, ...findings], { title: text })])
      expect(page).not.toMatch(/<img|\u202e/);
  });
});

describe('the page that walks along a cycle', () => {
  it('has the steps and arrows even if the history cannot be read again', () => {
    const figure = figureOf(walkHtml(decisiveFindings(lostUpdate().results), { title: 'standard input' }));
    expect(plain(figure)).toMatch(/T1 committed read x = \[2 3 5\].* T1 before T2 before T1/);
    expect(figure).not.toMatch(/class="call"|Each bar|No fault/);
  });

  it('has examples of every kind, and only for findings that name their operations', () => {
    const many = (kind: string) => Array.from({ length: 60 }, () => decisiveFindings(lostUpdate({ kind }).results));
    const kinds = walkedOf([...many('a'), ...many('b')].flat()).map(({ kind }) => kind);
    expect([kinds.length, kinds.indexOf('b')]).toEqual([50, 25]);
    expect(walkedOf(decisiveFindings(staleRead().results))).toEqual([]);
  });

  it('is the first next step of the report', () => {
    const page = renderHtml({ ...lostUpdate(), explanation: 'explain.html' });
    expect(page).toContain('"Next steps"><a href="explain.html#finding=0">Why this is wrong');
  });
});

describe('the isolation levels of a report', () => {
  it('are each held, broken or unknown', () => {
    expect(plain(/<ul class="levels">.*?<\/ul>/s.exec(renderHtml(lostUpdate()))?.[0] ?? '').trim()).toBe(
      '✗ broken serializable ✗ broken snapshot-isolation (judged) ? unknown causal ' +
        '✓ held read-committed (strongest held)',
    );
  });

  it('are absent if no checker judged any', () => {
    expect(renderHtml(staleRead())).not.toContain('Isolation levels');
  });
});
