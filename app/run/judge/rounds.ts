import { changesData } from '../../../src/history/changes.js';
import type { RecordedFault } from '../../../src/history/faults.js';
import {
  isRunnerNote,
  leaderNote,
  phaseStart,
  roundEndNote,
  roundStartNote,
  VIOLATED,
  type Phase,
} from '../../../src/history/notes.js';
import { answeredBy, type Op, type Operation } from '../../../src/history/op.js';
import { isRace, raceStory } from '../../../src/history/race-scenes.js';
import type { RoundEnd, RoundStart } from '../../../src/history/rounds.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import type { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import { failoversText, racesText, showSpan } from '../../analysis/round-words.js';
import { defined } from '../../shared/defined.js';
import { andList, plural } from '../../shared/text.js';
import { isRace as steers, type PlayedRounds } from '../../store/rounds.js';
import type { StoredPlan } from '../../store/schema.js';
import { faultPhrase } from './fault-phrase.js';
import type { Coverage } from './figures.js';

const UNIT_WORDS: Readonly<Record<RoundEnd['unitFrom'], string>> = {
  leader: 'An election takes',
  outage: 'When a node was lost, writes paused and were back after',
  healing: 'A new leader was seen only after the healing, so the rounds assumed that an election takes',
  option: 'The plan sets the length of an election to',
  guess: 'No election was measured, so the rounds assumed that one takes',
};

const NO_FAILOVER = 'No failover was expected, so the faults had fixed lengths.';

/** The faults that split the cluster into their targets and the rest. */
const SPLITS = /^partition\/(one-node|halves|leader|node|.*-minority|split:.*)$/;

/**
 * The nemeses that the verdict does not require, because one run has too few rounds for all. Those that --nemesis names
 * are required. All are if no fault after the first cut of the probe took effect: such a run has tested too little.
 */
export function optionalNemeses(plan: StoredPlan, history: AnalyzedHistory): readonly string[] {
  const { rounds, nemeses, namesNemeses, script } = plan;
  if (rounds === undefined || script?.faults !== undefined || namesNemeses === true) return [];
  // A schedule of nothing but races has tested nothing unless one was steered.
  if (plan.schedule !== undefined && rounds.every((round) => round.sequence === 'probe' || steers(round))) return [];
  const last = history.faults.findLast(({ effect }) => effect?.observed === true);
  if (last === undefined) return [];
  const starts = history.ops.filter((op) => isRunnerNote(op, 'round') && op.index < last.startIndex);
  return starts.length > 1 || starts.some((op) => roundStartNote(op)?.sequence !== 'probe') ? nemeses : [];
}

export function latestRound(ops: readonly Op[]): RoundEnd | undefined {
  return ops.flatMap((op) => roundEndNote(op) ?? []).at(-1);
}

/** Reads the rounds of a history. Undefined if none has ended. */
export function playedRounds(plan: StoredPlan, history: AnalyzedHistory, coverage: Coverage): PlayedRounds | undefined {
  const { ops } = history;
  const notes = (f: string): readonly Op[] => ops.filter((op) => isRunnerNote(op, f));
  const ends = plan.rounds === undefined ? [] : notes('round-end');
  const last = ends.at(-1);
  if (last === undefined) return undefined;
  const { faults } = history;
  const starts = notes('round');
  const heal = phaseStart(ops, 'heal');
  const writes = history.clientOperations.filter(({ invoke }) => changesData(invoke));
  const played = starts.map(({ index, time, value }, i) =>
    withLateElections({
      ...(value as RoundStart),
      ...((ends[i]?.value as RoundEnd | undefined) ?? { elections: [], cutShort: true }),
      time,
      faults: faults.filter(
        ({ startIndex }) => startIndex > index && startIndex < ((starts[i + 1] ?? heal)?.index ?? Infinity),
      ),
      events: ops.slice(index, (starts[i + 1] ?? heal)?.index),
    }),
  );
  const list = played.map((round) => ({
    sequence: round.sequence,
    fromMs: Math.round(round.time / NS_PER_MS),
    text: roundText(round, plan, writes),
  }));
  const waits = played.map(({ elections }) => elections).filter(({ length }) => length > 0);
  const [aimed, replaced] = [waits.length, waits.filter((each) => each.some(({ to }) => to !== null)).length];
  const startOf = (phase: Phase): number => (phaseStart(ops, phase) ?? last).time;
  const loadMs = Math.round((startOf('heal') - startOf('load')) / NS_PER_MS);
  const { unitMs, unitFrom } = last.value as RoundEnd;
  const { failovers, unreached } = coverage;
  const measured = unitFrom === 'leader';
  const races = racesOf(faults.filter(isRace));
  const shortened = notes(VIOLATED).length > 0;
  const summary = [
    `${UNIT_WORDS[unitFrom]} ${showSpan(unitMs)}.`,
    ...(measured ? [`The run had time for ${plural(Math.floor(loadMs / unitMs), 'election')}.`] : []),
    ...(failovers === undefined ? [] : [`${failoversText(failovers, list.length).replace(/^n/, 'N')}.`]),
    ...(races === undefined ? [] : [`${racesText(races)}.`]),
    ...(aimed === replaced
      ? []
      : [`${plural(aimed - replaced, 'round')} waited in vain for another node to take over.`]),
  ].join(' ');
  return {
    unitMs,
    loadMs,
    ...(shortened && { shortened }),
    aimed,
    replaced,
    ...defined({ failovers, races, racesNote: plan.racesNote }),
    measured,
    unreached,
    summary: plan.timing?.failover === false ? NO_FAILOVER : summary,
    list,
  };
}

