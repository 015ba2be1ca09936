import { describe, expect, it } from 'vitest';
import { findingsHtml } from '../../runner/report/explain/render.js';
import { resultsSchema, type StoredResults } from '../../runner/store/schema.js';
import { historyOf, records } from '../../checkers/delivery/testing/mishaps.js';
import { judged } from '../../checkers/delivery/testing/samples.js';
import { logReport, OVERWRITTEN } from './browser/log-run.js';

const figureOf = (page: string): string => /<figure class="offsets">.*?<\/figure>/s.exec(page)?.[0] ?? '';
const wordsOf = (markup: string): string => markup.replace(/(<[^>]*>|\s)+/g, ' ');

describe('the drawing of a log in a report', () => {
  it('has the send, the fault and the readers in order, also after the results were stored', async () => {
    const stored = (results: StoredResults): StoredResults => resultsSchema.parse(JSON.parse(JSON.stringify(results)));
    const figure = figureOf(await logReport(OVERWRITTEN, stored));
    expect(wordsOf(figure)).toMatch(
      /offset 97.*confirmed by n1\) 410 411 412 ✗ lost.*n1 killed.*by n2\) 530.*process 2 read .* 530 ✗ 412 missing/,
    );
    expect(figure).toMatch(/<a class="record wrong subject" href="#op=4"/);
  });

  it('calls the nodes by their labels', async () => {
    const labeled = (results: StoredResults): StoredResults => ({
      ...results,
      nodes: results.nodes.map((node, n) => ({ ...node, label: `broker${n + 1}` })),
    });
    expect(figureOf(await logReport(OVERWRITTEN, labeled))).toContain('confirmed by broker1');
  });

  it('leaves the story of an older run as it was', async () => {
    const older = (results: StoredResults): StoredResults => ({
      ...results,
      checkers: results.checkers.map((one) => ({
        ...one,
        anomalies: one.anomalies.map(({ log: _, ...rest }) => rest),
      })),
    });
    const page = await logReport(OVERWRITTEN, older);
    expect(figureOf(page)).toBe('');
    expect(page).toContain('<figure class="tale"><p class="kind-name"><b>lost records');
  });

  it('keeps markup as text, and has no links on a page without a timeline', async () => {
    const steps = [
      [0, 'n1', 'send', '<img src=x>', 0],
      [0, 'n1', 'send', 8, 1],
      [1, '<i>', 'poll', 0, records(undefined, 8)],
    ] as const;
    const { anomalies } = await judged({ model: 'log', events: historyOf(steps, '"><u>').ops }, 'at-least-once');
    const figure = figureOf(findingsHtml(anomalies, { title: 'a file' }));
    expect(figure).toContain('&#60;img src=x&#62;');
    expect(figure).not.toMatch(/<(img|i|u|a)\b/);
  });
});
