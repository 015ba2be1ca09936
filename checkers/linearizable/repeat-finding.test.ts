import { describe, expect, it } from 'vitest';
import { History, Random, type Op } from '../../src/internal.js';
import { CONTEXT, script } from '../testing/script.js';
import { checkTable } from './check.js';

/** Checks a script. Even processes use n1, odd ones n2, and every failure is a mismatch. */
function findingOf(...lines: readonly string[]) {
  const events = script(...lines).map((event) => ({
    ...event,
    node: `n${(Number(event.process) % 2) + 1}`,
    ...(event.type === 'fail' && { error: { code: 'cas-mismatch' } }),
  }));
  const { valid, anomalies } = check(events);
  expect(valid).toBe(false);
  return anomalies[0];
}

const check = (events: readonly Op[]) => checkTable(History.from(events).table, 'cas-register', CONTEXT);
const read = (process: number, value: number) => [`${process} read`, `${process} ok ${value}`];
const write = (process: number, value: number) => [`${process} write ${value}`, `${process} ok ${value}`];
const cas = (process: number, pair: string, end = 'ok') => [`${process} cas ${pair}`, `${process} ${end} ${pair}`];

const OVERWRITTEN = ['0 write 1', ...read(2, 1), ...write(2, 2), ...read(2, 2)];
const REPLACED = ['0 write 1', ...cas(2, '[1,2]'), ...read(2, 2)];

describe('a value that is seen, overwritten and seen again', () => {
  it.each(['ok', 'info'])('is a repeated write if one node shows it during a call that ends as %s', (end) => {
    const finding = findingOf(...REPLACED, `0 ${end} 1`, ...read(2, 1));
    expect(finding).toMatchObject({ kind: 'repeated-write', repeat: { write: 0 }, culprit: 6 });
    expect(finding?.brief).toBe('The write of 1 took effect twice: its value was seen, overwritten, and seen again.');
    expect(finding?.ops).toEqual([0, 1, 2, 3, 4, 5, 6, 7]);
  });

  it('is a repeated write if two cas operations replace it', () => {
    expect(findingOf('0 write 1', ...cas(1, '[1,2]'), '0 ok 1', ...cas(2, '[1,3]'))?.kind).toBe('repeated-write');
  });

  it('counts the other calls that ran twice', () => {
    const second = ['0 write 3', ...read(2, 3), ...write(2, 4), '0 ok 3', ...read(2, 3)];
    const finding = findingOf(...REPLACED, '0 ok 1', ...read(2, 1), ...second);
    expect(finding?.message).toContain('if this call and 1 other ran more than once');
  });

  it.each([
    ['the first read may have been dirty', [...OVERWRITTEN, '0 ok 1', ...read(2, 1)]],
    ['another node may lag', [...REPLACED, '0 ok 1', ...read(1, 1)]],
    [
      'the second read overlaps with the only sign of the overwrite',
      ['0 write 1', '1 read', '2 write 2', '1 ok 1', '2 ok 2', '3 read', ...read(2, 2), '0 ok 1', '3 ok 1'],
    ],
    ['its client had given up before', ['0 write 1', '0 info 1', ...OVERWRITTEN.slice(1), ...read(2, 1)]],
  ])('stays a stale read, which mentions the repeat, if %s', (_, lines) => {
    const finding = findingOf(...lines);
    expect(finding).toMatchObject({ kind: 'stale-read', repeat: { write: 0, isDoubtful: true } });
    expect(finding?.message).toMatch(/It is also possible that write 1 .* ran twice/);
  });

  it.each([
    ['the write had ended before', [...write(0, 1), ...OVERWRITTEN.slice(1), ...read(2, 1)]],
    ['the newer value comes back too', [...OVERWRITTEN, '0 ok 1', ...read(2, 1), ...read(2, 2)]],
    ['the key has another stale read', [...OVERWRITTEN, '0 ok 1', ...read(2, 1), ...write(2, 3), ...read(2, 1)]],
  ])('is only a stale read if %s', (_, lines) => {
    const finding = findingOf(...lines);
    expect(finding?.kind).toBe('stale-read');
    expect(finding?.repeat).toBeUndefined();
  });
});

