/** The ways to make the nodes unreachable for a client file or a program. */
import type { Node } from '../../src/control/cluster.js';
import type { Run } from '../../src/plugin/system.js';
import { closedConnections, OUTAGE_KINDS, type Outage } from '../outage/outage.js';
import { openRelays, type RelayedOutage, type RelayPlace } from '../outage/relays.js';
import type { UserClient } from './calling.js';
import { FileClient } from './client.js';
import { describeError } from './error-text.js';
import { freshCopyOf } from './fresh-copy.js';
import type { Program } from './program/program.js';
import { ClientFileSession } from './session.js';

/** The outages for clients at a node, best first. `relayed` is one that the caller has already opened. */
export async function* outagesOf(real: ClientFileSession, node: Node, signal: AbortSignal, relayed?: RelayedOutage) {
  const { file, functions } = real;
  if (relayed !== undefined) yield relayed;
  else yield* relaysFor(real, node, signal);
  if (file.program?.launch.isInside === true) {
    await using outage = await behindFirewall(real, node, signal);
    yield outage;
  } else if (functions['connect'] !== undefined) {
    yield closedConnections((limit) => FileClient.opened(real, node, limit));
  }
}

/** A program gets a new process, because it may keep its first address. Yields nothing if the relays do not start. */
async function* relaysFor(real: ClientFileSession, node: Node, signal: AbortSignal) {
  const { file } = real;
  const open = async (isFresh: boolean) => behindRelays(isFresh ? await freshCopyOf(file) : file, real, node, signal);
  const giveUp = (error: unknown): undefined => {
    signal.throwIfAborted();
    real.log(`the client could not be put behind relays: ${describeError(error)}`);
  };
  await using first = await open(file.program !== undefined).catch(giveUp);
  if (first === undefined) return;
  yield first;
  if (file.program !== undefined || file.adapter !== undefined || (await first.report()).connections > 0) return;
  // A module may keep a pool for the first address that it has got.
  await using second = await open(true).catch(giveUp);
  if (second !== undefined) yield second;
}

/** Gives this copy of the client the addresses of relays. */
export async function behindRelays(file: UserClient, real: ClientFileSession, node: Node, signal: AbortSignal) {
  await using stack = new AsyncDisposableStack();
  const place = file.program?.launch.isInside === true ? await placeBeside(file.program, real, stack) : undefined;
  const relays = stack.use(await openRelays(real.run, place));
  const session = await sideSession(file, real, relays.run, stack, signal);
  const opened = stack.move();
  return {
    ...relays,
    open: (limit) => FileClient.opened(session, relays.moved(node), limit),
    [Symbol.asyncDispose]: () => opened.disposeAsync(),
  } satisfies RelayedOutage;
}

/** A container cannot reach this machine, so its relays run in its own network. */
async function placeBeside(program: Program, real: ClientFileSession, stack: AsyncDisposableStack) {
  stack.use(program.hold({ isOnTrial: false, clientPlace: real.clientPlace, log: () => undefined }));
  const { network } = await program.running();
  const giveUp = (error: unknown): false => {
    real.log(`the client's connections could not be diverted: ${describeError(error)}`);
    return false;
  };
  return {
    start: (source) => network.run(source),
    addressOf: (at) => program.addressOf(at),
    divert: (routes) => network.divert(routes).then(() => true, giveUp),
    isolate: () => network.cutOff('refusing'),
  } satisfies RelayPlace;
}

/** Cuts a container's network. That also works if its connections cannot be diverted. */
async function behindFirewall(real: ClientFileSession, node: Node, signal: AbortSignal): Promise<Outage> {
  await using stack = new AsyncDisposableStack();
  const file = await freshCopyOf(real.file);
  const session = await sideSession(file, real, real.run, stack, signal);
  const process = await file.program?.running();
  const opened = stack.move();
  return {
    kinds: OUTAGE_KINDS,
    open: (limit) => FileClient.opened(session, node, limit),
    begin: async (kind) => process?.network.cutOff(kind),
    [Symbol.asyncDispose]: () => opened.disposeAsync(),
  };
}

/** A session that follows the rules of the load, and sends every call to the node of its client. */
async function sideSession(
  file: UserClient,
  real: ClientFileSession,
  run: Run,
  stack: AsyncDisposableStack,
  signal: AbortSignal,
): Promise<ClientFileSession> {
  const session = new ClientFileSession({ ...file, primary: undefined }, { ...run, log: () => undefined });
  session.isOnTrial = false;
  session.affirmations = real.affirmations;
  stack.defer(async () => {
    for (const key of session.keys) real.keys.add(key);
    await session.end();
  });
  await session.begin(signal);
  return session;
}
