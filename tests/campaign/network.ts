import { randomUUID } from 'node:crypto';
import { realpathSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { vi } from 'vitest';
import { composeImages } from '../../clusters/docker/testing/compose-images.js';
import { SECRET } from '../../commands/batch/testing/queue-server.js';
import { ROOT } from '../source-files.js';

/** A container ends by itself after this long, in case its test was killed. */
const LIFETIME = ['timeout', '900'];

const SERVERS = {
  Redis: {
    image: 'REDIS_IMAGE',
    start: `redis-server --requirepass ${SECRET} --appendonly yes --appendfsync no`,
    probe: 'redis-cli ping',
    url: (host: string) => `redis://:${SECRET}@${host}`,
  },
  PostgreSQL: {
    image: 'POSTGRES_IMAGE',
    start: `env POSTGRES_PASSWORD=${SECRET} docker-entrypoint.sh postgres -F`,
    probe: 'pg_isready --host 127.0.0.1',
    url: (host: string) => `postgres://postgres:${SECRET}@${host}/postgres`,
  },
};

export type NetworkKind = keyof typeof SERVERS;

/** The server drops the packets, so that the other machine's kernel learns nothing of it. */
const FIREWALL = `table ip drill {
  set requests { type ipv4_addr; }
  set replies { type ipv4_addr; }
  chain input { type filter hook input priority 0; ip saddr @requests drop; }
  chain output { type filter hook output priority 0; ip daddr @replies drop; }
}`;

/** The packets between a machine and the server, by their direction. */
type Packets = 'requests' | 'replies';

/** A container with Node.js, this build of faultline, and a folder that all machines share. */
export interface Machine {
  /** Returns the command that starts Node.js there, with these variables of its own environment. */
  readonly node: (cwd: string, variables: readonly string[]) => readonly string[];
  /** Silently drops packets between it and the server, and returns a function that lets them pass again. */
  readonly cutOff: (packets: readonly Packets[]) => Promise<() => Promise<void>>;
  readonly kill: () => Promise<void>;
}

/** A Docker network without a way out, with the server of a queue and the machines that use it. */
export class Network implements AsyncDisposable {
  readonly #name = `faultline-drill-${randomUUID().slice(0, 8)}`;
  readonly #server = `${this.#name}-queue`;
  readonly #containers: string[] = [];
  #image = '';

  constructor(
    private readonly kind: NetworkKind,
    private readonly sharedFolder: string,
  ) {}

  get url(): string {
    return SERVERS[this.kind].url(this.#server);
  }

  /** Makes the network, and waits until the server answers. */
  async start(): Promise<void> {
    const { image, start, probe } = SERVERS[this.kind];
    this.#image = (await composeImages())[image] ?? '';
    await execa`docker network create --internal ${this.#name}`;
    await this.#run(this.#server, ['--cap-add', 'NET_ADMIN'], start);
    await this.#nft(FIREWALL);
    await vi.waitFor(() => execa`docker exec ${this.#server} ${probe.split(' ')}`, { timeout: 180_000, interval: 200 });
  }

  /** The images of the servers have Node.js too. */
  async addMachine(): Promise<Machine> {
    const container = `${this.#name}-${this.#containers.length}`;
    const installation = [ROOT, realpathSync(join(ROOT, 'node_modules'))].map((path) => `${path}:${path}:ro`);
    const mounts = [...installation, `${this.sharedFolder}:${this.sharedFolder}`].map((mount) => `--volume=${mount}`);
    await this.#run(container, [...mounts, `--user=${process.getuid?.()}`], 'sleep infinity');
    const format = '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}';
    const { stdout: address } = await execa`docker inspect --format ${format} ${container}`;
    const change = (verb: string, sets: readonly Packets[]): Promise<void> =>
      this.#nft(sets.map((set) => `${verb} element ip drill ${set} { ${address} }`).join('\n'));
    return {
      node: (cwd, variables) => {
        const flags = [`--workdir=${cwd}`, ...variables.map((variable) => `--env=${variable}`)];
        return ['docker', 'exec', ...flags, container, 'node'];
      },
      cutOff: async (packets) => {
        await change('add', packets);
        return () => change('delete', packets);
      },
      kill: async () => void (await execa`docker kill ${container}`),
    };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // A killed container has removed itself, and a failed start has made only some of these.
    await execa({ reject: false })`docker rm --force --volumes ${this.#containers}`;
    await execa({ reject: false })`docker network rm ${this.#name}`;
  }

  async #run(container: string, flags: readonly string[], command: string): Promise<void> {
    this.#containers.push(container);
    const common = ['--detach', '--rm', '--init', '--pull=never', '--entrypoint=', `--network=${this.#name}`];
    await execa`docker run ${common} --name ${container} ${flags} ${this.#image} ${LIFETIME} ${command.split(' ')}`;
  }

  async #nft(input: string): Promise<void> {
    await execa({ input: `${input}\n` })`docker exec --interactive --user root ${this.#server} nft --file -`;
  }
}
