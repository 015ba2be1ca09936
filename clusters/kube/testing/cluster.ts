/** A real Kubernetes cluster for tests. Its machines are containers in a network without a way out. */
import { existsSync } from 'node:fs';
import { mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { execa } from 'execa';
import { parseAllDocuments, visit, type YAMLMap } from 'yaml';
import { realClock, waitUntil } from '../../../src/internal.js';
import { connectEngine } from '../../docker/engine/connect.js';
import { ensureImage } from '../../docker/image/ensure.js';
import { engineObstacle } from '../../docker/testing/engine.js';
import { condaObstacle, findBase, makeImage, type StandIn } from '../../docker/testing/stand-in.js';
import { standIn as patroni } from '../../docker/testing/stand-ins/patroni.js';
import { helperImageName } from '../helper/image.js';

const VERSION = '1.34';
/** The folder stays, so that only the first cluster on a machine waits for conda-forge. */
const PROGRAMS = join(tmpdir(), `faultline-kubernetes-${VERSION}`);
/** The machines use these files of the host, but run their own daemons. */
const BORROWED = ['containerd', 'containerd-shim-runc-v2', 'ctr', 'runc'];
const CNI = '/usr/lib/cni';
const PAUSE: StandIn = { name: 'pause', base: patroni.base, changes: ['ENTRYPOINT ["/bin/sleep", "infinity"]'] };
const WAIT = { clock: realClock(), timeoutMs: 300_000, intervalMs: 500 };
/** The kubelet needs nearly every capability, but must not reach the host's clock or kernel. */
const MACHINE_FLAGS = `--detach --pull never --init --cgroupns private --cap-add ALL --cap-drop SYS_RESOURCE
  --cap-drop SYS_TIME --cap-drop SYS_MODULE --cap-drop SYS_BOOT --security-opt seccomp=unconfined
  --security-opt apparmor=unconfined --security-opt systempaths=unconfined --memory 6g --tmpfs /run:exec
  --volume /var/lib/containerd --volume /var/lib/kubelet --volume /var/lib/volumes`.split(/\s+/);

/** Why the cluster cannot start here, or undefined if it can. */
export async function kubeObstacle(): Promise<string | undefined> {
  if (!existsSync(CNI)) return 'needs the Debian package containernetworking-plugins';
  if (existsSync('/sys/fs/cgroup/cgroup.controllers')) return 'the test cluster needs cgroup v1';
  const obstacle = (await engineObstacle()) ?? (await condaObstacle());
  return obstacle ?? findBase(patroni.base).then(() => undefined, String);
}

export class TestCluster implements AsyncDisposable {
  /** It holds the keys, the kubeconfigs and the logs of the machines. Its name is also that of their network. */
  readonly folder: string;
  readonly #machines: readonly string[];
  /** The stand-in for each published image that has one of its own. */
  readonly #images = new Map([['node:26', helperImageName()]]);
  #volumes = 0;

  constructor(folder: string, machines: number) {
    this.folder = folder;
    this.#machines = Array.from({ length: machines }, (_, i) => `${basename(folder)}-${i + 1}`);
  }

  static async start(machines = 1): Promise<TestCluster> {
    const cluster = new TestCluster(await mkdtemp(join(tmpdir(), 'faultline-kube-')), machines);
    try {
      await cluster.#start();
      return cluster;
    } catch (error) {
      await cluster[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** The variables with which kubectl and faultline use this cluster, and no other. */
  env(user = 'admin'): Record<string, string> {
    const KUBECONFIG = join(this.folder, `${user}.json`);
    return { KUBECONFIG, KUBECACHEDIR: this.folder, PATH: `${PROGRAMS}/bin:${process.env['PATH']}` };
  }

  /** Runs kubectl as the administrator. */
  async kubectl(args: readonly string[], input = ''): Promise<string> {
    return (await execa(`${PROGRAMS}/bin/kubectl`, args, { env: this.env(), input })).stdout;
  }

  /** Runs a shell script as root on every machine, and returns what they print. */
  async onMachines(script: string): Promise<string> {
    const results = await Promise.all(this.#machines.map((name) => execa`docker exec ${name} sh -c ${script}`));
    return results.map(({ stdout }) => stdout).join('\n');
  }

  /** Applies manifests in a new namespace, and waits until all pods are ready. Images become their stand-ins. */
  async deploy(namespace: string, manifests: string, pods = 3): Promise<void> {
    const image = await makeImage(patroni, await findBase(patroni.base));
    const documents = parseAllDocuments(manifests);
    const replaceImage = (_: unknown, map: YAMLMap): void => {
      if (map.has('image')) map.set('image', this.#images.get(String(map.get('image'))) ?? image);
    };
    for (const document of documents) visit(document, { Map: replaceImage });
    await this.#addVolumes(pods);
    await this.kubectl(['create', 'namespace', namespace]);
    await this.kubectl(['-n', namespace, 'apply', '-f', '-'], documents.map((each) => each.toString()).join('\n'));
    await waitUntil(`the pods of ${namespace}`, async () => (await this.readyPods(namespace)) >= pods, WAIT);
  }

  /** Makes stand-ins for the published images with these names, for `deploy`. */
  async addImages(standIns: Readonly<Record<string, StandIn>>): Promise<void> {
    for (const [name, standIn] of Object.entries(standIns))
      this.#images.set(name, await makeImage(standIn, await findBase(standIn.base)));
    await this.loadImages(...this.#images.values());
  }

  async readyPods(namespace: string): Promise<number> {
    const table = await this.kubectl(['-n', namespace, 'get', 'pods', '--no-headers']);
    return table.match(/ (\d)\/\1 +Running /g)?.length ?? 0;
  }

  /** Creates a user who has nothing but a Role of this name in one namespace. See `env`. */
  async addUser(namespace: string, name: string, role: string): Promise<void> {
    const inNamespace = (words: string, input = ''): Promise<string> =>
      this.kubectl(['-n', namespace, ...words.split(' ')], input);
    await inNamespace('apply -f -', role.replace(/\bname: faultline$/m, `name: ${name}`));
    await inNamespace(`create serviceaccount ${name}`);
    await inNamespace(`create rolebinding ${name} --role ${name} --serviceaccount ${namespace}:${name}`);
    const token = await inNamespace(`create token ${name} --duration 6h`);
    const admin = JSON.parse(await readFile(join(this.folder, 'admin.json'), 'utf8')) as object;
    const config = { ...admin, users: [{ name: 'user', user: { token } }] };
    await writeFile(join(this.folder, `${name}.json`), JSON.stringify(config));
  }

  /** Copies the helper image of this build to every machine, together with other images of the engine. */
  async loadImages(...others: readonly string[]): Promise<void> {
    const { packages } = patroni.base;
    const request = { mode: 'offline', pull: 'never', packages, signal: new AbortController().signal } as const;
    const { tag } = await ensureImage({ ...request, engine: await connectEngine(), log: () => undefined });
    await execa`docker tag ${tag} ${helperImageName()}`;
    for (const machine of this.#machines) {
      const saving = execa({ buffer: false })`docker save ${helperImageName()} ${others}`;
      await saving.pipe`docker exec -i ${machine} ctr -n k8s.io images import -`;
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await execa({ reject: false })`docker rm --force --volumes ${this.#machines}`;
    await execa({ reject: false })`docker network rm ${basename(this.folder)}`;
    await rm(this.folder, { recursive: true, force: true });
  }

  async #start(): Promise<void> {
    const net = `10.${100 + (process.pid % 150)}`;
    const base = await findBase(patroni.base);
    const [pause, tools] = await Promise.all([makeImage(PAUSE, base), makeImage(patroni, base), installPrograms()]);
    await this.#writeKeys(`${net}.0.11`);
    await execa`docker network create --internal --subnet ${net}.0.0/16 ${basename(this.folder)}`;
    for (const [i, name] of this.#machines.entries()) {
      const variables = { NUMBER: i + 1, MACHINES: this.#machines.length, NET: net, PAUSE_IMAGE: pause };
      const env = Object.entries(variables).map(([key, value]) => `--env=${key}=${value}`);
      const place = ['--name', name, '--hostname', `machine${i + 1}`, '--ip', `${net}.0.1${i + 1}`];
      const flags = [...MACHINE_FLAGS, ...place, ...env, ...(await this.#mounts())];
      await execa`docker run ${flags} --network ${basename(this.folder)} ${base} bash /machine.sh`;
    }
    await this.onMachines('timeout 60 sh -c "until ctr version; do sleep 0.2; done"');
    await this.loadImages(pause, tools);
    const isReady = async (): Promise<boolean> => {
      await this.kubectl(['get', 'serviceaccount', 'default']);
      return (await this.kubectl(['get', 'nodes'])).match(/ Ready /g)?.length === this.#machines.length;
    };
    await waitUntil('the machines of the cluster', () => isReady().catch(() => false), WAIT);
  }

  async #mounts(): Promise<readonly string[]> {
    const borrowed = await Promise.all(BORROWED.map(async (name) => (await execa`which ${name}`).stdout));
    return [
      ...[...borrowed, CNI].map((path) => `${path}:${path}:ro`),
      `${PROGRAMS}:/programs:ro`,
      `${resolve('clusters/kube/testing/machine.sh')}:/machine.sh:ro`,
      `${this.folder}:/state`,
    ].map((mount) => `--volume=${mount}`);
  }

  /** One certificate serves as the authority, as that of the API server, and as that of the administrator. */
  async #writeKeys(address: string): Promise<void> {
    const names = `subjectAltName=IP:${address},IP:10.96.0.1,DNS:kubernetes.default.svc`;
    const request = '-x509 -newkey rsa:2048 -nodes -days 2 -subj /O=system:masters/CN=admin'.split(' ');
    await execa({ cwd: this.folder })`openssl req ${request} -addext ${names} -keyout key.pem -out cert.pem`;
    const [cert, key] = await Promise.all(
      ['cert', 'key'].map((name) => readFile(`${this.folder}/${name}.pem`, 'base64')),
    );
    const config = {
      apiVersion: 'v1',
      kind: 'Config',
      'current-context': 'test',
      contexts: [{ name: 'test', context: { cluster: 'test', user: 'user' } }],
      clusters: [{ name: 'test', cluster: { server: `https://${address}:6443`, 'certificate-authority-data': cert } }],
      users: [{ name: 'user', user: { 'client-certificate-data': cert, 'client-key-data': key } }],
    };
    await writeFile(join(this.folder, 'admin.json'), JSON.stringify(config));
  }

  /** The cluster has no provisioner, so the volumes for claims are made in advance, on one machine after the other. */
  async #addVolumes(count: number): Promise<void> {
    const items = Array.from({ length: count }, () => {
      const number = this.#volumes++;
      const values = [`machine${(number % this.#machines.length) + 1}`];
      const onMachine = { matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values }] };
      const name = `volume-${Date.now()}-${number}`;
      const spec = {
        capacity: { storage: '1Gi' },
        accessModes: ['ReadWriteOnce'],
        local: { path: `/var/lib/volumes/${name}` },
        nodeAffinity: { required: { nodeSelectorTerms: [onMachine] } },
      };
      return { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name }, spec };
    });
    await this.onMachines(`mkdir -m 777 ${items.map(({ spec }) => spec.local.path).join(' ')}`);
    await this.kubectl(['create', '-f', '-'], JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  }
}

async function installPrograms(): Promise<void> {
  if (existsSync(PROGRAMS)) return;
  const draft = `${PROGRAMS}-${process.pid}`;
  const packages = [`kubernetes-server=${VERSION}`, `kubernetes-client=${VERSION}`, 'coredns'];
  await execa`micromamba create -q -y -p ${draft} -c conda-forge ${packages}`;
  // Another process may have been faster.
  await rename(draft, PROGRAMS).catch(() => rm(draft, { recursive: true }));
}
