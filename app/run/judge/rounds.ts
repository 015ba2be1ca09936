import { faultsOf, type RecordedFault } from '../../../src/history/faults.js';
import type { History } from '../../../src/history/history.js';
import { isClientOp, type Op } from '../../../src/history/op.js';
import type { Election, RoundEnd, RoundStart } from '../../../src/history/rounds.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import { plural, showMs } from '../../shared/text.js';
import type { PlayedRounds } from '../../store/rounds.js';
import type { StoredPlan } from '../../store/schema.js';
import { FEW_NEMESES, nemesesIn } from '../plan/rounds.js';
import { phaseOf } from '../record/recorder.js';

const UNIT_WORDS: Readonly<Record<RoundEnd['unitFrom'], string>> = {
  leader: 'An election takes',
  outage: 'After the loss of a node, writes pause for',
  option: 'As --fault-length requests, an election counts as',
  guess: 'No election was measured, so one counts as',
};

/**
 * The nemeses whose rounds the load did not reach, and that the verdict therefore does not require. Those of the first
 * rounds are always required: a run that does not get that far has tested too little.
 */
export function unreachedNemeses({ rounds, nemeses }: StoredPlan, ops: readonly Op[]): readonly string[] {
  if (rounds === undefined) return [];
  const first = nemesesIn(rounds.slice(0, FEW_NEMESES));
  const acted = new Set(ops.map(({ process }) => process));
  // Among a few nemeses, one that no round uses keeps its own pace and must act.
  const optional = nemeses.length > FEW_NEMESES ? nemeses : nemeses.filter((name) => nemesesIn(rounds).has(name));
  return optional.filter((name) => !first.has(name) && !acted.has(`nemesis/${name}`));
}

/** Warnings about what the rounds left untested. */
export function roundWarnings(rounds: PlayedRounds | undefined, unreached: readonly string[]): readonly string[] {
  if (rounds === undefined) return [];
  return [
    ...(rounds.aimed > 0 && rounds.replaced === 0 ? ['No round replaced the leader, so failover was not tested.'] : []),
    ...(unreached.length > 0 ? [`No round used ${unreached.join(', ')}. A longer --time tests more faults.`] : []),
  ];
}

/** Reads the rounds of a history. Undefined if none has ended. */
export function playedRounds(plan: StoredPlan, history: History): PlayedRounds | undefined {
  const { ops } = history;
  const notes = (f: string): readonly Op[] => ops.filter((op) => op.process === 'runner' && op.f === f);
  const ends = plan.rounds === undefined ? [] : notes('round-end');
  const last = ends.at(-1);
  if (last === undefined) return undefined;
  const { faults } = faultsOf(history, plan.nemesisTraits);
  const byStart = new Map(faults.map((fault) => [fault.startIndex, fault]));
  const list = notes('round').map(({ index, time, value }, i) => {
    const { sequence } = value as RoundStart;
    const { elections = [], cutShort = false } = (ends[i]?.value ?? { cutShort: true }) as Partial<RoundEnd>;
    const events = ops.slice(index, ends[i]?.index);
    const sentences = events
      .flatMap((op) => byStart.get(op.index) ?? [])
      .map((fault) => faultText(fault, elections, events));
    const text = [...sentences, ...(cutShort ? ['The load ended during this round.'] : [])].join(' ');
    return { sequence, fromMs: Math.round(time / NS_PER_MS), text: text || 'No fault could be injected.' };
  });
  const waits = ends.map(({ value }) => (value as RoundEnd).elections).filter(({ length }) => length > 0);
  const [aimed, replaced] = [waits.length, waits.filter((each) => each.some(({ to }) => to !== null)).length];
  const startOf = (phase: string): number => (ops.find((op) => phaseOf(op) === phase) ?? last).time;
  const loadMs = Math.round((startOf('heal') - startOf('load')) / NS_PER_MS);
  const { unitMs, unitFrom } = last.value as RoundEnd;
  const summary =
    `${UNIT_WORDS[unitFrom]} ${showMs(unitMs)}. ` +
    `The run had time for ${plural(Math.floor(loadMs / unitMs), 'election')}.` +
    (aimed === 0 ? '' : ` Of ${plural(aimed, 'round')} that waited for a new leader, ${replaced} got one.`);
  return { unitMs, loadMs, aimed, replaced, summary, list };
}

/** "Leader n3 cut off for 3.2 s; n5 led after 0.9 s; operations that succeeded: 0 at n3, 212 elsewhere." */
function faultText(fault: RecordedFault, elections: readonly Election[], events: readonly Op[]): string {
  const { nemesis, kind, targets, harm, from, undoing, effect } = fault;
  const election = elections.find((each) => each.fault === fault.startIndex);
  const isCut = nemesis === 'partition' && ['one-node', 'majority-minority'].includes(kind);
  const isDown = harm.state === 'killed' || harm.state === 'paused';
  const state = isCut ? 'cut off' : isDown ? (harm.stateLabel ?? harm.state) : `under ${nemesis}/${kind}`;
  const names = targets.map((node, i) => (i === 0 && node === election?.from ? `Leader ${node}` : node));
  const length = Number.isFinite(undoing) ? ` for ${showMs((undoing - from) / NS_PER_MS)}` : '';
  const parts = [`${names.join(', ') || 'No node'} ${state}${length}`];
  if (effect?.observed === false) parts.push('no effect was seen');
  if (election !== undefined)
    parts.push(election.to === null ? 'no other node took over' : `${election.to} led after ${showMs(election.ms)}`);
  if (isCut) {
    const served = events.filter((op) => isClientOp(op) && op.type === 'ok' && op.time > from && op.time < undoing);
    const inside = served.filter(({ node = '' }) => targets.includes(node)).length;
    parts.push(`operations that succeeded: ${inside} at ${targets.join(' and ')}, ${served.length - inside} elsewhere`);
  }
  return `${parts.join('; ')}.`;
}
