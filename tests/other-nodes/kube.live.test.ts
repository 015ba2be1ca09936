// @module-tag heavy
import { beforeAll, describe, expect, it } from 'vitest';
import { kubeObstacle } from '../../clusters/kube/testing/cluster.js';
import { effectiveFaults, ETCD, kubeFixture } from '../support/kube.js';

const obstacle = await kubeObstacle();
const skipped = obstacle === undefined ? '' : ` (skipped: ${obstacle})`;
const CUT_LEADER = '--nemesis partition/leader --fault-length 8s --time 14s';

describe.skipIf(obstacle !== undefined)(`etcd on Kubernetes${skipped}`, { timeout: 600_000 }, () => {
  const { cluster, faultline, addUser, kubectl, podsIn } = kubeFixture(1);

  beforeAll(async () => {
    await cluster().deploy('db', ETCD);
    await addUser('db/etcd', 'tester');
  }, 600_000);

  it('is not touched by doctor, or by a test without consent', { tags: 'long' }, async () => {
    const doctor = await faultline('tester', 'doctor --kube db/app=etcd');
    expect(doctor.text).toContain(
      'Faults: partition, slow, packet, request, pause, kill, clock, terminate, terminate/',
    );
    const { exitCode, text } = await faultline('tester', 'test --kube db/etcd');
    expect(text).toMatch(/the context test \(https:.*Pods: etcd-0, etcd-1, etcd-2 .* stay in their descriptions/);
    expect(exitCode).toBe(254);
    expect((await podsIn('db')).map(({ spec }) => spec.ephemeralContainers)).toEqual(Array(3).fill(undefined));
  });

  it('names the image that a pod lacks', { tags: 'long' }, async () => {
    const { text } = await faultline('tester', 'test --kube db/etcd --nemesis none --helper-image absent:1');
    expect(text).toMatch(/cannot get the helper image absent:1 .* Run faultline image helper/);
  });

  it('fails over if its leader is cut off, with only the Role that doctor prints', { tags: 'essential' }, async () => {
    const run = await faultline('tester', `test --kube db/etcd --yes-harm-it ${CUT_LEADER} --seed 1`);
    expect(run.exitCode, run.text).toBe(0);
    expect(run.text).toMatch(/\d failover/);
    expect(run.read('history.ndjson')).toMatch(/with rules that keep the rest of the cluster from n\d/);
  });

  it('has stale reads at the same cut if they are only serializable', { tags: 'essential' }, async () => {
    await expect.poll(() => cluster().readyPods('db')).toBe(3);
    const flags = '-o reads=serializable --promise linearizable --fail-fast';
    const run = await faultline('tester', `test --kube db/etcd --yes-harm-it ${CUT_LEADER} ${flags} --seed 1`);
    expect(run.exitCode, run.text).toBe(1);
    expect(run.text).toMatch(/stale read/i);
  });

  it('is valid under pauses and kills, and is left healthy', { tags: 'long' }, async () => {
    const faults = '--nemesis pause/one,kill/one --schedule independent --time 20s';
    const run = await faultline('tester', `test --kube db/etcd --yes-harm-it ${faults} --seed 1`);
    expect(run.exitCode, run.text).toBe(0);
    expect(effectiveFaults(run.read('history.ndjson'))).toEqual(expect.arrayContaining(['pause/one', 'kill/one']));
    expect(['0', '1', '2'].map((i) => run.read(`nodes/n${Number(i) + 1}/log/etcd-${i}.log`)).join()).toContain('raft');
    await expect.poll(() => cluster().readyPods('db'), { timeout: 60_000 }).toBe(3);
    expect(await kubectl('-n db get leases,pods -o name')).toBe('pod/etcd-0\npod/etcd-1\npod/etcd-2');
  });
});
