import { execa } from 'execa';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, it } from 'vitest';
import { realClock, waitUntil } from '../../src/internal.js';

/** The command as a user runs it, on real processes; `npm run test:live` builds it first. */
const BIN = fileURLToPath(new URL('../../bin/faultline.js', import.meta.url));
const results = mkdtempSync(join(tmpdir(), 'faultline-e2e-'));
afterAll(() => rmSync(results, { recursive: true, force: true }));

interface Results {
  readonly verdict: string;
  readonly kind?: string;
  readonly runId: string;
  readonly durationMs: number;
  readonly shortenedToMs?: number;
  readonly checkers: readonly {
    readonly name: string;
    readonly valid: unknown;
    readonly summary: string;
    readonly anomalies: readonly { readonly ops: readonly number[] }[];
  }[];
}

function faultline(argv: readonly string[]) {
  return execa(process.execPath, [BIN, ...argv], {
    reject: false,
    stripFinalNewline: false,
    timeout: 100_000,
    killSignal: 'SIGKILL',
    env: { FAULTLINE_DEBUG: '' },
  });
}

function testArguments(suite: string, ...more: readonly string[]): readonly string[] {
  return ['test', '--results', results, '--name', suite, '--nodes', '3', '--seed', '3', ...more];
}

function latest(suite: string): string {
  return join(results, suite, 'latest');
}

function readResults(suite: string): Results {
  return JSON.parse(readFileSync(join(latest(suite), 'results.json'), 'utf8')) as Results;
}

/** Whether the history has enough successful reads and writes for a verdict. */
function isUnderLoad(suite: string): boolean {
  const path = join(latest(suite), 'history.ndjson');
  const lines = existsSync(path) ? readFileSync(path, 'utf8').split('\n') : [];
  const succeeded = lines.filter((line) => line.includes('"type":"ok"'));
  return ['read', 'write'].every((f) => succeeded.filter((line) => line.includes(`"f":"${f}"`)).length >= 10);
}

async function until(what: string, condition: () => Promise<boolean> | boolean): Promise<void> {
  await waitUntil(what, condition, { clock: realClock(), timeoutMs: 60_000 });
}

/** Processes of a run: they carry its id in their environment. */
function processesOf(suite: string): readonly string[] {
  const { id } = JSON.parse(readFileSync(join(latest(suite), 'run.json'), 'utf8')) as { id: string };
  return readdirSync('/proc').filter((name) => {
    try {
      return /^\d+$/.test(name) && readFileSync(`/proc/${name}/environ`, 'utf8').includes(`FAULTLINE_RUN=${id}`);
    } catch {
      return false;
    }
  });
}

