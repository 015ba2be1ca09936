import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import os, { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import {
  Random,
  realClock,
  type Cluster,
  type FaultlineError,
  type Node,
  type ProvisionRequest,
} from '../../../../src/internal.js';
import { everythingLabelled } from '../../clean.js';
import { connectEngine } from '../../engine/connect.js';
import { ensureImage } from '../../image/ensure.js';
import { LABEL } from '../../labels.js';
import { execIn } from '../../program/exec.js';
import { composeObstacle } from '../../testing/compose-images.js';
import { containerName } from '../copy/draft.js';
import { composeProvider } from '../index.js';

const obstacle = await composeObstacle();
const DAY_MS = 86_400_000;
const PATIENT = { timeout: 30_000, interval: 200 };

/** Answers with its time after a durable write, or with the code of the error. */
const SERVER = `
console.log('using', process.env.DB_PASSWORD);
process.on('SIGUSR2', () => process.exit(42));
http.createServer((_, response) => {
  response.setHeader('connection', 'close');
  try {
    fs.appendFileSync('/data/log', Buffer.alloc(8192), { flush: true });
    response.end(String(Date.now()));
  } catch ({ code }) { response.end(code); }
}).listen(80);`;

let runs = 0;

/** Makes the engine look remote, for the current test. */
function hideBridges(): void {
  const interfaces = vi.spyOn(os, 'networkInterfaces').mockReturnValue({});
  syncBuiltinESMExports();
  onTestFinished(() => {
    interfaces.mockRestore();
    syncBuiltinESMExports();
  });
}

/** A project whose only node is the service `db`. */
async function projectOf(services: Record<string, object>) {
  const engine = await connectEngine();
  const common = { log: () => undefined, signal: new AbortController().signal };
  const { tag: image } = await ensureImage({ ...common, engine, mode: 'auto', packages: [] });
  const runId = `copy-${process.pid}-${++runs}`;
  const runDir = mkdtempSync(join(tmpdir(), 'fl-copy-'));
  onTestFinished(() => rmSync(runDir, { recursive: true }));
  const entries = Object.entries(services).map(
    ([name, service]) => [name, { image, environment: { DB_PASSWORD: 'open-sesame' }, ...service }] as const,
  );
  writeFileSync(join(runDir, 'compose.yaml'), JSON.stringify({ services: Object.fromEntries(entries) }));
  return {
    read: (path: string) => readFileSync(join(runDir, path), 'utf8'),
    exec: (service: string, argv: [string, ...string[]]) =>
      execIn(engine.docker.getContainer(containerName(runId, service)), { argv, timeoutMs: PATIENT.timeout }),
    left: async () =>
      (await everythingLabelled(engine.docker))
        .filter(({ labels }) => labels[LABEL.run] === runId)
        .map(({ what }) => what),
    provision: (more: Partial<ProvisionRequest> = {}): Promise<Cluster> =>
      composeProvider.provision({
        ...common,
        runId,
        runDir,
        nodeCount: 1,
        ports: ['client'],
        peerPorts: [],
        needs: [],
        clock: realClock(),
        random: Random.fromSeed(runId),
        deployment: { compose: [runDir], nodes: ['db'], port: 80 },
        ...more,
      }),
  };
}

describe.skipIf(obstacle !== undefined)(`a copy${obstacle === undefined ? '' : ` (${obstacle})`}`, () => {
  it('has faults in a read-only, non-root service that is reached through the tunnel', async () => {
    hideBridges();
    const project = await projectOf({
      db: {
        command: ['sh', '-c', 'sleep 0.5; exec node -e "$$0"', SERVER],
        user: 'nobody',
        read_only: true,
        restart: 'always',
        stop_signal: 'SIGUSR2',
        volumes: ['./data:/data'],
      },
    });
    const cluster = await project.provision({ needs: ['clock', 'full-disk'] });
    try {
      const [node] = cluster.nodes as [Node];
      const { host, port } = node.endpoint('client');
      const ask = async (): Promise<string> => (await fetch(`http://${host}:${port}`)).text();
      const daysAhead = async (): Promise<number> => (Number(await ask()) - Date.now()) / DAY_MS;
      expect(host).toBe('127.0.0.1');
      expect((await node.exec(['ls', '/sys/class/net'])).stdout.match(/eth\d/g)).toEqual(['eth0']);
      expect(await daysAhead()).toBeCloseTo(0);
      expect(await node.disk.list()).toMatchObject([{ path: 'log', bytes: 8192 }]);

      const full = await node.disk.fill();
      expect(await ask()).toBe('ENOSPC');
      await full.end();

      await node.signal('SIGTERM');
      expect(await node.lastEnd()).toMatchObject({ code: 42, tail: 'using ***' });
      await node.setClock({ offsetMs: DAY_MS });
      await node.restart();
      await expect.poll(daysAhead, PATIENT).toBeCloseTo(1);
      expect(cluster.unexpectedExits()).toEqual([]);
    } finally {
      await cluster[Symbol.asyncDispose]();
    }
    expect(project.read('nodes/n1/log/db.log')).toBe('using ***\nusing ***\n');
    expect(await project.left()).toEqual([]);
  });

  it('names the service that prevents the start, with its output and remedies', async () => {
    const project = await projectOf({
      db: { depends_on: { setup: { condition: 'service_completed_successfully' } } },
      setup: { command: ['sh', '-c', 'echo "download as $$DB_PASSWORD failed"; exit 3'] },
    });
    const { message, hint } = (await project.provision().catch((error: unknown) => error)) as FaultlineError;
    expect(message).toBe(
      'setup did not start in the copy: it exited with code 3. Its last output:\n  download as *** failed',
    );
    expect(hint).toMatch(/internet = true.*leaveOut = \['setup'\]/s);
    expect(project.read('services/setup-1.log')).toBe('download as *** failed\n');
    expect(await project.left()).toEqual([]);
  });

  it('starts although a job has failed, and reports that job and what it waits for', { tags: 'long' }, async () => {
    const project = await projectOf({
      db: { command: ['sh', '-c', 'until [ -e /tmp/go ]; do sleep 0.1; done; exec node -e "$$0"', SERVER] },
      seed: { command: ['sh', '-c', 'echo "$$DB_PASSWORD is wrong"; exit 3'] },
    });
    const failure = 'the job seed exited with code 3: *** is wrong';
    const waits: string[] = [];
    const starting = project.provision({ waiting: (what) => void waits.push(what) });
    onTestFinished(async () => (await starting)[Symbol.asyncDispose]());
    await expect
      .poll(() => waits, PATIENT)
      .toContain(`db, which accepts no connections from outside on port 80\n${failure}`);
    await project.exec('db', ['touch', '/tmp/go']);
    await using cluster = await starting;
    expect(await cluster.jobs?.()).toEqual({ running: [], failure });
    expect(cluster.warnings?.()).toEqual([`before the test, ${failure}`]);
  });

  it('leaves nothing if it is interrupted while Compose creates it', async () => {
    const project = await projectOf({ db: { command: ['sleep', 'infinity'], volumes: ['/data'] } });
    const interrupt = new AbortController();
    const outcome = project.provision({ signal: interrupt.signal }).catch(String);
    await expect.poll(project.left, { ...PATIENT, interval: 30 }).not.toEqual([]);
    interrupt.abort(new Error('interrupted'));
    expect(await outcome).toMatch('interrupted');
    expect(await project.left()).toEqual([]);
  });
});
