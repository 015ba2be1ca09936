/** Accepts connections and closes them unanswered, as a port forwarder does while the server behind it restarts. */
import {
  plural,
  type AppliedFaults,
  type FaultEnd,
  type LinkFault,
  type LinkName,
  type MessageFault,
  type Run,
} from '../../src/internal.js';
import { onceMet } from '../shared/link-evidence.js';
import { OWNER } from './changing.js';

/** The limit is for MySQL, which may block a host after 100 broken handshakes in a row. */
const EVERY_MESSAGE: MessageFault = { action: 'cut', share: 1, most: 20 };
/** How much longer the fault waits for the first new connection, because a client may back off for seconds. */
const BACKOFF_MS = 5000;

/** How the fault began, and what it has done. */
interface HangUp extends AppliedFaults {
  readonly closedConnections: number;
}

/** Leaves the fault in force. */
export async function hangUp(
  run: Run,
  links: readonly LinkName[],
  lengthMs: number,
  signal: AbortSignal,
): Promise<HangUp> {
  const { net } = run.cluster;
  const cuts = links.map((link): LinkFault => ({ ...link, messages: EVERY_MESSAGE }));
  // An idle connection has no message that could be cut.
  const resets = cuts.map((cut): LinkFault => ({ ...cut, drop: 'reset' }));
  const applied = await net.apply(OWNER, resets);
  // No connection is left now, so each later hit is the first message of a new one.
  await net.takeHits?.();
  await net.apply(OWNER, cuts);
  await run.clock.sleep(lengthMs, signal);

  let closedConnections = 0;
  const look = async (): Promise<FaultEnd['effect']> => {
    closedConnections += (await net.takeHits?.())?.length ?? 0;
    return { observed: closedConnections > 0, evidence: closedWords(closedConnections) };
  };
  await onceMet(run, look, signal, BACKOFF_MS);
  return { ...applied, closedConnections };
}

/** Adds what a hang-up has done to the effect of the cut that followed it. */
export function withHangUp(effect: FaultEnd['effect'], closed: number): Pick<FaultEnd, 'effect' | 'isPartial'> {
  const evidence = `${closedWords(closed)}; ${effect.evidence}`;
  return { effect: { ...effect, evidence }, ...(closed === 0 && { isPartial: true }) };
}

function closedWords(closed: number): string {
  return `${plural(closed, 'new connection')} closed unanswered`;
}
