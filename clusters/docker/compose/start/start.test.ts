import { pack } from 'tar-stream';
import { expect, it } from 'vitest';
import { realClock, type ProvisionRequest } from '../../../../src/internal.js';
import type { Inspected } from '../../inspect.js';
import { LABEL } from '../../labels.js';
import type { Copy } from '../copy/copy.js';
import type { Source } from '../choose/source.js';
import { jobsIn, lastLineOf } from './jobs.js';
import { listenersIn } from './listeners.js';
import { remediesFor } from './problems.js';
import type { Service } from '../read/project.js';
import { CopyStarter } from './start.js';

it('hides the passwords in files that Compose copies during a start, even if that fails', async () => {
  let files: Record<string, string> = {};
  const compose = async (): Promise<never> => {
    files = { '/etc/db.conf': 'requirepass walnut7', '/run/secrets/root': 'almond8' };
    throw new Error('tried walnut7 and almond8');
  };
  const getArchive = async ({ path }: { path: string }) => {
    const archive = pack();
    archive.entry({ name: path }, files[path] ?? '');
    archive.finalize();
    return archive;
  };
  const info = { ...container('db', { Status: 'created', Error: '' }), Name: '/db', Mounts: [] };
  const docker = {
    getContainer: () => ({ getArchive, inspect: async () => info }),
    listContainers: async () => [{ Labels: {} }],
  };
  const db = { configs: [{ source: 'conf', target: '/etc/db.conf' }], secrets: [{ source: 'root' }] };
  const copy = { file: { services: { db } }, nodes: [{ program: 'db' }] } as unknown as Copy;
  const preparation = { steps: [], stores: [], workers: [] };
  const source = { compose, engine: { docker }, layout: {}, project: copy, preparation, idle: [] } as unknown as Source;
  const starter = new CopyStarter(source, copy, {
    runId: 'r',
    clock: realClock(),
    signal: new AbortController().signal,
  } as ProvisionRequest);
  await expect(starter.start()).rejects.toThrow('tried *** and ***');
});

it.each([
  ['mkdir /app/node_modules: read-only file system', /^It writes to a read-only mount.*OVERRIDE\.$/],
  ['getaddrinfo EAI_AGAIN', /^If it needs the internet/],
  ['no such table', /empty volumes.*internet/],
])('suggests a remedy for "%s"', (output, remedy) => expect(remediesFor(output, true).join(' ')).toMatch(remedy));

/** A copy with the node `db`, on an engine whose containers get these states, one with each start. */
function copyWith(services: Record<string, Service>, lives: Record<string, object[]>, log = '') {
  const states = new Map<string, object>(Object.keys(lives).map((name) => [name, { Status: 'created' }]));
  const start = async (name: string): Promise<void> => {
    const next = lives[name]?.shift();
    if (next === undefined) throw new Error(`${name} has no program`);
    states.set(name, next);
  };
  const getContainer = (id: string, name = id.replace('faultline-r-', '')) => ({
    start: () => start(name),
    top: async () => ({}),
    logs: async () => log,
    inspect: async () => {
      const { Config, ...info } = container(name, { Error: '', ...states.get(name) });
      const Labels = { ...Config.Labels, ...(name === 'db' && { [LABEL.node]: 'n1' }) };
      return { ...info, Id: name, Mounts: [], HostConfig: {}, Config: { Labels, Tty: true } };
    },
  });
  const source = {
    async compose(args: string[]) {
      for (const name of args.slice(args.indexOf('start') + 1)) await start(name);
    },
    engine: {
      docker: { getContainer, listContainers: async () => [...states.keys()].map((Id) => ({ Id, Labels: {} })) },
    },
    project: { file: { services: { ...services, vault: {} } } },
    idle: [],
    preparation: { steps: [], stores: [], workers: [] },
    ...{ layout: {}, deployment: {}, needs: new Map(), unneeded: [{ name: 'vault', aliases: [] }] },
  } as unknown as Source;
  const copy = { file: { services }, nodes: [{ service: 'db', program: 'db', label: 'db' }] } as unknown as Copy;
  const request = { runId: 'r', needs: [], clock: realClock(), signal: new AbortController().signal };
  return new CopyStarter(source, copy, request as unknown as ProvisionRequest);
}

