import { Script } from 'node:vm';
import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import fc from 'fast-check';
import { syntheticRun } from '../testing/synthetic-run.js';
import { isWellFormed } from '../testing/well-formed.js';
import { renderHtml } from '../testing/render-html.js';
import { escapeHtml, html, scriptJson } from './escape.js';
import { dataOf } from '../testing/page-data.js';
import { runOf, type Run } from '../browser/viewer/load.js';
import { asset } from './page.js';

const HOSTILE = `</script></style><img src=x onerror=alert(1)><!-- "'\``;

function runIn(page: string): Run {
  return runOf(dataOf(page));
}

describe('renderHtml', () => {
  const parts = syntheticRun({ seed: 1, operations: 1500, verdict: 'invalid' });
  const page = renderHtml(parts);

  it('escapes untrusted text everywhere', () => {
    const hostile = renderHtml(syntheticRun({ seed: 1, operations: 300, verdict: 'invalid', hostile: HOSTILE }));
    expect(hostile).toContain('onerror');
    expect(hostile).not.toMatch(/<img|<!--/);
    expect(hostile.match(/<\/script>/g)).toHaveLength(2);
    expect(hostile.match(/<script/g)).toHaveLength(2);
    expect(dataOf(hostile).strings.some((text) => text.includes('</script>'))).toBe(true);
  });

  it('allows only its own script and styles, by their hashes', () => {
    const policy = /http-equiv="Content-Security-Policy" content="([^"]*)"/.exec(page)?.[1] ?? '';
    const hashOf = (text: string): string => `'sha256-${createHash('sha256').update(text).digest('base64')}'`;
    expect(policy).toContain("default-src 'none'");
    expect(policy).not.toContain('unsafe');
    const script = /<script>([\s\S]*?)<\/script>/.exec(page)?.[1] ?? '';
    expect(policy).toContain(`script-src ${hashOf(script)};`);
    const styles = [...page.matchAll(/<style>([\s\S]*?)<\/style>/g)].map((match) => match[1] ?? '');
    expect(styles).toHaveLength(1);
    for (const style of styles) expect(policy).toContain(hashOf(style));
    expect(page).not.toMatch(/\sstyle="|\son\w+="/);
  });

  it('refers to nothing outside its folder', () => {
    const references = [...page.matchAll(/\s(?:src|href)="([^"]*)"/g)].map((match) => match[1] ?? '');
    expect(references.length).toBeGreaterThan(10);
    for (const reference of references) expect(reference).toMatch(/^(#[a-z]+|[\w.]+\/?)$/);
    expect(page.replaceAll('http://www.w3.org/2000/svg', '')).not.toMatch(/https?:\/\/|@import|url\(/);
  });

  it('has the operations of every anomaly in its data, at the place of their events', () => {
    const data = runIn(page);
    const expected = parts.results.checkers.flatMap(({ anomalies }) => anomalies);
    expect(data.anomalies).toHaveLength(expected.length);
    expected.forEach(({ ops }, number) => {
      const events = (data.anomalies[number] ?? []).flatMap((position) => [
        data.invoke[position],
        data.completion[position],
      ]);
      expect(events).toEqual(expect.arrayContaining([...ops]));
      expect(page).toContain(`data-anomaly="${number}"`);
    });
  });

  it('never overlaps two operations in a row', () => {
    const { client, start, stop } = runIn(page);
    const until: number[] = [];
    client.forEach((row, i) => {
      expect(start[i]).toBeGreaterThanOrEqual(until[row] ?? 0);
      until[row] = stop[i] ?? 0;
    });
    expect(until.length).toBeLessThan(15);
  });

  it('shows clock offsets if the history has them, under the same policy', () => {
    const clocks = renderHtml(syntheticRun({ seed: 1, operations: 100, clocks: true, hostile: HOSTILE }));
    expect(clocks).toContain('<canvas id="clocks-canvas"');
    expect(dataOf(clocks).clocks).toHaveLength(5);
    expect(clocks).toContain('href="clock.svg"');
    expect(clocks).not.toMatch(/<img|<!--|\sstyle="/);
    expect(clocks.match(/<script/g)).toHaveLength(2);
    expect(page).not.toMatch(/<canvas id="clocks-canvas"|clock\.svg/);
  });

  it('says that a run ended early only if it did', () => {
    const words = 'The load ended after';
    expect(renderHtml({ ...parts, results: { ...parts.results, shortenedToMs: 4200 } })).toContain(words);
    expect(page).not.toContain(words);
  });

  it('shows a log without timestamps, and assigns no times to it', () => {
    const logs = [{ source: 'n1', node: 'n1', lines: ['serving <here>', 'serving <here>'], omitted: 0 }];
    const undated = renderHtml({ ...parts, logs });
    expect(undated).toContain(
      '<summary>The log of n1 has no timestamps: 2 lines, in file order</summary>' +
        '<pre>serving &#60;here&#62;\nserving &#60;here&#62;</pre>',
    );
    expect(dataOf(undated).log.text).toEqual([]);
  });

  it('links to the message diagram only if it exists', () => {
    expect(renderHtml({ ...parts, messages: 'messages.html' }).match(/href="messages\.html"/g)).toHaveLength(2);
    expect(page).not.toContain('messages.html');
  });

  it('shows how faults affected the nodes', () => {
    const { tracks } = dataOf(page);
    const states = (node: string): readonly string[] =>
      tracks
        .find(({ label, group }) => group === 'node' && label === node)
        ?.spans.map((span) => span[3])
        .filter((kind) => kind !== 'leading') ?? [];
    expect(states('n1')).toEqual(['cut off']);
    expect(states('n3')).toEqual(['partly cut', 'killed', 'starting']);
    expect(states('n4')).toEqual(['partly cut', 'paused']);
  });

  it('stays small for a long history', () => {
    const long = renderHtml(syntheticRun({ seed: 2, operations: 20_000 }));
    expect(dataOf(long).invoke).toHaveLength(20_000);
    expect(long.length).toBeLessThan(1_000_000);
  });

  it('renders an empty history', () => {
    expect(renderHtml({ ...parts, ops: [], results: { ...parts.results, operations: [] } })).toContain('INVALID');
  });

  it('says in a diagram what a read saw, even if it was null', () => {
    const ops = parts.ops.map((op) => (op.f === 'read' && op.type === 'ok' ? { ...op, value: null } : op));
    expect(renderHtml({ ...parts, ops })).toContain('read → null');
  });

  it('has diagrams that are well-formed', () => {
    const diagrams = page.match(/<figure class="lanes proof[\s\S]*?<\/figure>/g) ?? [];
    expect(diagrams).toHaveLength(2);
    for (const diagram of diagrams) expect(isWellFormed(diagram)).toBe(true);
  });
});

describe("the page's script", () => {
  it('parses, and cannot end its element', () => {
    expect(() => new Script(asset('report.js').text)).not.toThrow();
    expect(asset('report.js').text).not.toMatch(/<\/script|<!--/i);
  });
});

describe('escaping', () => {
  it('unwraps the lines of a template, but not of what is interpolated', () => {
    const wrapped = html`<p id="a"
      class="b">
      one
      two ${'\n <'}
      ${[false, undefined, 0]}
    </p>`;
    expect(wrapped.text).toBe('<p id="a" class="b">one two \n &#60;0</p>');
  });

  it('leaves no character that could open markup or close an attribute', () => {
    fc.assert(
      fc.property(fc.string({ unit: 'binary' }), (text) => !/[<>"'`\u202e]/.test(escapeHtml(text))),
      { numRuns: 50 },
    );
    expect(escapeHtml('<a b="c">\u202e\'`&')).toBe('&#60;a b=&#34;c&#34;&#62;\\u202e&#39;&#96;&#38;');
  });

  it('produces JSON that round-trips and contains no markup', () => {
    fc.assert(
      fc.property(fc.jsonValue(), (value) => {
        const { text } = scriptJson(value);
        expect(text).not.toMatch(/[<>&\u2028\u2029]/);
        expect(JSON.stringify(JSON.parse(text))).toBe(JSON.stringify(value));
      }),
    );
  });
});