describe('faultline test on real processes', () => {
  it(
    'finds the correct service valid, stores the run, leaves nothing running, and gives the same verdict again',
    { tags: 'essential', timeout: 120_000 },
    async () => {
      const { exitCode, stdout, stderr } = await faultline(
        testArguments('valid', '--time', '8s', '--nemesis', 'partition/one-node,kill,pause', '--json'),
      );
      expect(stderr).toMatch(/VALID/);
      expect(exitCode, stderr).toBe(0);
      expect((JSON.parse(stdout) as { results: Results }).results.verdict).toBe('valid');
      for (const name of [
        'run.json',
        'plan.json',
        'history.ndjson',
        'results.json',
        'report.html',
        'latency.svg',
        'throughput.svg',
      ]) {
        expect(existsSync(join(latest('valid'), name)), name).toBe(true);
      }
      expect(readdirSync(join(latest('valid'), 'nodes'))).toEqual(['n1', 'n2', 'n3']);
      expect(processesOf('valid')).toEqual([]);
      const checked = await faultline(['check', latest('valid'), '--json']);
      expect(checked.exitCode).toBe(0);
      const again = JSON.parse(checked.stdout) as Results;
      const verdicts = ({ checkers }: Results): unknown =>
        checkers.map(({ name, valid, summary }) => [name, valid, summary]);
      expect(verdicts(again)).toEqual(verdicts(readResults('valid')));
    },
  );

  it(
    'ends a run at the first violation that it proves, heals, leaves nothing running, and the final check agrees',
    { tags: 'essential', timeout: 120_000 },
    async () => {
      const { exitCode, stderr } = await faultline(
        testArguments(
          'fail-fast',
          '--bug',
          'local-read',
          '--fail-fast',
          '--time',
          '60s',
          '--nemesis',
          'partition,pause',
        ),
      );
      expect(exitCode, stderr).toBe(1);
      expect(processesOf('fail-fast')).toEqual([]);
      const { shortenedToMs, verdict, kind, durationMs, checkers } = readResults('fail-fast');
      expect({ verdict, kind }).toEqual({ verdict: 'invalid', kind: 'safety' });
      expect(durationMs).toBeLessThan(60_000);
      expect(stderr).toContain('because of a violation');
      expect(checkers.find(({ name }) => name === 'linearizable')?.valid).toBe(false);
      const events = readFileSync(join(latest('fail-fast'), 'history.ndjson'), 'utf8')
        .trimEnd()
        .split('\n')
        .map((line) => JSON.parse(line) as { process: unknown; f: string; value: unknown });
      // The history was invalid already when the load was ended.
      const checkUpTo = async (last: number) => {
        const path = join(results, `up-to-${last}.ndjson`);
        writeFileSync(
          path,
          events
            .slice(0, last + 1)
            .map((event) => `${JSON.stringify(event)}\n`)
            .join(''),
        );
        return (await faultline(['check', path, '--model', 'cas-register'])).exitCode;
      };
      expect(await checkUpTo(events.findIndex(({ f }) => f === 'violated'))).toBe(1);
      expect(
        events.filter(({ process, f }) => process === 'runner' && f === 'phase').map(({ value }) => value),
      ).toEqual(['load', 'heal', 'final', 'done']);
      const again = await faultline(['check', latest('fail-fast'), '--json']);
      expect(again.exitCode).toBe(1);
      expect((JSON.parse(again.stdout) as Results).shortenedToMs).toEqual(shortenedToMs);
    },
  );

  it('stops cleanly at SIGINT, with exit code 130 and a readable history', { timeout: 120_000 }, async () => {
    const running = faultline(testArguments('interrupted', '--time', '60s'));
    await until('the load phase', () => isUnderLoad('interrupted'));
    running.kill('SIGINT');
    const { exitCode, stderr } = await running;
    expect(exitCode, stderr).toBe(130);
    expect(processesOf('interrupted')).toEqual([]);
    const checked = await faultline(['check', latest('interrupted'), '--model', 'cas-register']);
    expect(checked.exitCode, checked.stderr).toBe(0);
  });

  it('reaches its verdict after its output is closed', { tags: 'long', timeout: 120_000 }, async () => {
    const running = faultline(testArguments('unread', '--time', '2s', '--nemesis', 'none'));
    await until('the load phase', () => isUnderLoad('unread'));
    running.stderr.destroy();
    expect((await running).exitCode).toBe(0);
    expect(readResults('unread').verdict).toBe('valid');
  });

  it('keeps its history when it is killed, and clean removes the leftovers', { timeout: 120_000 }, async () => {
    const running = faultline(testArguments('killed', '--time', '60s', '--nemesis', 'pause'));
    await until('the load phase', () => isUnderLoad('killed'));
    running.kill('SIGKILL');
    await running;
    const checked = await faultline(['check', latest('killed'), '--model', 'cas-register']);
    expect(checked.exitCode, checked.stderr).toBe(0);
    const whole = await faultline(['check', latest('killed')]);
    expect(whole.exitCode, 'a run without its final phase proves nothing').toBe(2);
    const cleaned = await faultline(['clean', '--cluster', 'local']);
    expect(cleaned.exitCode).toBe(0);
    expect(processesOf('killed')).toEqual([]);
  });

  it('says which port is in use', { timeout: 120_000 }, async () => {
    const server = createServer();
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const address = server.address();
    const port = typeof address === 'object' && address !== null ? address.port : 0;
    const { exitCode, stderr } = await faultline(
      testArguments('port', '--time', '2s', '--base-port', String(Math.min(port, 65_000))),
    );
    server.close();
    expect(stderr).toMatch(new RegExp(`${Math.min(port, 65_000)}`));
    expect([254, 255]).toContain(exitCode);
    expect(stderr).not.toMatch(/\n\s+at .*:\d+:\d+/);
  });

  it('refuses quorums that do not intersect, before it starts anything', { timeout: 120_000 }, async () => {
    const { exitCode, stderr } = await faultline(testArguments('quorums', '-o', 'q1=1', '-o', 'q2=2'));
    expect(exitCode, stderr).toBe(254);
    expect(stderr).toMatch(/q1 \+ q2 must exceed 3/);
    expect(stderr).not.toMatch(/\n\s+at .*:\d+:\d+/);
  });
});
