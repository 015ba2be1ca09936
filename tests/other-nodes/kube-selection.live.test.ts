import { chmodSync, readFileSync } from 'node:fs';
import { delimiter } from 'node:path';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { databaseHints } from '../../runner/registry/built-ins.js';
import { Seat } from '../../clusters/kube/seat.js';
import { select } from '../../clusters/kube/selection.js';
import { run, scratchFolder } from '../support/command.js';
import { CONFIG, pod, POSTGRES } from '../support/kube-pods.js';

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

it('a pod without a controller has no successor, and is not deleted', async () => {
  const lone = pod('db', undefined);
  serve([{ ...lone, metadata: { ...lone.metadata, generateName: 'db-' } }]);
  const { targets } = await chosen();
  const watch = { pod: () => undefined, pods: [pod('stranger', undefined)] };
  expect(new Seat(targets[0]!, watch as never, new Set()).pod).toBeUndefined();
  expect(targets[0]?.whyNotDeleted).toContain('has no controller');
});

it('no other cluster takes the faults of pods', async () => {
  const { code, err } = await run(['test', '--cluster', 'sim', '--nemesis', 'terminate/evict', '--results', folder]);
  expect([code, err]).toEqual([254, expect.stringContaining('the nodes are no pods')]);
});

describe('test --kube refuses', () => {
  const waiting = { waiting: { reason: 'CrashLoopBackOff' } };
  const exited = { terminated: { reason: 'Error', exitCode: 3 } };
  const lease = { metadata: { name: 'faultline-db' }, spec: { holderIdentity: 'fl-1', leaseDurationSeconds: 30 } };
  const held = { items: [{ ...lease, spec: { ...lease.spec, renewTime: '2999-01-01T00:00:00Z' } }] };

  it.each([
    ['db', PAIR, {}, '--kube db names no pods'],
    ['Shop/db', PAIR, {}, 'does not begin with a namespace'],
    ['shop/pg', PAIR, {}, 'no pod belongs to pg in the namespace shop of the context staging (https://api.test:6443)'],
    ['shop/app=db', [], {}, 'choose the right context'],
    ['shop/db', [pod('db-0', 'StatefulSet/db', {}, waiting)], {}, 'db-0 is not running (CrashLoopBackOff)'],
    ['shop/db', [pod('db-0', 'StatefulSet/db', {}, exited)], {}, 'not running (the container exited with code 3)'],
    ['shop/db', [], { config: 'error: current-context must exist' }, 'kubectl has no usable context'],
    ['shop/db', PAIR, { leases: held }, 'the run fl-1 is testing these pods'],
    ['shop/db', PAIR, {}, 'To go on, add --yes-harm-it'],
  ])('%s (%#)', async (kube, pods, more, said) => {
    serve(pods, more);
    const { code, err } = await run(['test', '--kube', kube, '--results', folder]);
    expect(err.replace(/\s+/g, ' ')).toContain(said);
    expect(code).toBe(254);
    expect(readFileSync(`${folder}/calls`, 'utf8')).not.toMatch(/ (create|replace|delete|exec --stdin) /);
  });

  it('pods that only a variable names, even with consent', async () => {
    serve(PAIR);
    const { err } = await run(['test', '--yes-harm-it', '--results', folder], '', { FAULTLINE_KUBE: 'shop/db' });
    expect(err.replace(/\s+/g, ' ')).toContain('To go on, add --kube shop/db');
  });
});
