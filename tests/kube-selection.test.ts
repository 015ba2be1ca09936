import { chmodSync, readFileSync } from 'node:fs';
import { delimiter } from 'node:path';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { databaseHints } from '../app/registry/built-ins.js';
import { memoryWarnings } from '../clusters/kube/memory.js';
import { Seat } from '../clusters/kube/seat.js';
import { select } from '../clusters/kube/selection.js';
import { run, scratchFolder } from './command.js';

const { folder, file } = scratchFolder();
const KUBECTL = `#!${process.execPath}
const { appendFileSync, readFileSync } = require('node:fs');
const words = process.argv.slice(2);
const answers = JSON.parse(readFileSync(__dirname + '/answers.json'));
appendFileSync(__dirname + '/calls', words.join(' ') + '\\n');
const answer = answers[words[0] === 'config' ? 'config' : words.at(-1).replace(/.*namespaces\\/\\w+\\/|\\?.*/g, '')];
if (typeof answer === 'object') console.log(JSON.stringify(answer));
else console.error(answer ?? 'Error from server (Forbidden): no'), (process.exitCode = 1);
`;
chmodSync(file('kubectl', KUBECTL), 0o755);
file('package.json', '{}');
beforeEach(() => void vi.stubEnv('PATH', `${folder}${delimiter}${process.env['PATH']}`));

const CONFIG = { 'current-context': 'staging', clusters: [{ cluster: { server: 'https://me:secret@api.test:6443' } }] };
const DATA = { name: 'data', persistentVolumeClaim: {} };
const POSTGRES = {
  name: 'db',
  image: 'postgres:17',
  volumeMounts: [{ name: 'data', mountPath: '/var/lib/postgresql/data' }],
};

function pod(name: string, owner: string | undefined, spec: object = {}, state: object = { running: {} }) {
  const [kind, ownerName] = owner?.split('/') ?? [];
  const ownerReferences = owner === undefined ? [] : [{ kind, name: ownerName, uid: owner, controller: true }];
  const full = { containers: [POSTGRES], volumes: [DATA], ...spec };
  const containerStatuses = full.containers.map((each) => ({ name: each.name, containerID: 'c://1', state }));
  return {
    metadata: { name, uid: name, ownerReferences, labels: { 'pod-template-hash': '5f' }, generateName: owner },
    spec: full,
    status: { phase: 'Running', podIP: '10.0.0.1', containerStatuses },
  };
}

function serve(pods: readonly object[], more: object = {}): void {
  file('calls', '');
  file('answers.json', JSON.stringify({ config: CONFIG, pods: { items: pods }, ...more }));
}

const chosen = (kube = 'shop/db') => select({ kube, databases: databaseHints() });
const PAIR = [pod('db-10', 'StatefulSet/db'), pod('db-2', 'StatefulSet/db')];

describe('the nodes of --kube', () => {
  it('are the pods of the controller, in order, and every call names the context', async () => {
    serve([...PAIR, pod('db-backup-x', 'Job/db'), pod('other-0', 'StatefulSet/other')]);
    const { targets, kubectl } = await chosen();
    expect(targets.map(({ label, port }) => `${label}:${port}`)).toEqual(['db-2:5432', 'db-10:5432']);
    expect(kubectl.server).toBe('https://api.test:6443');
    expect(readFileSync(`${folder}/calls`, 'utf8').split('\n')[1]).toContain('--context=staging');
  });

  it('have labels that outlast their pods in a Deployment', async () => {
    serve([pod('db-5f-abcde', 'ReplicaSet/db-5f')]);
    expect((await chosen()).targets.map(({ label }) => label)).toEqual(['db-1']);
  });

  it('get their faults in the container of the database', async () => {
    const exporter = { name: 'metrics', image: 'prometheuscommunity/postgres-exporter' };
    serve([pod('db-0', 'StatefulSet/db', { containers: [exporter, POSTGRES] })]);
    expect((await chosen()).targets[0]?.container.name).toBe('db');
  });

  it('have the variables and files of their Secrets and ConfigMaps', async () => {
    const container = {
      ...POSTGRES,
      args: ['--user=$(DB_USER)', '$$(DB_USER)', '$(UNSET)'],
      envFrom: [{ prefix: 'DB_', configMapRef: { name: 'plain' } }],
      env: [
        { name: 'POSTGRES_PASSWORD', valueFrom: { secretKeyRef: { name: 'db', key: 'password' } } },
        { name: 'HIDDEN', valueFrom: { secretKeyRef: { name: 'forbidden', key: 'key' } } },
      ],
      volumeMounts: [{ name: 'keys', mountPath: '/etc/keys' }],
    };
    const volumes = [{ name: 'keys', secret: { secretName: 'db', items: [{ key: 'password', path: 'admin' }] } }];
    const secret = { data: { password: btoa('hunter2-and-more') } };
    serve([pod('db-0', 'StatefulSet/db', { containers: [container], volumes })], {
      'secrets/db': secret,
      'configmaps/plain': { data: { USER: 'shop' } },
    });
    const { settings, targets } = await chosen();
    const { pod: found, container: main } = targets[0]!;
    expect(settings.envOf(found, main)).toEqual({ DB_USER: 'shop', POSTGRES_PASSWORD: 'hunter2-and-more' });
    expect(settings.argvOf(found, main)).toEqual(['--user=shop', '$(DB_USER)', '$(UNSET)']);
    expect(settings.filesOf(found, main)).toEqual({ '/etc/keys/admin': 'hunter2-and-more' });
    expect(settings.passwords()).toContain('hunter2-and-more');
  });
});