describe('a cas that reports a mismatch although its value is seen', () => {
  it('has a kind of its own if it can have succeeded', () => {
    const finding = findingOf(...write(0, 1), ...cas(0, '[1,2]', 'fail'), ...read(1, 2));
    expect(finding).toMatchObject({ kind: 'refused-cas-applied', repeat: { write: 2 } });
  });

  it('is not put down to a repeat if it cannot have succeeded', () => {
    const finding = findingOf(...write(0, 1), ...write(0, 3), ...cas(0, '[1,2]', 'fail'), ...read(1, 2));
    expect(finding?.kind).toBe('aborted-write-seen');
  });
});

type Flaw = 'resends' | 'lags' | 'shows early';

/** Six clients use three nodes. A few calls are slow, and the flaw repeats those, shows them early, or lets n3 lag. */
function generated(seed: number, flaw: Flaw): readonly Op[] {
  const random = Random.fromSeed(seed);
  const events: Op[] = [];
  const states: unknown[] = [null];
  let lagging = 0;
  let uncommitted: unknown;

  function apply(f: string, value: unknown, node: string): Pick<Op, 'type' | 'value' | 'error'> {
    if (flaw === 'lags' && f === 'read' && node === 'n3') {
      lagging = Math.max(lagging, states.length - (random.float() < 0.1 ? 3 : 1));
      return { type: 'ok', value: states[lagging] };
    }
    if (f === 'read') return { type: 'ok', value: uncommitted ?? states.at(-1) };
    const [from, to] = Array.isArray(value) ? (value as unknown[]) : [states.at(-1), value];
    if (from !== states.at(-1)) return { type: 'fail', value, error: { code: 'cas-mismatch' } };
    states.push(to);
    uncommitted = undefined;
    return { type: 'ok', value };
  }

  function* client(process: number): Generator<void> {
    const node = `n${(process % 3) + 1}`;
    for (;;) {
      const f = random.pick(['read', 'read', 'write', 'cas'] as const);
      const value = { read: null, write: events.length, cas: [states.at(-1), events.length] }[f];
      events.push({ index: events.length, time: events.length, process, node, f, type: 'invoke', value });
      yield;
      const isSlow = random.float() < 0.03;
      const isDirty = isSlow && flaw === 'shows early' && f === 'write';
      if (isDirty) uncommitted = value;
      const first = isDirty ? undefined : apply(f, value, node);
      for (let turns = isSlow ? 8 : 1; turns > 0; turns--) yield;
      const outcome = first === undefined || (isSlow && flaw === 'resends') ? apply(f, value, node) : first;
      events.push({ index: events.length, time: events.length, process, node, f, ...outcome });
    }
  }

  const clients = Array.from({ length: 6 }, (_, process) => client(process));
  while (events.length < 320) random.pick(clients).next();
  return events;
}

describe('generated histories', () => {
  const findingsOf = (flaw: Flaw) =>
    Array.from({ length: 300 }, (_, seed) => check(generated(seed, flaw)).anomalies).flat();
  const isNamed = ({ kind }: { readonly kind: string }) => ['repeated-write', 'refused-cas-applied'].includes(kind);

  it('of a driver that resends mostly have a finding that says so', () => {
    const findings = findingsOf('resends');
    expect(findings.length).toBeGreaterThan(100);
    expect(findings.filter(isNamed).length).toBeGreaterThan(0.6 * findings.length);
    expect(findings.filter(({ repeat }) => repeat !== undefined).length).toBeGreaterThan(0.9 * findings.length);
  });

  it.each(['lags', 'shows early'] as const)('of a node that %s never have one', (flaw) => {
    const findings = findingsOf(flaw);
    expect(findings.length).toBeGreaterThan(100);
    expect(findings.filter(isNamed)).toEqual([]);
  });
});
