/** Waits until a server answers. A fresh copy may take a minute, and may turn out to speak TLS. */
import { defined } from '../../../runner/index.js';
import { labelOf } from '../../../src/control/cluster.js';
import { isAddressedByUser, ownershipOf } from '../../../src/control/ownership.js';
import { isUsageError } from '../../../src/errors.js';
import { usageError } from '../../../src/options/option-spec.js';
import { Entrances } from '../../trial/entrances.js';
import type { ServerLogs } from '../../trial/server-logs.js';
import { NoAnswer } from '../transport.js';
import type { Place, Server } from './server.js';

const PAUSE_MS = 200;
/** What a proxy answers until the application behind it is up. */
const STARTING = [502, 503, 504];

export interface Start extends Place {
  readonly logs: ServerLogs;
  readonly limitMs: number;
  readonly waiting: (what: string) => void;
}

/** Asks for `path` until any answer comes. Throws a usage error with what the server has logged. */
export async function firstAnswer(server: Server, path: string, start: Start): Promise<void> {
  const { cluster, clock, settings, signal, logs } = start;
  const entrances = new Entrances(settings, { cluster, clock, log: () => undefined }, signal);
  const limit = clock.within(start.limitMs);
  for (;;) {
    const { status, obstacle } = await ask(server, path, start);
    const sent = { method: 'GET', path: (server.endpoint.basePath ?? '') + path, node: server.node.name };
    if (!limit.aborted && (await entrances.switchToTls([{ ...sent, ...defined({ status }) }]))) continue;
    if (obstacle === undefined) return;
    // A service that ends well may be a job.
    if (cluster.unexpectedExits().some(({ code }) => code !== 0)) logs.refuseExited();
    if (cluster.isFresh !== true || limit.aborted) throw await logs.explain(silence(server, obstacle, start), true);
    start.waiting(`the application to answer: ${obstacle}`);
    await clock.sleep(PAUSE_MS, signal);
  }
}

async function ask(server: Server, path: string, start: Start): Promise<{ status?: number; obstacle?: string }> {
  try {
    const { status } = await server.send('GET', path, undefined, { signal: start.signal });
    if (STARTING.includes(status)) return { status, obstacle: `it answers ${status}` };
    for (const node of start.cluster.nodes) {
      const isHealthy = await node.instance?.isHealthy();
      if (isHealthy === false) return { status, obstacle: `${labelOf(node)} fails its health check` };
    }
    return { status };
  } catch (error) {
    if (!(error instanceof NoAnswer)) throw error;
    if (isUsageError(error.cause)) throw error.cause;
    return { obstacle: error.message };
  }
}

function silence({ node }: Server, obstacle: string, { cluster }: Start): Error {
  const hint = isAddressedByUser(ownershipOf(cluster))
    ? 'Check that the server is running, and whether its address needs http:// or https://.'
    : 'If another service or port answers HTTP, export service and port from a module, and name that in --login.';
  return usageError(`${labelOf(node)} is not ready: ${obstacle}`, hint);
}