describe('a pod is spared', () => {
  const elsewhere = { ...POSTGRES, env: [{ name: 'PGDATA', value: '/srv/pg' }] };
  const backups = { ...POSTGRES, volumeMounts: [{ name: 'data', mountPath: '/backups' }] };
  const web = { name: 'web', image: 'shop', ports: [{ containerPort: 8080 }] };

  it.each([
    ['nothing with a claim', 'StatefulSet/db', {}, undefined, undefined],
    ['deletions without a controller', undefined, {}, undefined, 'has no controller'],
    [
      'deletions with an emptyDir',
      'StatefulSet/db',
      { volumes: [{ name: 'data', emptyDir: {} }] },
      undefined,
      'emptyDir',
    ],
    ['both without a volume', 'ReplicaSet/db-5f', { volumes: [] }, 'has no volume', 'has no volume'],
    ['both with data beside its volume', 'StatefulSet/db', { containers: [elsewhere] }, '/srv/pg', '/srv/pg'],
    ['both with a volume for backups', 'StatefulSet/db', { containers: [backups] }, 'has no volume', 'has no volume'],
    ['both if it is a lone Deployment', 'ReplicaSet/db-5f', { containers: [web] }, 'has no volume', 'has no volume'],
  ])('%s', async (_, owner, spec, kills, deletions) => {
    serve([pod('db', owner, spec)]);
    const { whyNotKilled, whyNotDeleted } = (await chosen()).targets[0]!;
    expect([whyNotKilled, whyNotDeleted]).toEqual(
      [kills, deletions].map((why): unknown => why && expect.stringContaining(why)),
    );
  });
});

it('a pod without a controller has no successor, and a small memory limit gets a warning', async () => {
  const small = { ...POSTGRES, resources: { limits: { memory: '192Mi' } } };
  const lone = pod('db', undefined, { containers: [small] });
  serve([{ ...lone, metadata: { ...lone.metadata, generateName: 'db-' } }]);
  const { targets } = await chosen();
  const watch = { pod: () => undefined, pods: [pod('stranger', undefined)] };
  expect(new Seat(targets[0]!, watch as never, new Set()).pod).toBeUndefined();
  expect(memoryWarnings(targets).join()).toContain('is limited to 192 MiB');
});

it('no other cluster takes the faults of pods', async () => {
  const { code, err } = await run(['test', '--cluster', 'sim', '--nemesis', 'terminate/evict', '--results', folder]);
  expect([code, err]).toEqual([254, expect.stringContaining('the nodes are no pods')]);
});

describe('test --kube refuses', () => {
  const waiting = { waiting: { reason: 'CrashLoopBackOff' } };
  const lease = { metadata: { name: 'faultline-db' }, spec: { holderIdentity: 'fl-1', leaseDurationSeconds: 30 } };
  const held = { items: [{ ...lease, spec: { ...lease.spec, renewTime: '2999-01-01T00:00:00Z' } }] };

  it.each([
    ['db', PAIR, {}, '--kube db names no pods'],
    ['Shop/db', PAIR, {}, 'does not begin with a namespace'],
    ['shop/pg', PAIR, {}, 'no pod belongs to pg in the namespace shop of the context staging (https://api.test:6443)'],
    ['shop/app=db', [], {}, 'choose the right context'],
    ['shop/db', [pod('db-0', 'StatefulSet/db', {}, waiting)], {}, 'db-0 is not running (CrashLoopBackOff)'],
    ['shop/db', [], { config: 'error: current-context must exist' }, 'kubectl has no usable context'],
    ['shop/db', PAIR, { leases: held }, 'the run fl-1 is testing these pods'],
    ['shop/db', PAIR, {}, 'To go on, add --yes-harm-it'],
  ])('%s (%#)', async (kube, pods, more, said) => {
    serve(pods, more);
    const { code, err } = await run(['test', '--kube', kube, '--results', folder]);
    expect(err.replace(/\s+/g, ' ')).toContain(said);
    expect(code).toBe(254);
    expect(readFileSync(`${folder}/calls`, 'utf8')).not.toMatch(/ (create|replace|delete|exec) /);
  });

  it('pods that only a variable names, even with consent', async () => {
    serve(PAIR);
    const { err } = await run(['test', '--yes-harm-it', '--results', folder], '', { FAULTLINE_KUBE: 'shop/db' });
    expect(err.replace(/\s+/g, ' ')).toContain('To go on, add --kube shop/db');
  });
});
