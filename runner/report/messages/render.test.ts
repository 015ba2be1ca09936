import { createHash } from 'node:crypto';
import { Script } from 'node:vm';
import { describe, expect, it } from 'vitest';
import { isWellFormed } from '../testing/well-formed.js';
import { staleRead } from './testing/stale-read.js';
import { asset } from '../html/page.js';
import { messagesPage } from './testing/recorded.js';

const HOSTILE = `</script></style><img src=x onerror=alert(1)><!-- "'\``;
const OPTIONS = {
  answer: { verdict: 'invalid', sentence: 'A read was stale.', extent: [] },
  report: 'report.html',
} as const;

describe('messagesPage', () => {
  const input = staleRead({ seed: 1 });
  const page = messagesPage(input, OPTIONS);

  it("links the events of the finding's sentence to their boxes", () => {
    for (const [, target = ''] of page.matchAll(/<a href="#(d0-[mo]\d+)">/g)) expect(page).toContain(`id="${target}"`);
    expect(page).toMatch(/<p class="sentence">read 3 \(<a href="#d0-o\d+">#6<\/a>/);
  });

  it('suggests shrinking a run, and replaying a shrunk one', () => {
    expect(page.match(/faultline \w+/g)).toEqual(['faultline shrink']);
    expect(messagesPage(input, { ...OPTIONS, shrunk: true }).match(/faultline \w+/g)).toEqual(['faultline replay']);
  });

  it('lists every arrow of the diagram in the table', () => {
    const arrows = [...page.matchAll(/<g class="arrow [^>]*id="(d0-m\d+)"/g)].map(([, id]) => id);
    const rows = [...page.matchAll(/<tr[^>]* data-target="([^"]*m\d+)"/g)].map(([, id]) => id);
    expect(arrows.length).toBeGreaterThan(15);
    expect(new Set(rows)).toEqual(new Set(arrows));
  });

  it('escapes untrusted text', () => {
    const hostile = messagesPage(
      { ...staleRead({ seed: 1, hostile: HOSTILE }), nodes: ['n1', 'n2', 'n3', HOSTILE] },
      { ...OPTIONS, answer: { ...OPTIONS.answer, sentence: HOSTILE, cause: HOSTILE, advice: HOSTILE } },
    );
    expect(hostile).toContain('onerror');
    expect(hostile).not.toMatch(/<img|<!--/);
    expect(hostile.match(/<script|<\/script>/g)).toHaveLength(2);
  });

  it('allows only its own script and styles, and loads nothing external', () => {
    const policy = /http-equiv="Content-Security-Policy" content="([^"]*)"/.exec(page)?.[1] ?? '';
    const hashOf = (text: string): string => `'sha256-${createHash('sha256').update(text).digest('base64')}'`;
    const texts = [...page.matchAll(/<(?:style|script)>([\s\S]*?)<\/(?:style|script)>/g)].map(([, text = '']) => text);
    expect(texts).toHaveLength(4);
    for (const text of texts) expect(policy).toContain(hashOf(text));
    expect(policy).not.toContain('unsafe');
    expect(page).not.toMatch(/\sstyle="|\son\w+="/);
    for (const [, reference] of page.matchAll(/\s(?:src|href)="([^"]*)"/g))
      expect(reference).toMatch(/^#|^report\.html$/);
  });

  it('draws the first findings, with ids of their own, and counts the others', () => {
    const [anomaly] = input.anomalies;
    if (anomaly === undefined) throw new Error('no anomaly');
    const many = messagesPage(
      { ...input, anomalies: Array.from({ length: 6 }, (_, i) => ({ ...anomaly, kind: `kind-${i}` })) },
      OPTIONS,
    );
    const ids = [...many.matchAll(/\sid="([^"]*)"/g)].map(([, id]) => id);
    expect(new Set(ids).size).toBe(ids.length);
    expect(many).toContain('2 more, without a diagram');
    expect(many).toContain('kind 3 on x');
    for (const [svg] of many.matchAll(/<svg[\s\S]*?<\/svg>/g)) expect(isWellFormed(svg)).toBe(true);
  });

  it('renders an empty run', () => {
    expect(messagesPage({ trace: [], ops: [], anomalies: [], nodes: [] }, OPTIONS)).toContain(
      'No messages in this time.',
    );
  });

  it('has a script that parses and cannot end its element', () => {
    expect(() => new Script(asset('messages.js').text)).not.toThrow();
    expect(asset('messages.js').text).not.toMatch(/<\/script|<!--/i);
  });
});
