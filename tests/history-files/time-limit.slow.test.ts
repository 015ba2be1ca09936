// @module-tag own-process
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { Scene } from '../../checkers/isolation/explain-scene.js';
import { checkIsolation, checkLinearizable, registerModel } from '../../checkers/library.js';
import * as explanation from '../../checkers/linearizable/explanation.js';
import { Findings } from '../../checkers/queue/findings.js';
import * as checkFile from '../../commands/check/file.js';
import { Trials } from '../../commands/check/trials.js';
import * as explainFile from '../../runner/run/explain-file.js';
import * as figures from '../../runner/run/judge/figures.js';
import * as judge from '../../runner/run/judge/judge.js';
import type { StoredResults } from '../../runner/store/schema.js';
import { lines, run, scratchFolder } from '../support/command.js';

const { folder, file } = scratchFolder();
const call = (f: string, value: unknown, result = value, process = 0): string[] => [
  JSON.stringify({ process, type: 'invoke', f, value }),
  JSON.stringify({ process, type: 'ok', f, value: result }),
];
const GOOD = lines(...call('write', 1), ...call('read', null, 1));
const STALE = lines(...call('write', 1), ...call('write', 2), ...call('read', null, 1));
const REGISTER = ['--model', 'register'];
const SPENT = { uptimeMs: () => 70_000 };

/** Returns a function that makes ten minutes pass at once. */
function clockToSkip(): () => void {
  const real = process.hrtime.bigint.bind(process.hrtime);
  let skipped = 0n;
  vi.spyOn(process.hrtime, 'bigint').mockImplementation(() => real() + skipped);
  return () => void (skipped += 600n * 10n ** 9n);
}

/** Lets the time run out when the history is first checked with other options. */
function passBeforeTrial(pass: () => void): void {
  const spy = vi.spyOn(Trials.prototype, 'check').mockImplementation(function (this: Trials, ...trial) {
    spy.mockRestore();
    pass();
    return this.check(...trial);
  });
}

/** Ends the work as the watchdog does when the time is up. */
function interrupt(): never {
  throw Object.assign(new Error('timed out'), { code: 'ERR_SCRIPT_EXECUTION_TIMEOUT' });
}

afterEach(() => vi.restoreAllMocks());

