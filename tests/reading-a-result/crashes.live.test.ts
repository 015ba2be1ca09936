// @module-tag waiting
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { StoredResults } from '../../runner/store/schema.js';
import { EXIT } from '../../src/internal.js';
import { faultline, scratchFolder } from '../support/command.js';

const { folder } = scratchFolder();
let runs = 0;

/** A correct register in a file, whose server runs `mishap` at its request with this number. */
const server = (request: number, mishap: string): string => `
const { appendFileSync, readFileSync } = require('node:fs');
const [port, file] = process.argv.slice(2);
require('node:http').createServer(({ url }, response) => {
  if (url === '/ready') return response.end();
  appendFileSync(file, url + '\\n');
  const requests = readFileSync(file, 'utf8').trim().split('\\n');
  if (requests.length === ${request}) ${mishap};
  response.end(requests.findLast((each) => each.startsWith(url + '='))?.split('=')[1] ?? 'null');
}).listen(Number(port), '127.0.0.1');
`;

const adapter = (command: readonly string[], fields: string): string => `
import { defineSystem } from 'faultline';
const get = (node, path, signal) => fetch('http://127.0.0.1:' + node.endpoint('client').port + '/' + path, { signal });
export default defineSystem({
  name: 'fragile',
  ${fields}
  ports: ['client'],
  workloads: ['register'],
  start: (node) => node.start({
    logFile: 'program.log',
    argv: [...${JSON.stringify(command)}, String(node.listen('client').port), node.dataDir + '/log'],
  }),
  ready: async (node, run, signal) => {
    while (!(await get(node, 'ready', signal).catch(() => false))) await run.clock.sleep(50, signal);
  },
  client: {
    operations: ['read', 'write'],
    setup: async (run, signal) => void (await get(run.cluster.nodes[0], 'trial', signal)),
    open: async ({ node }) => ({
      async invoke({ f, key, value }, signal) {
        const answer = await (await get(node, f === 'read' ? key : key + '=' + value, signal)).json();
        return { type: 'ok', value: f === 'read' ? answer : value };
      },
      async [Symbol.asyncDispose]() {},
    }),
  },
});
`;

const test = (request: number, mishap: string, ...more: string[]) => testWith({}, request, mishap, ...more);

interface Variant {
  /** Added to the adapter. */
  readonly fields?: string;
  /** The start of the node's command, which goes on with that of the server. */
  readonly wrapper?: readonly string[];
}

async function testWith({ fields = '', wrapper = [] }: Variant, request: number, mishap: string, ...more: string[]) {
  const base = join(folder, `${++runs}`);
  writeFileSync(`${base}.cjs`, server(request, mishap));
  writeFileSync(`${base}.mjs`, adapter([...wrapper, process.execPath, `${base}.cjs`], fields));
  const options = '--system fragile --nodes 1 --nemesis none --links relays --seed 1'.split(' ');
  const { exitCode, stderr } = await faultline(
    'test',
    '--plugin',
    `${base}.mjs`,
    '--results',
    base,
    ...options,
    ...more,
  );
  expect([EXIT.valid, EXIT.invalid, EXIT.unknown], stderr).toContain(exitCode);
  const dir = join(base, 'latest');
  return { stderr, dir, ...(JSON.parse(readFileSync(join(dir, 'results.json'), 'utf8')) as StoredResults) };
}

const ASSERTION = "require('node:assert').fail('the log has a gap')";

describe('a server without logPatterns', { timeout: 120_000 }, () => {
  it('is INVALID if it fails an assertion, which ends the load', async () => {
    const ran = await test(50, ASSERTION);
    expect(ran.headline).toBe('n1 crashed: "AssertionError [ERR_ASSERTION]: the log has a gap".');
    expect(ran.shortenedToMs).toBeGreaterThan(0);
    expect((await faultline('check', ran.dir)).exitCode).toBe(EXIT.invalid);
  });

  it('is INVALID if an exception ends it, whatever it has logged before', async () => {
    const ran = await test(50, "console.log('leadership lost'), null.term");
    expect(ran.headline).toBe(`n1 crashed: "TypeError: Cannot read properties of null (reading 'term')".`);
  });

  it('is INVALID if it exits in silence, long after a trace that it has handled', { tags: 'long' }, async () => {
    const ran = await test(5, "console.error(new Error('odd')), setTimeout(process.exit, 4000, 1)", '--time', '12s');
    expect(ran.verdict, ran.stderr).toBe('invalid');
    expect(ran.headline).toMatch(/^n1 exited/);
  });

  it('is INVALID if it crashes in the trial', async () => {
    const ran = await test(1, "process.kill(process.pid, 'SIGILL')");
    expect(ran).toMatchObject({ verdict: 'invalid', headline: 'n1 crashed during the trial with SIGILL.' });
  });

  it('does not pass if a known crash ends its trial', async () => {
    const ran = await test(1, ASSERTION, '--known', 'has a gap');
    expect(ran).toMatchObject({ verdict: 'invalid', besidesKnown: 'unknown' });
  });

  it('is INVALID if its log shows that a child has died', async () => {
    const ran = await test(5, "console.log('panic: nil map')", '--time', '2s');
    expect(ran).toMatchObject({ verdict: 'invalid', headline: 'n1 logged "panic: nil map".' });
  });

  it('is INVALID if it reports a full disk that has room', async () => {
    const ran = await test(5, "console.log('write wal: no space left on device'), process.exit(1)");
    expect(ran).toMatchObject({ verdict: 'invalid', headline: 'n1 exited: "write wal: no space left on device".' });
  });

  it('is INVALID if it blames its surroundings, although there was no fault', async () => {
    const ran = await test(5, "console.log('panic: lost the lease'), process.exit(2)");
    expect(ran).toMatchObject({ verdict: 'invalid', headline: 'n1 exited: "panic: lost the lease".' });
  });
});

