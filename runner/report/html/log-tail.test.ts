import { describe, expect, it } from 'vitest';
import { staleRead } from '../testing/proofs.js';
import { escapeHtml } from './escape.js';
import { renderHtml } from '../testing/render-html.js';

const STAMP = '2026-01-02T03:04:07.000Z';
const frames = (...lines: string[]): string[] => Array.from({ length: 20 }, () => lines).flat();
const messages = (...texts: string[]): string[] => texts.map((text) => `${STAMP} ${text}`);

/** The log lines that the report shows with its finding, as HTML. */
function shown(lines: readonly string[]): readonly string[] {
  const page = renderHtml({ ...staleRead(), logs: [{ source: 'n2', node: 'n2', lines, omitted: 0 }] });
  const list = /Last log messages from n2.*?<\/ul>/s.exec(page)?.[0] ?? '';
  return [...list.matchAll(/<code>[\d.]+ s {2}(.*?)<\/code>/g)].map(([, text = '']) => text);
}

const TRACES = {
  Java: [
    ...messages('WARN Cannot follow the leader'),
    'java.io.IOException: no quorum',
    ...frames('\tat org.example.Follower.run(Follower.java:92)'),
    'Caused by: java.io.EOFException',
    '\t... 3 more',
  ],
  Node: [
    '/srv/main.js:7',
    '  throw error;',
    '  ^',
    '',
    'Error: no quorum',
    ...frames('    at run (/srv/main.js:7:3)'),
    '}',
  ],
  Go: [
    'panic: no quorum',
    ...frames('', 'goroutine 7 [running]:', 'main.(*Node).run(0xc000012345, {0x1?, 0x2})', '\t/srv/main.go:7 +0x1d'),
    'created by main.main in goroutine 1',
    '\t/srv/main.go:3 +0x25',
  ],
  Python: [
    ...messages('ERROR Request failed'),
    'Traceback (most recent call last):',
    ...frames('  File "/srv/main.py", line 7, in run', '    run()'),
    'RuntimeError: no quorum',
  ],
  timestamped: messages('WARN no quorum', ...frames('    at run (/srv/main.js:7:3)')),
};

describe('the log shown with a finding', () => {
  it('has the last four messages', () => {
    expect(shown(messages('a', 'b', 'c', 'd', 'e'))).toEqual(['b', 'c', 'd', 'e']);
  });

  it.each(Object.entries(TRACES))('shows a %s stack trace with its first line and its error', (_name, trace) => {
    for (const later of [[], ['x', 'y', 'z']]) {
      const lines = shown([...messages('a', 'b', 'c', 'd'), ...trace, ...messages(...later)]);
      expect(lines).toContain(escapeHtml(trace[0]?.replace(`${STAMP} `, '') ?? ''));
      expect(lines.join('\n')).toContain('no quorum');
      expect(lines.join('\n')).toMatch(/… \d+ lines omitted/);
      expect(lines).toHaveLength(12);
    }
  });
});

describe('the log at the top of the report', () => {
  function opened(run: ReturnType<typeof staleRead>, lines: readonly string[]): string {
    const logs = ['n1', 'n2'].map((node) => ({ source: node, node, lines, omitted: 0 }));
    const figure = /id="logs-then">(.*?)<\/figure>/s.exec(renderHtml({ ...run, logs }))?.[1] ?? '';
    return figure.replace(/(<time>.*?<\/time>|<[^>]*>|\s)+/g, ' ').trim();
  }

  it('is that of the answering node, around its wrong answer', () => {
    const lines = [...messages('<elected>', ...frames('retry')), '2026-01-02T03:04:09.000Z committed'];
    const run = staleRead();
    const end = {
      index: run.ops.length,
      time: 9e9,
      process: 'runner',
      type: 'info',
      f: 'phase',
      value: 'done',
    } as const;
    expect(opened({ ...run, ops: [...run.ops, end] }, lines)).toBe(
      `The log of n2 ${escapeHtml('<elected>')} retry the wrong answer committed`,
    );
  });

  it('is that of a crashed node, at its telling line rather than at the end of its dump', () => {
    const run = staleRead();
    const anomalies = [{ kind: 'crash', message: 'n1 crashed.', quote: 'bad index', ops: [] }];
    const details = { node: 'n1', time: 3e9 };
    const checkers = [{ name: 'crashes', judges: 'safety', valid: false, summary: '', anomalies, details } as const];
    const text = opened({ ...run, results: { ...run.results, checkers } }, messages('a', 'bad index', ...frames('x')));
    expect(text).toBe('The log of n1 a the failure bad index x x x');
  });
});
