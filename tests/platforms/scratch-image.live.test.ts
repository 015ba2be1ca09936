// @module-tag long
// The containers have no shell, no root, no capabilities and no writable folder besides their volume.
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { stringify } from 'yaml';
import { composeObstacle } from '../../clusters/docker/testing/compose-images.js';
import { scratchImage } from '../../clusters/docker/testing/scratch-image.js';
import { condaObstacle } from '../../clusters/docker/testing/stand-in.js';
import { scratchFolder } from '../support/command.js';
import { longerRuns } from '../support/long-runs.js';
import { familiesShown, latestResults, outputOf } from './runs.js';

const { folder, file } = scratchFolder();
const HARDENED = { read_only: true, cap_drop: ['ALL'], security_opt: ['no-new-privileges:true'] };
const MEMBERS = ['etcd1', 'etcd2', 'etcd3'];

/** Tests a project with these services, and returns the output and the results. */
async function tested(name: string, services: object, options: string, expectedCode: number) {
  const compose = file(`${name}.yaml`, stringify({ services }));
  const results = join(folder, name);
  const output = await outputOf(`test --compose ${compose} ${options} --results ${results}`, {}, expectedCode);
  return { output, results: latestResults(results) };
}

async function redisWith(appendfsync: string) {
  const image = await scratchImage('/usr/bin/redis-server');
  const command = `redis-server --protected-mode no --appendonly yes --appendfsync ${appendfsync}`;
  return { redis: { ...HARDENED, image, command, ports: ['127.0.0.1::6379'] } };
}

function etcdMember(name: string, image: string) {
  const command = [
    'etcd',
    `--name=${name}`,
    '--data-dir=/data/etcd',
    '--listen-client-urls=http://0.0.0.0:2379',
    '--listen-peer-urls=http://0.0.0.0:2380',
    `--advertise-client-urls=http://${name}:2379`,
    `--initial-advertise-peer-urls=http://${name}:2380`,
    `--initial-cluster=${MEMBERS.map((member) => `${member}=http://${member}:2380`).join()}`,
  ];
  return { ...HARDENED, image, command, ports: ['127.0.0.1::2379'] };
}

longerRuns((await composeObstacle()) ?? (await condaObstacle()), () => {
  it('finds the writes that Redis loses in a power failure', async () => {
    const { output } = await tested('everysec', await redisWith('everysec'), '--nemesis power --seed 1', 1);
    expect(output).toMatch(/found +.*lost/);
  });

  it('passes the same Redis if it syncs every write', async () => {
    const { results } = await tested('always', await redisWith('always'), '--nemesis power --time 30s --seed 1', 0);
    expect(familiesShown(results)).toEqual(['power']);
  });

  it('injects faults into a statically linked etcd, and passes it', async () => {
    const prefix = join(folder, 'conda');
    await execa`micromamba create -q -y -p ${prefix} -c conda-forge etcd`;
    const image = await scratchImage(join(prefix, 'bin/etcd'));
    const services = Object.fromEntries(MEMBERS.map((name) => [name, etcdMember(name, image)]));
    const families = ['clock', 'kill', 'memory', 'packet', 'partition', 'pause', 'power', 'slow', 'terminate'];
    const { results } = await tested('etcd', services, `--nemesis ${families.join()} --workload register --seed 1`, 0);
    expect(familiesShown(results)).toEqual(families);
  });
});
