import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import type { CheckResult } from '../../src/plugin/checker.js';
import { openHistory } from '../formats/import/open-history.js';
import type { CliContext } from '../shared/context.js';
import { explainTarget, writeExplanation } from './explain-file.js';

const FOLDER = mkdtempSync(join(tmpdir(), 'faultline-explain-'));
afterAll(() => rmSync(FOLDER, { recursive: true, force: true }));

const INVALID = {
  valid: false,
  anomalies: [],
  details: {
    findings: [
      {
        valid: false,
        explained: {
          model: 'register',
          message: 'read 2 is impossible.',
          operations: [
            { id: 0, process: 1, call: 'read 2', begin: 0, end: 1, beginTime: 0, endTime: 1, outcome: 'ok' },
          ],
          hidden: 0,
          core: [0],
          minimal: true,
          without: [],
        },
      },
    ],
  },
};

async function write(
  name: string,
  results: unknown,
  history?: string,
): Promise<{ readonly path: string; readonly said: string }> {
  let said = '';
  const path = join(FOLDER, name);
  const context = {
    environment: {},
    err: (text: string) => {
      said += text;
    },
  } satisfies Partial<CliContext>;
  await writeExplanation(
    path,
    results as CheckResult,
    { title: 'a history' },
    context as unknown as CliContext,
    history === undefined ? undefined : (timer) => openHistory(history, { name: history, timer }),
  );
  return { path, said };
}

describe('writeExplanation', () => {
  it('writes a page for an invalid history', async () => {
    const { path, said } = await write('why.html', INVALID);
    expect(readFileSync(path, 'utf8')).toContain('read 2 is impossible');
    expect(said).toBe('');
  });

  it('takes times and nodes from the checked file', async () => {
    const history = join(FOLDER, 'history.ndjson');
    writeFileSync(
      history,
      '{"process":1,"type":"invoke","f":"read","value":null,"time":5000000,"node":"n7"}\n' +
        '{"process":1,"type":"ok","f":"read","value":2,"time":9000000,"node":"n7"}\n',
    );
    const { path } = await write('timed.html', INVALID, history);
    expect(readFileSync(path, 'utf8')).toContain('n7');
    expect(readFileSync(path, 'utf8')).toContain('"timed":true');
    expect(readFileSync((await write('untimed.html', INVALID)).path, 'utf8')).toContain('"timed":false');
  });

  it('draws a finding that has no explanation, with or without the file', async () => {
    const history = join(FOLDER, 'bank.ndjson');
    const events = ['invoke', 'ok', 'invoke', 'ok'].map((type, i) => ({ process: 0, type, f: 'pay', value: i >> 1 }));
    writeFileSync(history, events.map((event) => `${JSON.stringify(event)}\n`).join(''));
    const edges = [{ from: 1, to: 2, reason: 'paid first' }];
    const results = { valid: false, anomalies: [{ kind: 'overdraft', message: 'Too much.', ops: [], edges }] };
    const page = readFileSync((await write('bank.html', results, history)).path, 'utf8');
    expect(page).toMatch(/pay 0.*#0 must come before #2.*paid first.*pay 1.*Too much/s);
    expect(readFileSync((await write('piped.html', results)).path, 'utf8')).toContain('paid first');
  });

  it.each([
    ['a valid history', { valid: true, anomalies: [], details: { findings: [] } }, 'nothing to explain'],
    ['a valid run', { verdict: 'valid', checkers: [] }, 'nothing to explain'],
    ['one that is invalid for another reason', { valid: false, anomalies: [] }, 'not written'],
  ])('writes nothing for %s, and says so', async (_, results, words) => {
    const { path, said } = await write('nothing.html', results);
    expect(existsSync(path)).toBe(false);
    expect(said).toContain(words);
  });

  it('never overwrites a file', async () => {
    const path = join(FOLDER, 'precious.html');
    writeFileSync(path, 'mine');
    expect(() => explainTarget(path)).toThrow('never overwritten');
    await expect(write('precious.html', INVALID)).rejects.toThrow('cannot write');
    expect(readFileSync(path, 'utf8')).toBe('mine');
    expect(() => explainTarget(join(FOLDER, 'other.html'))).not.toThrow();
  });
});
