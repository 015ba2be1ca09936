// @module-tag long
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { kubeObstacle } from '../../clusters/kube/testing/cluster.js';
import { textOf } from '../support/doc-commands.js';
import { effectiveFaults, ETCD, kubeFixture } from '../support/kube.js';

const obstacle = await kubeObstacle();
const skipped = obstacle === undefined ? '' : ` (skipped: ${obstacle})`;
const PATRONI = textOf('examples/cases/patroni-kubernetes/kubernetes.yaml');
const SHOP = textOf('tests/fixtures/kube-shop/kubernetes.yaml');
const OTHER_FAULTS = ['clock', 'kill', 'pause', 'request', 'slow', 'terminate'];
const HARM = '--yes-harm-it --seed 1';

describe.skipIf(obstacle !== undefined)(`runs on three machines${skipped}`, { timeout: 900_000 }, () => {
  const { cluster, start, faultline, addUser, kubectl } = kubeFixture(3);
  const whenReady = (namespace: string) =>
    expect.poll(() => cluster().readyPods(namespace), { timeout: 90_000 }).toBe(3);

  describe('etcd', () => {
    beforeAll(async () => {
      await cluster().deploy('db', ETCD);
      await addUser('db/etcd', 'tester');
    }, 600_000);

    it.each([
      ['', ['partition']],
      [' --nemesis slow,request,pause,kill,clock,terminate --schedule independent --time 70s', OTHER_FAULTS],
    ])('is valid under faults%s', async (flags, expected) => {
      await whenReady('db');
      const run = await faultline('tester', `test --kube db/etcd ${HARM}${flags}`);
      expect(run.exitCode, run.text).toBe(0);
      const nemeses = effectiveFaults(run.read('history.ndjson')).map((fault) => fault.split('/')[0]);
      expect(nemeses).toEqual(expect.arrayContaining(expected));
    });

    it.each(['evict', 'force'])('survives terminate/%s', async (kind) => {
      await whenReady('db');
      const run = await faultline('tester', `test --kube db/etcd ${HARM} --nemesis terminate/${kind} --time 12s`);
      expect(run.exitCode, run.text).toBe(0);
      expect(effectiveFaults(run.read('history.ndjson'))).toContain(`terminate/${kind}`);
    });

    it('has stale serializable reads, which replay repeats only with consent and on the same server', async () => {
      await whenReady('db');
      const flags = '-o reads=serializable --promise linearizable';
      const { exitCode, text, latest } = await faultline('tester', `test --kube db/app=etcd ${HARM} ${flags}`);
      expect(exitCode, text).toBe(1);
      expect((await faultline('tester', `replay ${latest}`)).text).toContain('add --yes-harm-it');
      const config = readFileSync(join(cluster().folder, 'tester.json'), 'utf8');
      writeFileSync(join(cluster().folder, 'elsewhere.json'), config.replace(/https:[^"]+/, 'https://127.0.0.1:1'));
      const replay = await faultline('elsewhere', `replay ${latest} --yes-harm-it`);
      expect(replay.text).toMatch(/was made for the server https:.* but kubectl now uses https:..127.0.0.1:1 /);
      expect(replay.exitCode).toBe(254);
    });

    it('goes on if an administrator deletes a pod, also with a client file', async () => {
      await whenReady('db');
      const flags = '--client examples/clients/etcd.mjs --nemesis slow,pause --time 25s';
      const { child, latest } = start('tester', `test --kube db/etcd ${HARM} ${flags}`);
      await expect
        .poll(() => readFileSync(join(latest, 'runner.log'), 'utf8'), { timeout: 90_000 })
        .toContain('phase load');
      await kubectl('-n db delete pod etcd-1');
      const { exitCode, all } = await child;
      expect(exitCode, all).toBe(0);
      expect(all).toContain('etcd-1 was deleted during the run, but not by faultline.');
    });

    it('skips what a Role lacks, and names it', async () => {
      await whenReady('db');
      await addUser('db/etcd', 'modest', (role) => role.replace(/.*(ephemeralcontainers|eviction).*\n/g, ''));
      const doctor = await faultline('modest', 'doctor --kube db/etcd');
      expect(doctor.text).toMatch(/Faults: terminate .*you may not update pods\/ephemeralcontainers/);
      const named = await faultline('modest', `test --kube db/etcd ${HARM} --nemesis kill`);
      expect([named.exitCode, named.text]).toEqual([254, expect.stringContaining('update pods/ephemeralcontainers')]);
      const stranger = await faultline('modest', 'test --kube default/etcd --nemesis none');
      expect(stranger.text).toContain('you may not list the pods in the namespace default of the context test');
    });

    afterAll(() => kubectl('delete namespace db --wait=false'));
  });

  it('a restricted namespace gets only the faults on processes and pods', async () => {
    await cluster().deploy('strict', ETCD);
    await kubectl('label namespace strict pod-security.kubernetes.io/enforce=restricted');
    const run = await faultline('admin', `test --kube strict/etcd ${HARM} --time 40s --schedule independent`);
    expect(run.exitCode, run.text).toBe(0);
    expect(run.text).toContain('No link faults: the namespace enforces the Pod Security level restricted');
    expect(effectiveFaults(run.read('history.ndjson')).join()).toMatch(
      /^(?=.*pause)(?=.*kill)(?=.*clock)(?!.*partition)/,
    );
    await kubectl('delete namespace strict --wait=false');
  });

  it.each([
    ['true', 1, 'which breaks always'],
    ['false', 0, 'VALID'],
  ])('an application in a Deployment with RACY=%s exits with %i', async (isRacy, expected, said) => {
    const namespace = `shop-${isRacy}`;
    await cluster().deploy(namespace, `${SHOP.replace("value: 'true'", `value: '${isRacy}'`)}---\n${ETCD}`, 5);
    const faults = expected === 0 ? ' --nemesis terminate:shop,request' : '';
    const flags = `--app tests/fixtures/kube-shop/shop.faultline.mjs${faults}`;
    const run = await faultline('admin', `test --kube ${namespace}/app!=other ${HARM} ${flags}`);
    expect(run.exitCode, run.text).toBe(expected);
    expect(run.text).toContain(said);
    if (expected === 0) expect(run.read('runner.log')).toMatch(/n[12] runs again after .* in the pod shop-/);
    await kubectl(`delete namespace ${namespace} --wait=false`);
  });

  it('spares data in an emptyDir, and takes a restart after a liveness probe for no crash', async () => {
    const probe = 'livenessProbe: { httpGet: { path: /version, port: 2379 }, periodSeconds: 1, failureThreshold: 2 }';
    const manifests = ETCD.replace(
      / {2}volumeClaimTemplates:[^]*?---/,
      '      volumes: [{ name: data, emptyDir: {} }]\n---',
    )
      .replace('enableServiceLinks: false', '$&\n      terminationGracePeriodSeconds: 1')
      .replace('readinessProbe:', `${probe}\n          $&`);
    await cluster().deploy('volatile', manifests);
    const flags = '--nemesis pause/one --fault-length 10s --time 15s';
    const { exitCode, text } = await faultline('admin', `test --kube volatile/etcd ${HARM} ${flags}`);
    expect(exitCode, text).toBe(0);
    expect(text).toContain(
      'No deletions or evictions for etcd-0, etcd-1 and etcd-2: etcd-0 keeps its data in an emptyDir',
    );
    expect(text).toMatch(/etcd-\d was restarted by Kubernetes, because it failed its liveness probe/);
    await kubectl('delete namespace volatile --wait=false');
  });

  it.each([
    ['false', '', 1, 'missing from the final reads'],
    ['true', ' --nemesis partition/leader --fault-length 30s --time 40s', 0, 'failover'],
  ])('Patroni with synchronous_mode: %s%s exits with %i', async (mode, flags, expected, said) => {
    const namespace = `patroni-${mode}`;
    await cluster().deploy(namespace, PATRONI.replace('synchronous_mode: false', `synchronous_mode: ${mode}`));
    await addUser(`${namespace}/postgres`, namespace);
    const run = await faultline(namespace, `test --kube ${namespace}/postgres ${HARM}${flags}`);
    expect(run.exitCode, run.text).toBe(expected);
    expect(run.text).toContain(said);
    expect(run.read('plan.json') + run.read('report.html')).not.toContain('example-superuser');
    await kubectl(`delete namespace ${namespace} --wait=false`);
  });
});