function racesOf(faults: readonly RecordedFault[]): PlayedRounds['races'] {
  if (faults.length === 0) return undefined;
  const sum = (what: 'tried' | 'won'): number =>
    faults.reduce((all, { race }) => all + (race?.elections[what] ?? 0), 0);
  const steered = faults.filter(({ effect }) => effect?.observed === true).length;
  return { rounds: faults.length, steered, elections: sum('tried'), won: sum('won') };
}

/** A round with its faults, and the events until the next one began. */
interface Played extends RoundStart, Pick<RoundEnd, 'elections' | 'reactions' | 'cutShort'> {
  readonly time: number;
  readonly faults: readonly RecordedFault[];
  readonly events: readonly Op[];
}

/** Adds the successors that the monitor saw while a fault was still in force, but after the wait for them had ended. */
function withLateElections(round: Played): Played {
  const leaders = leadersIn(round);
  const elections = round.elections.map((election) => {
    const fault = round.faults.find(({ startIndex }) => startIndex === election.fault);
    if (election.to !== null || fault === undefined) return election;
    const { from, undoing, targets } = fault;
    const late = leaders.find(({ node, time }) => time > from && time <= undoing && !targets.includes(node));
    return late === undefined ? election : { ...election, to: late.node, ms: (late.time - from) / NS_PER_MS };
  });
  return { ...round, elections };
}

/** A sentence per fault: "Leader n3 cut off for 3.2 s; n5 led after 0.9 s; clients kept writing on both sides." */
function roundText(round: Played, { nodes }: StoredPlan, writes: readonly Operation[]): string {
  const { faults, elections, reactions = [], cutShort = false } = round;
  const leaders = leadersIn(round);
  const leaderAt = (ns: number) => leaders.findLast(({ time }) => time <= ns)?.node ?? round.leader ?? undefined;
  const sentences = faults.map((fault, i) => {
    if (isRace(fault)) return raceStory(fault.race);
    const { nemesis, kind, from, undoing, effect, startIndex } = fault;
    const election = elections.find((each) => each.fault === startIndex);
    const length = Number.isFinite(undoing) ? ` for ${showSpan((undoing - from) / NS_PER_MS)}` : ' until the end';
    const parts = [faultPhrase(fault, election?.from ?? leaderAt(from), nodes, length)];
    if (effect?.observed === false) parts.push('no effect was seen');
    if (election !== undefined)
      parts.push(
        election.to === null ? 'no other node took over' : `${election.to} led after ${showSpan(election.ms)}`,
      );
    const reaction = reactions.find((each) => each.fault === startIndex);
    if (reaction?.writes === 'resumed') parts.push(`writes paused, and resumed after ${showSpan(reaction.ms)}`);
    if (SPLITS.test(`${nemesis}/${kind}`)) parts.push(...sidesText(fault, writes));
    const sentence = `${parts.join('; ')}.`;
    const link = faults.slice(0, i).some((earlier) => earlier.undoing > from) ? 'Meanwhile,' : 'Then';
    return i === 0 ? sentence : `${link} ${sentence.charAt(0).toLowerCase()}${sentence.slice(1)}`;
  });
  const last = leaderAt(Infinity);
  if (last !== undefined && last !== (elections.at(-1)?.to ?? round.leader)) sentences.push(`Afterward, ${last} led.`);
  if (cutShort) sentences.push('The load ended during this round.');
  return sentences.join(' ') || 'No fault could be injected.';
}

/** The new leaders in order. A round that waits for one sees it earlier than the monitor does. */
function leadersIn({ events, elections, faults }: Played): readonly { time: number; node: string }[] {
  const monitored = events.flatMap((op) => {
    const note = leaderNote(op);
    return note === undefined ? [] : { time: op.time, node: note.node };
  });
  const awaited = elections.flatMap(({ fault, to, ms }) => {
    const from = faults.find(({ startIndex }) => startIndex === fault)?.from;
    // `ms` may have been rounded up.
    return to === null || from === undefined ? [] : { time: from + (ms - 1) * NS_PER_MS, node: to };
  });
  return [...monitored, ...awaited].sort((a, b) => a.time - b.time);
}

/** Counts the writes that began during a partition, and those of them that were acknowledged before it healed. */
function sidesText({ targets, from, undoing }: RecordedFault, writes: readonly Operation[]): readonly string[] {
  const during = writes.filter(({ invoke }) => invoke.time > from && invoke.time < undoing);
  const isInside = (write: Operation): boolean => targets.includes(answeredBy(write) ?? '');
  const [inside, outside] = [during.filter(isInside), during.filter((write) => !isInside(write))];
  const isAcknowledged = ({ completion }: Operation): boolean => completion?.type === 'ok' && completion.time < undoing;
  const share = (side: readonly Operation[]): string => `${side.filter(isAcknowledged).length} of ${side.length}`;
  const there = `at ${andList(targets.toSorted())}`;
  if (during.length === 0) return [];
  if (!during.some(isAcknowledged)) return [`none of ${plural(during.length, 'write')} was acknowledged`];
  // A driver that routes leaves open where its other writes went.
  if (during.some((write) => answeredBy(write) === undefined)) {
    const known = inside.filter(isAcknowledged).length;
    return [`${share(during)} writes were acknowledged${known === 0 ? '' : `, at least ${known} of them ${there}`}`];
  }
  const sides = [
    ...(inside.length === 0 ? [] : [`${share(inside)} ${there}`]),
    ...(outside.length === 0 ? [] : [`${share(outside)} elsewhere`]),
  ];
  return [`writes acknowledged: ${sides.join(', ')}`];
}
