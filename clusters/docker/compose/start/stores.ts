import type Docker from 'dockerode';
import { NS_PER_MS, stretched, type ProvisionRequest } from '../../../../src/internal.js';
import { EXEC_TIMEOUT_MS, execIn } from '../../program/exec.js';
import type { Store } from '../choose/preparation.js';
import type { PlacedNode } from '../copy/copy.js';
import { listenersOf } from './listeners.js';

/** The port of a store is a guess, so the wait ends without an error, and sooner if another port is open. */
const PATIENCE_MS = { silent: 90_000, elsewhere: 20_000 };
/** The exit code with which `pg_isready` says that the server is still starting. */
const REJECTING = 1;

/** Tells when the stores of a copy accept connections. Few compose files have a health check for that. */
export class StoreWatcher {
  readonly #ready = new Set<PlacedNode>();
  #sinceNs: number | undefined;

  constructor(
    private readonly stores: readonly Store[],
    private readonly nodes: readonly PlacedNode[],
    private readonly containerOf: (service: string) => Docker.Container,
    private readonly request: Pick<ProvisionRequest, 'clock' | 'log'>,
  ) {}

  /** Says which store is not ready yet, if any. All must have been started. */
  async pending(): Promise<string | undefined> {
    const { clock, log } = this.request;
    this.#sinceNs ??= clock.now();
    for (const node of this.nodes) {
      const store = this.stores.find(({ service }) => service === node.service);
      if (store === undefined || this.#ready.has(node)) continue;
      const open = (await listenersOf(this.containerOf(node.holder))).map(({ port }) => port);
      if (!(await this.#accepts(node, store, open))) {
        const patienceMs = stretched(open.length === 0 ? PATIENCE_MS.silent : PATIENCE_MS.elsewhere);
        if (clock.now() - this.#sinceNs < patienceMs * NS_PER_MS) return `${node.label} to accept connections`;
        log(`${node.label} does not seem to accept connections on port ${node.port}, but the start goes on`);
      }
      this.#ready.add(node);
    }
    return undefined;
  }

  async #accepts(
    { program, port }: PlacedNode,
    { database, hasPorts }: Store,
    open: readonly number[],
  ): Promise<boolean> {
    if (database === undefined) return open.length > 0 || !hasPorts;
    if (!open.includes(port)) return false;
    if (database !== 'postgres') return true;
    // PostgreSQL opens its port first, and turns clients away until it has started.
    const request = {
      argv: ['pg_isready', '-h', 'localhost', '-p', String(port)],
      timeoutMs: EXEC_TIMEOUT_MS,
    } as const;
    const result = await execIn(this.containerOf(program), request).catch(() => undefined);
    return result?.exitCode !== REJECTING;
  }
}
