import { describe, expect, it } from 'vitest';
import type { CheckResult } from '../../src/internal.js';
import { run, scratchFolder } from '../../tests/support/command.js';

type Event = readonly [process: number, type: string, f: string, value?: number | string | undefined];

const ednOf = (value?: number | string): string => (typeof value === 'string' ? `:${value}` : String(value ?? 'nil'));
const LINES = {
  edn: ([process, type, f, value]: Event) => `{:process ${process}, :type :${type}, :f :${f}, :value ${ednOf(value)}}`,
  txt: ([process, type, f, value]: Event) => `${process}\t:${type}\t:${f}\t${ednOf(value)}`,
  ndjson: ([process, type, f, value]: Event) => JSON.stringify({ process, type, f, value }),
};
const enqueue = (value: number): Event[] => [
  [0, 'invoke', 'enqueue', value],
  [0, 'ok', 'enqueue', value],
];
const dequeue = (type: string, value?: number | string): Event[] => [
  [1, 'invoke', 'dequeue'],
  [1, type, 'dequeue', value],
];

describe("the histories of Jepsen's tests of queues", () => {
  const { file } = scratchFolder();

  async function verdictOf(format: string, lines: readonly string[]): Promise<unknown> {
    const path = file(`history.${format}`, `${lines.join('\n')}\n`);
    const { code, out, err } = await run(['check', path, '--model', 'queue', '--json']);
    return code > 2 ? err : (JSON.parse(out) as CheckResult).valid;
  }

  it.each(['edn', 'txt', 'ndjson'] as const)(
    'give the reason of a failed dequeue as its value in %s',
    async (format) => {
      const ending = (reason: string) =>
        verdictOf(
          format,
          [...enqueue(1), ...enqueue(2), ...dequeue('ok', 1), ...dequeue('fail', reason)].map(LINES[format]),
        );
      expect([await ending('exhausted'), await ending('timeout')]).toEqual([false, 'unknown']);
    },
  );

  it.each(['edn', 'txt'] as const)('record the dequeues of a drain inside it in %s', async (format) => {
    const drained = (...taken: number[]) => {
      const inside = [...taken.flatMap((value) => dequeue('ok', value)), ...dequeue('fail')];
      const drain: Event[] = [[1, 'invoke', 'drain'], ...inside, [1, 'ok', 'drain', 'exhausted']];
      return verdictOf(format, [...enqueue(1), ...enqueue(2), ...drain].map(LINES[format]));
    };
    expect([await drained(1, 2), await drained(2)]).toEqual([true, false]);
  });

  it('may have an error of several lines in history.txt, but no other stray line', async () => {
    const rest = ['', '{:type "odd"}', 'is what :came :back', ...[...enqueue(1), ...dequeue('ok', 1)].map(LINES.txt)];
    const after = (error: string) =>
      verdictOf('txt', ['2\t:invoke\t:enqueue\t9', `2\t:info\t:enqueue\t9\t${error}`, ...rest]);
    expect(await after('indeterminate: A malformed response:')).toBe(true);
    expect(await after(':timeout')).toContain('history.txt:4:1: expected');
  });
});
