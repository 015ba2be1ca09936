import { OUTCOME } from '../../../src/history/table/index.js';
import { NS_PER_S } from '../../../src/time/clock.js';
import { placeOf, proofOf } from '../../analysis/incident.js';
import { decisiveFindings } from '../../analysis/results.js';
import type { Evidence } from './evidence.js';
import { faultSentence, moment } from './fault-phrase.js';

/** The fault that ends the service begins a moment after the last success. */
const ONSET_NS = NS_PER_S / 2;

/** For a run that broke safety and did not recover either: its last success, and the fault before the standstill. */
export function alsoStuck({ results, history }: Evidence): string | undefined {
  const [stuck] = decisiveFindings({ ...results, kind: 'liveness' });
  if (stuck === undefined || results.kind !== 'safety') return undefined;
  const [healed = Infinity] = stuck.ops;
  const { outcome, names, f, sentTo } = history.recorded.table;
  const hasSucceeded = (row: number): boolean => outcome[row] === OUTCOME.ok;
  // If some calls still succeed, only those like the finding's last attempt count.
  const stillServes = history.clients.invokedAfter(healed).rows.some(hasSucceeded);
  const attempt = stillServes ? proofOf(stuck, history).at(-1)?.invoke : undefined;
  const isLikeAttempt = (row: number): boolean =>
    attempt === undefined || (names[f[row] as number] === attempt.f && sentTo(row) === attempt.node);
  const calls = attempt === undefined || stuck.key === undefined ? history.clients : history.onKey(stuck.key);
  const alike = calls.where((row) => hasSucceeded(row) && isLikeAttempt(row));
  const onKey = stuck.key === undefined ? '' : ` of ${stuck.key}`;
  const what = attempt === undefined ? 'nothing' : `no ${attempt.f}${onKey} at ${attempt.node ?? 'any node'}`;
  const last = alike.invokedBefore(healed + 1).at(-1);
  const late = alike.invokedAfter(healed).at(0);
  const until = late === undefined ? '' : ` until ${moment(placeOf(late).time)}`;
  if (last === undefined) return `${what} succeeded${until}.`;
  const { time } = placeOf(last);
  const fault = history.faults.findLast((one) => history.onsetOf(one) < time + ONSET_NS);
  const before = fault ? faultSentence(fault, { nodes: results.nodes.length }, history) : 'No fault came before that.';
  return `${what} succeeded after ${moment(time)}${until}. ${before}`;
}
