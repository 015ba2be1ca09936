// @module-tag long
import { once } from 'node:events';
import { execa } from 'execa';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { kubeObstacle } from '../../clusters/kube/testing/cluster.js';
import { ROOT } from '../support/doc-commands.js';
import { ETCD, kubeFixture } from '../support/kube.js';

const obstacle = await kubeObstacle();
const skipped = obstacle === undefined ? '' : ` (skipped: ${obstacle})`;
const MINUTE = { timeout: 60_000, interval: 500 };
const BYSTANDER = `
---
apiVersion: v1
kind: Pod
metadata: { name: bystander }
spec:
  terminationGracePeriodSeconds: 0
  containers: [{ name: idle, image: any, command: [sleep, infinity] }]
`;
/** The brackets keep each pattern from matching the shell that has it in its command line. */
const AGENTS = "pkill -9 -f '^[n]ode /opt/faultline/(link-agent|pod-processes)'";
const WARDENS = "pkill -9 -f '^[s]h -c .trap .*(iptables|--reset)'";

describe.skipIf(obstacle !== undefined)(`faults in pods${skipped}`, { timeout: 600_000 }, () => {
  const { cluster, folder, faultline, kubectl, podsIn } = kubeFixture(1);
  let addresses: string[];

  beforeAll(async () => {
    await cluster().deploy('db', ETCD + BYSTANDER, 4);
    addresses = (await podsIn('db')).slice(1).map(({ status }) => status.podIP ?? '');
  }, 600_000);

  /** Looks at the faults from outside of faultline. */
  async function faults() {
    const connect = `timeout 2 bash -c 'exec 3<> /dev/tcp/$0/$1'`;
    const reaches = (host = '', port = '') =>
      cluster()
        .kubectl(['-n', 'db', 'exec', 'etcd-0', '--', 'sh', '-c', `${connect} ${host} ${port}`])
        .then(
          () => true,
          () => false,
        );
    const dateAt = (host = '') =>
      cluster().onMachines(
        `node -e "fetch('http://${host}:2379/version', { signal: AbortSignal.timeout(3000) })` +
          `.then((response) => console.log(response.headers.get('date')), () => {})"`,
      );
    const [peer, api, second, third] = await Promise.all([
      reaches(addresses[2], '2380'),
      reaches('10.96.0.1', '443'),
      dateAt(addresses[1]),
      dateAt(addresses[2]),
    ]);
    const hoursAhead = Math.abs(Math.round((Date.parse(third) - Date.now()) / 3_600_000));
    return { isCut: !peer, lacksApi: !api, isPaused: second === '', hoursAhead };
  }
  const NONE = { isCut: false, lacksApi: false, isPaused: false, hoursAhead: 0 };

  async function holdFaults() {
    await expect.poll(async () => (await faultline('admin', 'doctor --kube db/etcd')).exitCode, MINUTE).toBe(0);
    const argv = ['dist/clusters/kube/testing/hold-faults.js', 'db/etcd', folder];
    const controller = execa(process.execPath, argv, { cwd: ROOT, env: cluster().env(), reject: false });
    onTestFinished(() => void controller.kill('SIGKILL'));
    const failure = controller.then(({ stderr }) => stderr);
    expect(String(await Promise.race([once(controller.stdout, 'data'), failure]))).toBe('held\n');
    expect(await faults()).toEqual({ isCut: true, lacksApi: true, isPaused: true, hoursAhead: 1 });
    return { kill: (signal: 'SIGKILL' | 'SIGSTOP') => controller.kill(signal) };
  }

  it('keep a second run out, and end if faultline is killed', async () => {
    const controller = await holdFaults();
    const second = await faultline('admin', 'test --kube db/app=etcd --yes-harm-it');
    expect([second.exitCode, second.text]).toEqual([254, expect.stringMatching(/the run held-\d+ is testing/)]);
    controller.kill('SIGKILL');
    await expect.poll(faults, MINUTE).toEqual(NONE);
  });

  it('end if faultline freezes', async () => {
    (await holdFaults()).kill('SIGSTOP');
    await expect.poll(faults, MINUTE).toEqual(NONE);
  });

  it('end if the agents are killed', async () => {
    await holdFaults();
    await cluster().onMachines(AGENTS);
    await expect.poll(faults, MINUTE).toEqual(NONE);
  });

  it('end if everything is killed, except for the clock, which clean resets', async () => {
    const controller = await holdFaults();
    await cluster().onMachines(`${WARDENS}; pkill -9 -f '^[f]lock /tmp/lease'; ${AGENTS}; true`);
    controller.kill('SIGKILL');
    await expect.poll(faults, MINUTE).toEqual({ ...NONE, hoursAhead: 1 });
    const clean = async () => (await faultline('admin', 'clean --cluster kube --kube db')).text;
    await expect.poll(clean, MINUTE).toMatch(/restored the pods of the run held-\d+ in db/);
    expect(await faults()).toEqual(NONE);
    expect(await kubectl('-n db get leases,pods -o name')).toBe('pod/bystander\npod/etcd-0\npod/etcd-1\npod/etcd-2');
  });

  it('have left etcd healthy, and a pod outside the selection untouched', async () => {
    await expect.poll(() => cluster().readyPods('db'), MINUTE).toBe(4);
    const { spec, status } = (await podsIn('db'))[0]!;
    expect([spec.ephemeralContainers, status.containerStatuses?.[0]?.restartCount]).toEqual([undefined, 0]);
  });
});
