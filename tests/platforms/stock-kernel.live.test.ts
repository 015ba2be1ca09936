// @module-tag long
// The emulator needs both cores of a small machine, so run this file alone.
import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { stringify } from 'yaml';
import { composeObstacle } from '../../clusters/docker/testing/compose-images.js';
import { installDebian13 } from '../../clusters/docker/testing/debian-13.js';
import { baseImageTags } from '../../clusters/docker/testing/other-engines.js';
import { findBase, makeImage, SERVERS } from '../../clusters/docker/testing/stand-in.js';
import { standIn as etcd } from '../../clusters/docker/testing/stand-ins/etcd.js';
import {
  bootMachine,
  virtualMachineObstacle,
  type VirtualMachine,
} from '../../clusters/docker/testing/virtual-machine.js';
import { scratchFolder } from '../support/command.js';
import { longerRuns } from '../support/long-runs.js';
import { familiesShown, latestResults, outputOf } from './runs.js';

const HOUR_MS = 3_600_000;
const PATIENT = { FAULTLINE_TIMEOUT_FACTOR: '5' };
const FAMILIES =
  'abandon clock disk jam kill members memory packet partition pause power race request slow terminate transfer'.split(
    ' ',
  );
/** Three members without health checks. */
const ETCD = 'examples/cases/etcd-stale-read/compose.yaml';
const LIGHT_LOAD = '--rate 10 --concurrency 3 --seed 1';
/** The factor leaves the timeouts inside a system alone. */
const SLOW_PAXOS = [
  'electionTimeoutMs=2000',
  'heartbeatMs=300',
  'leaseMs=2500',
  'requestTimeoutMs=4500',
  'attemptTimeoutMs=3500',
]
  .map((setting) => `-o ${setting}`)
  .join(' ');

const { folder, file } = scratchFolder();
const SETTINGS = {
  // A check starts a process in each container every two seconds, which alone keeps the emulator busy.
  healthcheck: { disable: true },
  // Privileged containers have no profile either. The nodes of the other runs have Docker's default profile.
  security_opt: ['apparmor=unconfined'],
};
const OVERRIDE = file('override.yaml', stringify({ services: { etcd1: SETTINGS, etcd2: SETTINGS, etcd3: SETTINGS } }));
let machine: VirtualMachine;
let etcdImage: string;

/** Expects a test to be VALID, and returns its results. */
async function valid(name: string, options: string, variables: Record<string, string>) {
  const results = join(folder, name);
  await outputOf(`test ${options} ${LIGHT_LOAD} --results ${results}`, { ...variables, ...PATIENT });
  return latestResults(results);
}

longerRuns((await composeObstacle()) ?? (await virtualMachineObstacle()), () => {
  beforeAll(async () => {
    etcdImage = await makeImage(etcd, await findBase(SERVERS));
    const images = [...(await baseImageTags()), etcdImage];
    machine = await bootMachine(await installDebian13(folder), join(folder, 'machine'), images);
    await outputOf('image build --offline', { ...machine.overSsh, ...PATIENT });
  }, HOUR_MS);
  afterAll(() => machine?.[Symbol.asyncDispose]());

  it('has cgroup v2, systemd and AppArmor', async () => {
    const facts = await machine.run('docker info -f "{{.CgroupVersion}} {{.CgroupDriver}} {{.SecurityOptions}}"');
    expect(facts).toMatch(/^2 systemd .*name=apparmor/);
  });

  it('has no route to the outside, and cannot even reach this machine', async () => {
    const server = createServer((socket) => socket.end()).listen(0, '127.0.0.1');
    onTestFinished(() => void server.close());
    await once(server, 'listening');
    const { port } = server.address() as AddressInfo;
    expect(await machine.run('ip route show default')).toBe('');
    // Without its restriction, QEMU would connect this address to our loopback interface.
    expect(await machine.run(`timeout 10 bash -c ': < /dev/tcp/10.0.2.2/${port}' || echo blocked`)).toBe('blocked');
  });

  it('injects and heals every family of faults with --compose, through a socket', { timeout: HOUR_MS }, async () => {
    const variables = { ...machine.overSocket, ETCD_IMAGE: etcdImage };
    // With a short sequence as the schedule, the run goes on to play one fault of each family at a time.
    const faults = `--schedule half-deaf --nemesis ${FAMILIES.join().replace('race', 'race/stale-votes')}`;
    const project = `--compose examples/compose/etcd/compose.yaml --compose ${OVERRIDE} --workload register`;
    const results = await valid('compose', `${project} ${faults}`, variables);
    expect(familiesShown(results)).toEqual(FAMILIES);
  });

  it("reaches into containers that have Docker's AppArmor profile", { timeout: HOUR_MS }, async () => {
    const families = ['clock', 'memory', 'partition', 'power'];
    const options = `--compose ${ETCD} --schedule half-deaf --workload register --nemesis ${families.join()}`;
    const results = await valid('confined', options, { ...machine.overSocket, ETCD_IMAGE: etcdImage });
    expect(familiesShown(results)).toEqual(families);
  });

  it("finds etcd's stale reads", { timeout: HOUR_MS }, async () => {
    // The only client of a node that is cut off would hang in a write until the cut ends.
    const load = '--rate 10 --concurrency 2n --seed 1';
    const options = `-o reads=serializable --promise linearizable --nemesis partition ${load}`;
    const variables = { ...machine.overSocket, ...PATIENT, ETCD_IMAGE: etcdImage };
    const output = await outputOf(`test --compose ${ETCD} ${options} --results ${join(folder, 'stale')}`, variables, 1);
    expect(output).toMatch(/found +stale read/);
  });

  it('reaches a verdict with --cluster docker over ssh, and with netem', { timeout: HOUR_MS }, async () => {
    // faultline prefers netfilter queues.
    await machine.run('echo install nfnetlink_queue /bin/false > /etc/modprobe.d/no-queues.conf');
    await machine.run('modprobe --remove nfnetlink_queue');
    const families = ['disk', 'packet', 'partition', 'slow'];
    const faults = `--schedule half-deaf --nemesis ${families.join().replace('disk', 'disk/slow-fsync')}`;
    const results = await valid('docker', `--cluster docker --nodes 3 ${SLOW_PAXOS} ${faults}`, machine.overSsh);
    expect(familiesShown(results)).toEqual(families);
    const delays = results.faults.filter(({ nemesis }) => nemesis === 'slow');
    expect(new Set(delays.map(({ by }) => by))).toEqual(new Set(['netem']));
  });

  it('has nothing left, and AppArmor has denied nothing', async () => {
    expect(await machine.run('docker ps -aq; docker volume ls -q; docker network ls -qf type=custom')).toBe('');
    const audit = await machine.run('journalctl --dmesg | grep apparmor=');
    expect(audit).toContain('docker-default');
    expect(audit).not.toContain('DENIED');
  });
});
