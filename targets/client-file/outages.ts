/** The ways to make the nodes unreachable for a client file or a program. */
import type { Node } from '../../src/control/cluster.js';
import type { Run } from '../../src/plugin/system.js';
import { closedConnections, type Outage } from '../outage/outage.js';
import { openRelays, type Relays } from '../outage/relays.js';
import { FileClient } from './client.js';
import type { ClientFile } from './exports.js';
import { freshCopyOf } from './fresh-copy.js';
import { ClientFileSession } from './session.js';

export type RelayedOutage = Outage & Pick<Relays, 'wereUsed'>;

/** The outages for clients at a node, best first. `relayed` is one that the caller has already opened. */
export async function* outagesOf(real: ClientFileSession, node: Node, signal: AbortSignal, relayed?: RelayedOutage) {
  const { file, functions, programs } = real;
  if (file.program?.launch.isInside === true) {
    await using outage = await behindFirewall(real, node, signal);
    yield outage;
    return;
  }
  if (relayed !== undefined) yield relayed;
  else {
    await using first = await behindRelays(file, real, node, signal);
    yield first;
    // The file may keep a pool for the first address that it has got.
    const copy = first.wereUsed() ? undefined : await freshCopyOf(file).catch(() => undefined);
    await using second = copy && (await behindRelays(copy, real, node, signal));
    if (second !== undefined) yield second;
  }
  if (functions['connect'] !== undefined && programs === undefined)
    yield closedConnections((limit) => FileClient.opened(real, node, limit));
}

/** Gives this copy of the client the addresses of relays. */
export async function behindRelays(file: ClientFile, real: ClientFileSession, node: Node, signal: AbortSignal) {
  await using stack = new AsyncDisposableStack();
  const relays = stack.use(await openRelays(real.run));
  const session = await sideSession(file, real, relays.run, stack, signal);
  const opened = stack.move();
  return {
    ...relays,
    open: (limit) => FileClient.opened(session, relays.moved(node), limit),
    [Symbol.asyncDispose]: () => opened.disposeAsync(),
  } satisfies RelayedOutage;
}

/** A container cannot reach a relay, but it has a network of its own to cut. */
async function behindFirewall(real: ClientFileSession, node: Node, signal: AbortSignal): Promise<Outage> {
  await using stack = new AsyncDisposableStack();
  const file = await freshCopyOf(real.file);
  const session = await sideSession(file, real, real.run, stack, signal);
  const process = await file.program?.running();
  const opened = stack.move();
  return {
    kinds: ['silent', 'refusing'],
    open: (limit) => FileClient.opened(session, node, limit),
    begin: async (kind) => process?.cutOff(kind),
    [Symbol.asyncDispose]: () => opened.disposeAsync(),
  };
}

/** A session that follows the rules of the load, and sends every call to the node of its client. */
async function sideSession(
  file: ClientFile,
  real: ClientFileSession,
  run: Run,
  stack: AsyncDisposableStack,
  signal: AbortSignal,
): Promise<ClientFileSession> {
  const session = new ClientFileSession({ ...file, primary: undefined }, { ...run, log: () => undefined });
  session.isOnTrial = false;
  stack.defer(async () => {
    for (const key of session.keys) real.keys.add(key);
    await session.end();
  });
  await session.begin(signal);
  return session;
}