describe('a server in a shell loop', { timeout: 120_000 }, () => {
  const wrapper = ['sh', '-c', 'while true; do "$@"; done', 'sh'];

  it('is INVALID if it dies in silence', async () => {
    const ran = await testWith({ wrapper }, 50, 'process.exit(3)');
    expect(ran.headline, ran.stderr).toMatch(/^The process node \d+\.cjs of n1 exited with exit code 3\.$/);
    expect((await faultline('check', ran.dir)).exitCode).toBe(EXIT.invalid);
  });

  it('voids the run if a kill from outside may have cost its data', async () => {
    const ran = await testWith({ wrapper, fields: 'durable: false,' }, 50, "process.kill(process.pid, 'SIGKILL')");
    expect(ran.verdict, ran.stderr).toBe('unknown');
    expect(ran.headline).toMatch(/^n1 was killed from outside/);
  });

  it('is VALID if it is recycled, beside a check that keeps failing', async () => {
    const checked = ['sh', '-c', 'while true; do timeout 0.5 sleep 1; done & while true; do "$@"; done', 'sh'];
    const ran = await testWith({ wrapper: checked }, 50, 'process.exit(0)', '--time', '5s');
    expect(ran.verdict, ran.stderr).toBe('valid');
  });

  /** Puts a python3 on the PATH that cannot run the watcher of processes. */
  function breakWatcher(): void {
    const bin = join(folder, `bin-${runs}`);
    const path = process.env['PATH'] ?? '';
    const script = `#!/bin/sh\ncase "$*" in *process-watcher*) exit 1; esac\nPATH='${path}' exec python3 "$@"\n`;
    mkdirSync(bin);
    writeFileSync(join(bin, 'python3'), script, { mode: 0o755 });
    vi.stubEnv('PATH', `${bin}${delimiter}${path}`);
    onTestFinished(() => void vi.unstubAllEnvs());
  }

  it('is UNKNOWN if it dies in silence, and its status cannot be read', async () => {
    breakWatcher();
    const ran = await testWith({ wrapper }, 5, 'process.exit(3)', '--time', '6s');
    expect(ran.verdict, ran.stderr).toBe('unknown');
    expect(ran.headline).toMatch(/^The process node \d+\.cjs of n1 ended, and its wrapper went on/);
  });

  it('is INVALID if it panics, although its status cannot be read', async () => {
    breakWatcher();
    const ran = await testWith(
      { wrapper },
      20,
      "console.log('panic: a gap in the log'), process.exit(2)",
      '--time',
      '5s',
    );
    expect(ran.verdict, ran.stderr).toBe('invalid');
    expect(ran.headline).toContain('panic: a gap in the log');
  });
});

describe('a kill from outside', { timeout: 120_000 }, () => {
  const KILL = "process.kill(process.pid, 'SIGKILL')";

  it('voids the run of a system that is not durable', async () => {
    const ran = await testWith(
      { fields: 'durable: false,' },
      50,
      `require('node:fs').rmSync(file), ${KILL}`,
      '--time',
      '20s',
    );
    expect(ran.verdict, ran.stderr).toBe('unknown');
    expect(ran.headline).toMatch(/^n1 was killed from outside \(SIGKILL\) at second \d+, and may have lost its data/);
  });

  it('is only a warning for a durable one', async () => {
    const ran = await test(5, KILL, '--time', '8s');
    expect(ran.verdict, ran.stderr).toBe('valid');
    expect(ran.stderr).toContain('n1 exited during the run');
  });
});