describe('the time limit of faultline check', () => {
  it.each([
    ['scanned', [file('a.ndjson', GOOD)], ''],
    ['sorted', [file('b.ndjson', GOOD), '--order', 'lines'], ''],
    ['piped', ['-'], GOOD],
    ['packed', ['-'], gzipSync(GOOD)],
  ])('covers the reading of a %s history', async (_, argv, stdin) => {
    const { code, out } = await run(['check', ...argv, ...REGISTER, '--json'], stdin, {}, SPENT);
    expect(code).toBe(2);
    expect(JSON.parse(out)).toMatchObject({
      valid: 'unknown',
      reason: { kind: 'time-limit', message: expect.stringMatching(/^after 60 s \(--time-limit\), .* read/) as string },
    });
  });

  describe('of a stored run', () => {
    const results = join(folder, 'results');
    const check = ['check', join(results, 'latest')];
    beforeAll(() =>
      run(['test', '--system', 'paxos', '--cluster', 'sim', '--seed', '1', '--time', '1s', '--results', results]),
    );

    it('covers the reading', async () => {
      const { code, out } = await run(check, '', {}, SPENT);
      expect(code).toBe(2);
      expect(out).toContain('The time ran out while the history was being read');
      expect(out).not.toContain('0 operations');
    });

    it('leaves time for the page of --explain', async () => {
      const [judged, drawn] = [vi.spyOn(judge, 'judgeRun'), vi.spyOn(explainFile, 'writeExplanation')];
      await run([...check, '--explain', join(folder, 'run.html')]);
      expect(judged.mock.lastCall?.[4]?.deadline?.at).toBeLessThan(drawn.mock.lastCall?.[5]?.at ?? 0);
    });

    it('drops the figures after the checkers, but keeps the verdict and the counts', async () => {
      const json = async () => JSON.parse((await run([...check, '--json'])).out) as StoredResults;
      const { verdict, headline, operations } = await json();
      vi.spyOn(figures, 'figuresOf').mockImplementation(interrupt);
      const late = await json();
      expect(late).toMatchObject({ verdict, headline, operations });
      expect([late.figures, late.rounds]).toEqual([undefined, undefined]);
    });
  });

  it('gives each file its own time limit', async () => {
    const files = [file('c.ndjson', GOOD), file('d.ndjson', GOOD)];
    const { out } = await run(['check', ...files, ...REGISTER, '--json'], '', {}, SPENT);
    expect(JSON.parse(out)).toMatchObject([{ valid: 'unknown' }, { valid: true }]);
  });

  it.each([
    [[], 0],
    [['--time-limit', '60s'], 2],
  ])('with the options %j, a slow pipe ends with %d', async (options, expected) => {
    const pass = clockToSkip();
    async function* slowly(): AsyncGenerator<Buffer> {
      pass();
      yield Buffer.from(GOOD);
    }
    const stdin = slowly() as unknown as NodeJS.ReadableStream;
    expect((await run(['check', '-', ...REGISTER, ...options], '', {}, { stdin })).code).toBe(expected);
  });

  it('keeps the verdict if the advice and the page run out of time', async () => {
    const pass = clockToSkip();
    passBeforeTrial(pass);
    const page = join(folder, 'why.html');
    const zero = file('zero.ndjson', lines(...call('read', null, 0)) + STALE);
    const { code, out, err } = await run(['check', zero, ...REGISTER, '--init', '7', '--explain', page]);
    expect([code, existsSync(page)]).toEqual([1, false]);
    expect(out).not.toContain('--init');
    expect(out).not.toContain('Add `--explain');
    expect(err).toContain('no time was left to draw a page');
  });

  it('convicts of no doubtful violation if there is no time to check the other reading', async () => {
    passBeforeTrial(clockToSkip());
    const { code, out } = await run(['check', '-', ...REGISTER], lines(...call('read', null, 0)) + GOOD);
    expect([code, out]).toEqual([2, expect.stringContaining('Add --init 0')]);
  });

  it('draws the page after a check that has used all of its time', async () => {
    const { judgeFile } = checkFile;
    vi.spyOn(checkFile, 'judgeFile').mockImplementation(async (source, options, limits, context) => {
      const checked = await judgeFile(source, options, limits, context);
      const interrupted = BigInt(Math.round((limits.deadline.at + limits.deadline.graceMs) * 1e6));
      vi.spyOn(process.hrtime, 'bigint').mockReturnValue(interrupted);
      return checked;
    });
    const page = join(folder, 'late.html');
    const { code, err } = await run(['check', file('late.ndjson', STALE), ...REGISTER, '--explain', page]);
    expect([code, err, existsSync(page)]).toEqual([1, '', true]);
  });

  it.each([
    ['a linear algorithm', STALE],
    ['a search', lines(...call('write', 1), ...call('write', 1), ...call('write', 2), ...call('read', null, 1))],
  ])('reports a violation that %s has proved, and the keys that were not reached', async (_, events) => {
    vi.spyOn(explanation, 'explainCore').mockImplementation(interrupt);
    vi.spyOn(explanation, 'explainedByOperations').mockImplementation(interrupt);
    const ofKey = (key: number): string => events.replaceAll('{', `{"key":${key},`);
    const { code, out } = await run(['check', '-', ...REGISTER, '--json'], ofKey(1) + ofKey(2));
    expect(code).toBe(1);
    expect(JSON.parse(out)).toMatchObject({ extent: { total: 2, affected: 1, undecided: 1 } });
  });

  it.each([
    ['queue', [...call('enqueue', 1), ...call('dequeue', null, 2)], 'The queue breaks at-least-once.'],
    ['list-append', call('txn', [['r', 1, null]], [['r', 1, [7]]]), 'The history breaks strict serializability.'],
  ])('reports a violation of the model %s that it has no time to explain', async (model, events, headline) => {
    vi.spyOn(Findings.prototype, 'unexpected').mockImplementation(interrupt);
    vi.spyOn(Scene.prototype, 'actor').mockImplementation(interrupt);
    const { code, out } = await run(['check', '-', '--model', model, '--init', 'null'], lines(...events));
    expect(code).toBe(1);
    expect(out).toContain(headline);
    expect(out).toContain('no time to explain it');
  });
});

describe('the time limit of the library', () => {
  it('covers a custom model that never returns', () => {
    const model = { ...registerModel, name: 'stuck', init: interrupt };
    expect(
      checkLinearizable([{ f: 'write', value: 1, start: 0, end: 1 }], model, { allowUnknown: true }),
    ).toMatchObject({
      valid: 'unknown',
      explained: [],
    });
  });

  it('covers taking in the history', () => {
    const history = Array.from({ length: 3000 }, () => new Proxy({} as never, { get: interrupt }));
    const result = checkIsolation(history, { allowUnknown: true });
    expect(result).toMatchObject({ valid: 'unknown', levels: { serializable: 'unknown' } });
    expect(() => checkIsolation(history)).toThrow('had not ended within 60 s');
  });
});