const UP = { Running: true };
const ENDED = { Status: 'exited' };
const HEALTHY = { depends_on: { app: { condition: 'service_healthy' } } };
const SICK = { ...UP, Health: { Status: 'unhealthy', Log: [] } };

it('restarts a node that ends without an error, if its policy says so', async () => {
  await copyWith({ db: { restart: 'always' } }, { db: [ENDED, UP] }).start();
  await expect(copyWith({ db: {} }, { db: [ENDED, UP] }).start()).rejects.toThrow('it exited with code 0');
});

it('lets only a dependency of a node end the start', async () => {
  const starter = copyWith({ bad: {}, db: {}, app: {}, front: HEALTHY }, { bad: [], db: [UP], app: [SICK], front: [] });
  await starter.start();
  expect(starter.warnings()).toEqual([
    'bad could not be started in the copy: bad has no program',
    'front was not started: it waited in vain for the health check of app',
  ]);
  await expect(copyWith({ db: HEALTHY, app: {} }, { db: [UP], app: [SICK] }).start()).rejects.toThrow(
    'app did not start in the copy: it fails its health check',
  );
});

it.each([
  [{}, 'lookup vault: no such host', { services: ['vault'] }],
  [{}, 'vault is a fine word', { hint: expect.stringContaining("export const alsoStart = ['vault'];") as string }],
  [{ OOMKilled: true }, '', { hint: 'Raise its mem_limit, or give the engine more memory.' }],
])('finds the remedy for a node that ends with %j after "%s"', (state, log, error) =>
  expect(copyWith({ db: {} }, { db: [{ ...ENDED, ExitCode: 1, ...state }] }, log).start()).rejects.toMatchObject(error),
);

function container(service: string, state: object, RestartCount = 0): Inspected {
  const Config = { Labels: { 'com.docker.compose.service': service } };
  return { Config, RestartCount, State: { Running: false, ExitCode: 0, ...state } } as unknown as Inspected;
}

it.each([
  [{ ExitCode: 3 }, 0, 'the job init exited with code 3: oops'],
  [{ Running: true, Restarting: true, ExitCode: 3 }, 1, 'the job init exited with code 3: oops'],
  [{ Running: true }, 2, 'the job init failed and was restarted: oops'],
  [{ ExitCode: 0 }, 2, 'the service web exited with code 1: oops'],
])('prefers a job that has not succeeded to other failures (%#)', async (state, restarts, failure) => {
  const others = [container('web', { ExitCode: 1 }), container('init', state, restarts)];
  const jobs = await jobsIn(
    others,
    (name) => name === 'init',
    async () => 'oops',
  );
  expect(jobs.failure).toBe(failure);
});

it("looks past a stack trace for a job's last line", () =>
  expect(lastLineOf('start\nError: no such set\n    at main (a.js:1) {\n  code: 93\n}\n\nNode.js v20.1.0')).toBe(
    'Error: no such set',
  ));

it('finds the ports that accept connections from outside', () => {
  const any = '0'.repeat(32);
  const table = `
    0: 020012AC:1538 00000000:0000 0A 0
    1: 0B00007F:A001 00000000:0000 0A 0
    2: 020012AC:A002 030012AC:1538 01 0
    0: ${any}:094B ${any}:0000 0A 0
    1: 00000000000000000000000001000000:0050 ${any}:0000 0A 0`;
  expect(listenersIn(table)).toEqual([
    { host: '172.18.0.2', port: 5432 },
    { host: '0.0.0.0', port: 2379 },
  ]);
});
