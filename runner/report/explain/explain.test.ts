import { createHash } from 'node:crypto';
import { Script } from 'node:vm';
import { describe, expect, it } from 'vitest';
import { renderHtml } from '../testing/render-html.js';
import { syntheticRun } from '../testing/synthetic-run.js';
import { explainHtml } from './render.js';
import { parseExplained, type Explained } from './explained.js';
import { explainData } from './page-data.js';
import { explain, HOSTILE, STALE_READ } from './testing/examples.js';
import { asset } from '../html/page.js';

const { finding: _, ...real } = await explain('cas-register', STALE_READ);
const page = explainHtml([real], { title: 'a test' });

it('draws fewer keys if their explanations are large, and says so', () => {
  const large = [...Array(50).keys()].map((key) => ({ ...real, key, message: 'word '.repeat(30_000) }));
  const text = explainHtml(large, { title: 'a test' });
  expect(text).toContain('13 of 50 keys');
  expect(text.length).toBeLessThan(5_000_000);
});

describe('parseExplained', () => {
  it('reads what the checker stores, alone and among the checkers of a run', () => {
    const result = { anomalies: [], details: { findings: [{ valid: false, explained: real }, { valid: false }] } };
    expect(parseExplained(result)).toEqual([real]);
    expect(parseExplained({ checkers: [{ anomalies: [] }, result, { anomalies: [], details: {} }] })).toEqual([real]);
  });

  it('puts the finding of the headline first, however many keys come before it', () => {
    const keys = [...Array(60).keys()];
    const anomalies = keys.toReversed().map((key) => {
      const ops = key === 55 || key === 57 ? [1, 2] : [1, 2, 3];
      return { kind: 'stale-read', key, message: 'In other words.', brief: `Key ${key} is stale.`, ops };
    });
    const findings = keys.map((key) => ({ explained: { ...real, key } }));
    const explained = parseExplained({ anomalies, details: { findings } });
    expect(explained.slice(0, 3).map(({ key }) => key)).toEqual([57, 55, 59]);
    expect(explainHtml(explained, { title: '' })).toContain('>Key 57 is stale.</h1>');
  });

  it('returns nothing for missing or malformed explanations', () => {
    const broken = { ...real, core: 'all' };
    const findings = [{ explained: broken }, { explained: null }, null];
    for (const details of [undefined, null, 3, {}, { findings: 1 }, { findings }])
      expect(parseExplained({ anomalies: [], details })).toEqual([]);
    expect(parseExplained({ checkers: [] })).toEqual([]);
  });

  it('links an explanation to the finding about its operations, whatever their messages say', () => {
    const [other, loss] = [[900], real.core].map((ops) => ({ kind: 'lost', message: real.message, ops }));
    const anomalies = [other, loss].flatMap((anomaly) => anomaly ?? []);
    expect(parseExplained({ anomalies, details: { explained: { ...real, key: 'k1' } } })[0]?.finding).toBe(loss);
  });
});

describe('explainData', () => {
  it('names the unexplained operation in the headline of a finding without a plain sentence', () => {
    expect(explainData(real).headline).toBe('No order of these operations explains read 2');
  });

  it('leaves out of the proof an order whose states depend on other operations', () => {
    const order = [0, 11].map((operation) => ({ operation, state: '1' }));
    const { proof, all } = explainData({ ...real, core: [11, 13], without: [{ operation: 13, order }] });
    expect(proof.orders).toEqual([]);
    expect(all.orders).toHaveLength(2);
  });

  it('gives every bar room for its label, and every event a place of its own', () => {
    const { operations, places } = explainData(real).all;
    for (const { call, begin, end } of operations)
      expect((places[end < 0 ? places.length - 1 : end] ?? 0) - (places[begin] ?? 0)).toBeGreaterThan(call.length * 6);
    for (let i = 1; i < places.length; i++) expect(places[i]).toBeGreaterThan(places[i - 1] ?? Infinity);
  });

  it('never overlaps two operations in a lane, even those of one process', () => {
    const [first] = real.operations;
    if (first === undefined) throw new Error('no operation');
    const twice = explainData({ ...real, operations: [first, { ...first, id: 1000, begin: first.begin + 1 }] }).all;
    expect(twice.lanes).toHaveLength(2);
    expect(new Set(twice.operations.map(({ lane }) => lane)).size).toBe(2);
  });

  it('truncates long text and escapes bidirectional control characters', () => {
    const long = explainData({ ...real, message: `${HOSTILE}${'x'.repeat(10_000)}` });
    expect(long.message).not.toContain('\u202e');
    expect(long.message.length).toBeLessThanOrEqual(2000);
  });
});

describe('explainHtml', () => {
  it('escapes untrusted text everywhere', () => {
    const hostile: Explained = {
      ...real,
      key: HOSTILE,
      model: HOSTILE,
      message: HOSTILE,
      finding: { kind: 'x', message: '', brief: HOSTILE, ops: [], edges: [{ from: 0, to: 1, reason: HOSTILE }] },
      operations: real.operations.map((operation) => ({ ...operation, call: HOSTILE, node: HOSTILE })),
      prefix: {
        completions: 1,
        of: 2,
        order: real.operations.slice(0, 1).map(({ id }) => ({ operation: id, state: HOSTILE })),
        states: [HOSTILE],
      },
    };
    const text = explainHtml([hostile, hostile], { title: HOSTILE, system: HOSTILE });
    expect(text).toContain('onerror');
    expect(text).not.toMatch(/<img|<!--|\u202e/);
    expect(text.match(/<\/?script/g)).toHaveLength(4);
    expect(text.match(/<\/?style/g)).toHaveLength(4);
  });

  it('allows only its own script and styles, and loads nothing external', () => {
    const policy = /http-equiv="Content-Security-Policy" content="([^"]*)"/.exec(page)?.[1] ?? '';
    const hashOf = (text: string): string => `'sha256-${createHash('sha256').update(text).digest('base64')}'`;
    expect(policy).toContain("default-src 'none'");
    expect(policy).toContain(`script-src ${hashOf(/<script>([\s\S]*?)<\/script>/.exec(page)?.[1] ?? '')};`);
    const styles = [...page.matchAll(/<style>([\s\S]*?)<\/style>/g)].map((match) => match[1] ?? '');
    expect(styles).toHaveLength(2);
    for (const style of styles) expect(policy).toContain(hashOf(style));
    expect(page).not.toMatch(/\sstyle="|\son\w+="|\s(?:src|href)="/);
    expect(page.replaceAll('http://www.w3.org/2000/svg', '')).not.toMatch(/https?:\/\/|@import|url\((?!#)/);
  });
});

describe("the page's script", () => {
  it('parses, and cannot end its element', () => {
    expect(() => new Script(asset('explain.js').text)).not.toThrow();
    expect(asset('explain.js').text).not.toMatch(/<\/script|<!--|innerHTML|insertAdjacent|document\.write/i);
  });
});

describe('the report', () => {
  it('links to the page only if it exists', () => {
    const parts = syntheticRun({ seed: 1, operations: 300, verdict: 'invalid' });
    expect(renderHtml({ ...parts, explanation: 'explain.html' })).toContain('href="explain.html"');
    expect(renderHtml(parts)).not.toContain('explain.html');
  });
});
