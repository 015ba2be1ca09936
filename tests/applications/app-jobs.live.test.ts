// @module-tag waiting
import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import { basename, join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it, onTestFinished } from 'vitest';
import { EXIT } from '../../src/internal.js';
import { run, scratchFolder } from '../support/command.js';

const { folder, file } = scratchFolder();

/** Runs a test file against a new job-server.mjs, and returns its output on one line. */
async function tested(source: string, env: Readonly<Record<string, string>> = {}) {
  const server = execa(process.execPath, [join(import.meta.dirname, '../fixtures/job-server.mjs')], {
    env,
    reject: false,
  });
  onTestFinished(() => void server.kill());
  const [port] = (await once(server.stdout, 'data')) as [Buffer];
  const results = mkdtempSync(join(folder, 'run-'));
  const target = ['--at', `127.0.0.1:${String(port).trim()}`, '--app', file(`${basename(results)}.mjs`, source)];
  const { code, out, err } = await run(['test', ...target, '--seed', '1', '--time', '3s', '--results', results]);
  return { code, text: `${err}${out}`.replaceAll(/\s+/g, ' ') };
}

describe('a read of several requests', { timeout: 120_000 }, () => {
  const accounts = (rule: string): string => `export const tests = { accounts: {
    actions: { transfer: (api, id) => api.post('/transfer/' + id) },
    async read(api, id) {
      const checking = await api.get('/balance/' + id + '/checking');
      const savings = await api.get('/balance/' + id + '/savings');
      return { sum: checking.balance + savings.balance, now: savings.now };
    },
    ${rule},
  } };`;
  const ALWAYS = 'always: ({ sum }) => sum === 100';

  it.each([ALWAYS, 'model: class { read() { return { sum: 100 }; } }'])('may meet a job with %s', async (rule) => {
    const { code, text } = await tested(accounts(rule));
    expect(code, text).toBe(EXIT.valid);
  });

  it('fails if the state stays wrong, although no two of its answers are equal', async () => {
    const { code, text } = await tested(accounts(ALWAYS), { BUGS: 'lose-update' });
    expect(code, text).toBe(EXIT.invalid);
    expect(text).toContain('which breaks always');
  });
});

describe('a job that status 202 promises', { timeout: 120_000 }, () => {
  const orders = (settleMs: number): string => `export const settleMs = ${settleMs};
    export const tests = { orders: {
      actions: { order: (api, id) => api.post('/order/' + id) },
      read: (api, id) => api.get('/orders/' + id),
    } };`;

  it('leaves a test without rules open if it is never done', async () => {
    const { code, text } = await tested(orders(1000), { BUGS: 'no-worker' });
    expect(code, text).toBe(EXIT.unknown);
    expect(text).toContain('order got status 202, but no read saw a job being done');
  });

  it('is waited for if it takes longer than the load', { tags: 'long' }, async () => {
    const { code, text } = await tested(orders(60_000), { JOB_MS: '4000' });
    expect(code, text).toBe(EXIT.valid);
  });
});

describe('an action that reads before it writes', { timeout: 120_000 }, () => {
  const levels = (path: string): string => `export const settleMs = 1000;
    export const tests = { levels: {
      actions: {
        async raise(api, id) {
          const { level } = await api.get('/level/' + id);
          await api.post(${path});
        },
      },
      read: (api, id) => api.get('/level/' + id),
    } };`;

  it('leads to a question if it sends back what it has read', async () => {
    const { code, text } = await tested(levels("'/set/' + id + '/' + (level + 1)"));
    expect(code, text).toBe(254);
    expect(text).toContain('they sent other writes than in turn');
  });

  it('fails if the race is in the server', async () => {
    const { code, text } = await tested(levels("'/raise/' + id"));
    expect(code, text).toBe(EXIT.invalid);
  });
});
