// @module-tag long
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { kubeObstacle } from '../../clusters/kube/testing/cluster.js';
import { textOf } from '../support/doc-commands.js';
import { IMAGES } from '../fixtures/kube-shapes/images.js';
import { effectiveFaults, ETCD, kubeFixture } from '../support/kube.js';

const obstacle = await kubeObstacle();
const skipped = obstacle === undefined ? '' : ` (skipped: ${obstacle})`;
const HARM = '--yes-harm-it --seed 1';
const PASSWORD = 'only-in-the-secret';
const PATIENT = { timeout: 120_000, interval: 500 };
const ONLY_TCP = `---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: etcd }
spec:
  podSelector: { matchLabels: { app: etcd } }
  egress: [{}]
  ingress: [{ ports: [{ port: 2379 }, { port: 2380 }] }]
`;

const shape = (name: string): string => textOf(`tests/fixtures/kube-shapes/${name}.yaml`);
const official = (mountPath: string, walFolder = ''): string =>
  shape('official').replace('MOUNT_PATH', mountPath).replace('WAL_FOLDER', walFolder);

describe.skipIf(obstacle !== undefined)(`pods of images, charts and operators${skipped}`, { timeout: 600_000 }, () => {
  const { cluster, start, faultline, addUser, kubectl, podsIn } = kubeFixture(1);
  beforeAll(() => cluster().addImages(IMAGES), 600_000);

  async function deploy(namespace: string, manifests: string, pods: number): Promise<void> {
    onTestFinished(async () => void (await kubectl(`delete namespace ${namespace} --wait=false`)));
    await cluster().deploy(namespace, manifests, pods);
  }

  function sql(namespace: string, statement: string, pod = 'db-0'): Promise<string> {
    const psql = ['psql', '-h', '127.0.0.1', '-U', 'postgres', '-Atc', statement];
    return cluster().kubectl(['-n', namespace, 'exec', pod, '--', ...psql]);
  }

  describe('the official image', () => {
    it.each([
      ['above', '/var/lib/postgresql', '', 'such as a VOLUME of its image (/var/lib/postgresql/data)'],
      ['backups', '/var/lib/backups', '', 'such as a VOLUME of its image (/var/lib/postgresql/data)'],
      ['wal', '/var/lib/postgresql/data', '/srv/wal', 'keeps data outside its volumes (/srv/wal)'],
    ])('is never stopped if its claim misses data: %s', async (namespace, mountPath, walFolder, why) => {
      await deploy(namespace, official(mountPath, walFolder), 1);
      const doctor = await faultline('admin', `doctor --kube ${namespace}/db`);
      expect(doctor.text).toContain(why);
      expect(doctor.text).toMatch(/Faults: [a-z, ]*pause, clock -/);
      const named = await faultline('admin', `test --kube ${namespace}/db ${HARM} --nemesis kill,terminate`);
      expect([named.exitCode, named.text]).toEqual([254, expect.stringContaining(why)]);
    });

    it('keeps a table through a default run, although one deletion would erase it', async () => {
      await deploy('frail', official('/var/lib/postgresql'), 1);
      await sql('frail', 'CREATE TABLE mine AS SELECT 42');
      const run = await faultline('admin', `test --kube frail/db ${HARM} --time 15s`);
      expect(run.exitCode, run.text).toBe(0);
      expect(await sql('frail', 'TABLE mine')).toBe('42');
      await kubectl('-n frail delete pod db-0');
      await expect.poll(() => sql('frail', "SELECT to_regclass('mine') IS NULL"), PATIENT).toBe('t');
    });

    it('is killed with a claim at its data folder, unless a table is unlogged', async () => {
      await deploy('sound', official('/var/lib/postgresql/data'), 1);
      await sql('sound', 'CREATE TABLE mine AS SELECT 42');
      const run = await faultline('admin', `test --kube sound/db ${HARM} --nemesis kill --time 15s`);
      expect(run.exitCode, run.text).toBe(0);
      expect(effectiveFaults(run.read('history.ndjson')).join()).toContain('kill');
      expect(await sql('sound', 'TABLE mine')).toBe('42');
      await sql('sound', 'CREATE UNLOGGED TABLE frail AS SELECT 42');
      const refused = await faultline('admin', `test --kube sound/db ${HARM} --nemesis kill`);
      expect([refused.exitCode, refused.text]).toEqual([254, expect.stringContaining('has unlogged tables')]);
    });
  });

  describe("Bitnami's shape", () => {
    it('gets no helper within 192 MiB, but is tested with deletions', async () => {
      await deploy('nano', shape('bitnami'), 1);
      const run = await faultline('admin', `test --kube nano/db ${HARM} --time 20s`);
      expect(run.text).toMatch(/db-0 is limited to 192 MiB of memory and uses \d+ MiB/);
      expect(run.exitCode, run.text).toBe(0);
      expect(effectiveFaults(run.read('history.ndjson')).join()).toContain('terminate');
      expect((await podsIn('nano'))[0]?.spec.ephemeralContainers).toBeUndefined();
    });

    it('gets helpers within 384 MiB, which leave when the memory runs short', async () => {
      await deploy('micro', shape('bitnami').replace('192Mi', '384Mi'), 1);
      const { child, latest } = start('admin', `test --kube micro/db ${HARM} --nemesis pause --time 3m`);
      await expect.poll(() => readFileSync(join(latest, 'runner.log'), 'utf8'), PATIENT).toContain('phase load');
      await kubectl('-n micro exec db-0 -- fallocate --length 200M /dev/shm/growth');
      const { exitCode, all } = await child;
      expect(all).toMatch(/db-0 now uses \d+ MiB of its 384 MiB/);
      expect(exitCode).not.toBe(0);
      const { status } = (await podsIn('micro'))[0]!;
      expect(status.containerStatuses?.[0]?.restartCount).toBe(0);
      expect(status.ephemeralContainerStatuses?.map(({ state }) => state.terminated?.exitCode)).toEqual([0]);
    });
  });

  it('an etcd without a shell may be killed, but gets no fault while a policy blocks the probes', async () => {
    await deploy('closed', ETCD + ONLY_TCP, 3);
    expect((await faultline('admin', 'doctor --kube closed/etcd')).text).toContain('pause, kill, clock, terminate');
    // The test cluster's network does not enforce policies by itself.
    const rule = 'FORWARD -p udp --dport 7999 -j DROP';
    await cluster().onMachines(`iptables -I ${rule}`);
    onTestFinished(async () => void (await cluster().onMachines(`iptables -D ${rule}`)));
    const { exitCode, all } = await start('admin', `test --kube closed/etcd ${HARM}`).child;
    expect([exitCode, all]).toEqual([254, expect.stringContaining('probes do not reach etcd-0, etcd-1 and etcd-2')]);
    const manifest = /^ *apiVersion: [^]*?\n\s*\n/m.exec(all)?.[0];
    expect(await cluster().kubectl(['apply', '-f', '-'], manifest)).toContain('faultline-etcd created');
    expect(await kubectl('-n closed get leases -o name')).toBe('');
  });

  it("Zalando's shape logs in, may be killed, and fails over", async () => {
    await deploy('zalando', shape('zalando'), 3);
    await addUser('zalando/db', 'zalando');
    const faults = '--nemesis partition/leader --fault-length 40s --time 55s';
    const run = await faultline('zalando', `test --kube zalando/db ${HARM} ${faults}`);
    expect(run.exitCode, run.text).toBe(0);
    expect(run.text).toMatch(/\d failover/);
    expect(run.text).not.toMatch(/No (kills|deletions)/);
  });

  describe("CloudNativePG's shape", () => {
    const INSTANCES = ['db-1', 'db-2', 'db-3'];
    const cutLeader = () =>
      faultline('cnpg', `test --kube cnpg/db ${HARM} --nemesis partition/leader --fault-length 20s --time 28s`);

    beforeAll(async () => {
      await cluster().kubectl(['apply', '-f', '-'], shape('cloudnative-pg-definition'));
      await vi.waitFor(() => kubectl('get clusters'), PATIENT);
      const instances = INSTANCES.map((name) => shape('cloudnative-pg-instance').replaceAll('INSTANCE', name));
      await cluster().deploy('cnpg', [shape('cloudnative-pg'), ...instances].join('---\n'), 4);
      const uid = await kubectl('-n cnpg get cluster db -o jsonpath={.metadata.uid}');
      const owner = { apiVersion: 'postgresql.cnpg.io/v1', kind: 'Cluster', name: 'db', uid, controller: true };
      const patch = JSON.stringify({ metadata: { ownerReferences: [owner] } });
      await kubectl(`-n cnpg patch pod ${INSTANCES.join(' ')} -p ${patch}`);
      await addUser('cnpg/db', 'cnpg');
    }, 600_000);
    afterAll(() => kubectl('delete namespace cnpg --wait=false'));

    async function waitForStandbys(names: string): Promise<void> {
      await expect.poll(() => cluster().readyPods('cnpg'), PATIENT).toBe(4);
      for (const pod of INSTANCES) {
        await sql('cnpg', `ALTER SYSTEM SET synchronous_standby_names = '${names}'`, pod);
        await sql('cnpg', 'SELECT pg_reload_conf()', pod);
      }
    }

    it('is not valid if the operator promotes no standby', async () => {
      await kubectl('-n cnpg exec operator -- touch /tmp/idle');
      onTestFinished(async () => void (await kubectl('-n cnpg exec operator -- rm /tmp/idle')));
      const { exitCode, text } = await cutLeader();
      expect(exitCode, text).toBe(2);
      expect(text).toContain('The system is expected to fail over, but no failover was seen.');
    });

    it('is valid with a synchronous standby', async () => {
      await waitForStandbys('ANY 1 (*)');
      const { exitCode, text } = await cutLeader();
      expect(exitCode, text).toBe(0);
      expect(text).toMatch(/\d failover/);
      expect(text).not.toMatch(/No (kills|deletions)/);
    });

    it('loses writes without one', async () => {
      await waitForStandbys('');
      const { exitCode, text, read } = await cutLeader();
      expect(exitCode, text).toBe(1);
      expect(text + read('plan.json') + read('report.html')).not.toContain(PASSWORD);
    });
  });
});
