import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import type Docker from 'dockerode';
import { LABEL } from '../clusters/docker/labels.js';
import { tryOr } from '../clusters/shared/fallback.js';
import type { Usage } from './during-load.js';

/** One start of a container. A restart has a new control group, which counts from zero. */
interface Life {
  readonly part: string;
  readonly read: () => number;
  seconds: number;
}

interface StartEvent {
  readonly Actor: { readonly ID: string; readonly Attributes: { readonly name: string } };
}

/**
 * Adds up the processor time of the containers that runs in a folder start, from their control groups. The group of a
 * container vanishes with it, so its time after the last call of `usage` is lost.
 */
export class ContainerUsage implements Disposable {
  readonly #lives: Life[] = [];
  readonly #running = new Map<string, Life>();
  readonly #events: Readable;

  private constructor(events: Readable) {
    this.#events = events;
  }

  /** `partOf` says to which part a container counts, given its name. */
  static async watch(docker: Docker, folder: string, partOf: (name: string) => string): Promise<ContainerUsage> {
    const filters = { event: ['start'], label: [`${LABEL.folder}=${folder}`] };
    const watch = new ContainerUsage((await docker.getEvents({ filters })) as Readable);
    createInterface({ input: watch.#events })
      .on('error', () => undefined)
      .on('line', (line) => {
        const { ID, Attributes } = (JSON.parse(line) as StartEvent).Actor;
        // A container may be gone before it is inspected.
        watch.#add(docker.getContainer(ID), partOf(Attributes.name)).catch(() => undefined);
      });
    return watch;
  }

  usage(): Usage {
    for (const life of this.#running.values()) life.seconds = Math.max(life.seconds, tryOr(life.read, 0));
    const parts = new Map<string, number>();
    for (const { part, seconds } of this.#lives) parts.set(part, (parts.get(part) ?? 0) + seconds);
    return parts;
  }

  [Symbol.dispose](): void {
    this.#events.destroy();
  }

  async #add(container: Docker.Container, part: string): Promise<void> {
    const { State } = await container.inspect();
    const life = { part, read: counterOf(State.Pid, container.id), seconds: 0 };
    this.#lives.push(life);
    this.#running.set(container.id, life);
  }
}

/** Returns a function that reads the processor seconds of a process's control group, of version 1 or 2. */
function counterOf(pid: number, container: string): () => number {
  const groups = readFileSync(`/proc/${pid}/cgroup`, 'utf8');
  const old = /cpuacct[^:]*:(.*)/.exec(groups)?.[1];
  const group = old ?? /^0::(.*)/m.exec(groups)?.[1] ?? '';
  // A process that has ended shows the group of the whole machine.
  if (!group.includes(container)) return () => 0;
  if (old !== undefined) return () => Number(readFileSync(`/sys/fs/cgroup/cpuacct${old}/cpuacct.usage`, 'utf8')) / 1e9;
  const path = `/sys/fs/cgroup${group}/cpu.stat`;
  return () => Number(/usage_usec (\d+)/.exec(readFileSync(path, 'utf8'))?.[1]) / 1e6;
}
