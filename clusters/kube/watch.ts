import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { realClock, retry } from '../../src/internal.js';
import { parseMessage } from '../shared/helpers/requests.js';
import type { Kubectl } from './kubectl.js';
import type { List, Pod } from './objects.js';

/** How long the API server may be out of reach before the watch gives up. */
const OUTAGE_MS = 30_000;
const PAUSE_MS = 500;
/** kubectl outlives a controller that is killed, but not this limit. The watch then starts again. */
const WATCH_SECONDS = 30;

/** The pods of a namespace, kept up to date. */
export class PodWatch implements Disposable {
  readonly #kubectl: Kubectl;
  readonly #listeners = new Set<() => void>();
  readonly #over = new AbortController();
  #pods = new Map<string, Pod>();
  #child: ChildProcess | undefined;

  private constructor(kubectl: Kubectl) {
    this.#kubectl = kubectl;
  }

  static async start(kubectl: Kubectl, onLost: (error: Error) => void = () => undefined): Promise<PodWatch> {
    const watch = new PodWatch(kubectl);
    watch.#follow(await watch.#list()).catch((error: Error) => {
      if (!watch.#over.signal.aborted) onLost(error);
    });
    return watch;
  }

  get pods(): readonly Pod[] {
    return [...this.#pods.values()];
  }

  pod(name: string): Pod | undefined {
    return this.#pods.get(name);
  }

  onChange(listener: () => void): void {
    this.#listeners.add(listener);
  }

  /** Returns whether the condition holds within `ms`. It is tested now and after each change. */
  async until(condition: () => boolean, ms: number, ...signals: readonly AbortSignal[]): Promise<boolean> {
    const done = new AbortController();
    const limit = realClock().within(ms, done.signal, this.#over.signal, ...signals);
    const test = (): void => {
      if (condition()) done.abort();
    };
    this.#listeners.add(test);
    test();
    if (!limit.aborted) await once(limit, 'abort');
    this.#listeners.delete(test);
    return done.signal.aborted;
  }

  /** Tests the conditions again, because something other than a pod has changed. */
  notify(): void {
    for (const listener of this.#listeners) listener();
  }

  [Symbol.dispose](): void {
    this.#over.abort();
    this.#child?.kill();
  }

  /** Returns the version from which changes must be followed. */
  async #list(): Promise<string> {
    const { items, metadata } = await this.#kubectl.get<List<Pod>>('pods');
    this.#pods = new Map(items.map((pod) => [pod.metadata.name, pod]));
    this.notify();
    return metadata.resourceVersion;
  }

  async #follow(firstVersion: string): Promise<void> {
    const clock = realClock();
    const { signal } = this.#over;
    for (let version = firstVersion; !signal.aborted;) {
      const path = this.#kubectl.path(`pods?watch=1&resourceVersion=${version}&timeoutSeconds=${WATCH_SECONDS}`);
      const child = this.#kubectl.stream(['get', '--raw', path]);
      this.#child = child;
      child.stderr.resume();
      for await (const line of createInterface({ input: child.stdout })) this.#hear(line);
      await clock.sleep(PAUSE_MS, signal);
      version = await retry(() => this.#list(), { clock, signal: clock.within(OUTAGE_MS, signal), pauseMs: PAUSE_MS });
    }
  }

  #hear(line: string): void {
    const { type, object } = parseMessage(line) ?? {};
    const pod = object as Pod;
    if (type === 'DELETED') this.#pods.delete(pod.metadata.name);
    if (type === 'ADDED' || type === 'MODIFIED') this.#pods.set(pod.metadata.name, pod);
    this.notify();
  }
}
