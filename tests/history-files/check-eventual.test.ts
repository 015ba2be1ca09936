import { describe, expect, it } from 'vitest';
import { lines, run } from '../support/command.js';

/** An operation as Maelstrom writes it. */
const done = (process: number, f: string, value: string, rest = ''): string[] => [
  `{:type :invoke, :f :${f}, :value ${f === 'read' ? 'nil' : value}, :process ${process}${rest}}`,
  `{:type :ok, :f :${f}, :value ${value}, :process ${process}${rest}}`,
];
const final = (process: number, value: string): string[] => done(process, 'read', value, ', :final? true');
const LAGS = [...done(0, 'add', '3'), ...done(1, 'read', '0'), ...final(0, '3')];
const BROADCAST = [...done(0, 'broadcast', '7'), ...done(1, 'read', 'nil'), ...final(0, '[7]')];
const EVENTUAL = ['--promise', 'eventual'];
const check = (events: readonly string[], model: string, ...flags: string[]) =>
  run(['check', '-', '--model', model, ...flags], lines(...events));

describe('check --promise eventual', () => {
  it.each([
    ['a counter that lags', [...LAGS, ...final(1, '3')], 'counter', 0, /VALID +In the end, all nodes agreed/],
    ['one that stays behind', [...LAGS, ...final(1, '0')], 'grow-only-counter', 1, /replicas disagree/],
    ['a stale read without a mark', LAGS, 'counter', 2, /process 1 is not final/],
    ['a broadcast', [...BROADCAST, ...final(1, '(7)')], 'set', 0, /1 acknowledged write/],
    ['a broadcast that misses a node', [...BROADCAST, ...final(1, '#{}')], 'set', 1, /at some nodes only/],
    ['another type', [...BROADCAST, ...final(1, '["7"]')], 'set', 1, /numbers as text/],
  ])('judges %s', async (_, events, model, exit, answer) => {
    const { code, out } = await check(events, model, ...EVENTUAL);
    expect(out.replace(/\s+/g, ' ')).toMatch(answer);
    expect(code).toBe(exit);
  });

  it.each(['ndjson', 'edn'])('keeps the marks of a history that is converted to %s', async (format) => {
    const { out } = await run(['convert', '-', '--to', format], lines(...LAGS));
    expect((await check([out], 'counter', ...EVENTUAL)).code).toBe(2);
  });

  it('is not named for a lost element, which leads before the stale read', async () => {
    const events = [...done(0, 'add', '7'), ...done(1, 'read', '#{}'), ...final(0, '#{}'), ...final(1, '#{}')];
    const { out } = await check(events, 'set');
    expect(out).toMatch(/INVALID +The system acknowledged 7, but it is missing from the final reads/);
    expect(out).not.toContain('eventual');
  });

  it('is named for a history that only lags', async () => {
    expect((await check([...LAGS, ...final(1, '3')], 'counter')).out).toMatch(/INVALID[^]*--promise\s+eventual/);
    expect((await check([...LAGS, ...final(1, '4')], 'counter')).out).not.toContain('eventual');
    expect((await check(BROADCAST, 'set')).err).toMatch(/Add\s+--promise\s+eventual/);
  });

  it('is refused for a run of registers', async () => {
    const { code, err } = await run(['test', '--system', 'paxos', '--workload', 'register', ...EVENTUAL]);
    expect(err).toContain('Use --workload append or counter');
    expect(code).toBe(254);
  });
});
