import { abandonsWrites } from '../../../src/history/abandoned.js';
import type { RecordedFault } from '../../../src/history/faults.js';
import {
  isRunnerNote,
  leaderNote,
  phaseStart,
  roundStartNote,
  VIOLATED,
  type Phase,
} from '../../../src/history/notes.js';
import type { Op } from '../../../src/history/op.js';
import { firstPosition } from '../../../src/history/operation-list.js';
import { isRace, raceStory } from '../../../src/history/race-scenes.js';
import type { RoundEnd, RoundStart } from '../../../src/history/rounds.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import type { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import { MISS_WORDS } from '../../analysis/miss-words.js';
import { failoversText, racesText, showSpan } from '../../analysis/round-words.js';
import { defined } from '../../shared/defined.js';
import { capitalized, plural } from '../../shared/text.js';
import { isRace as steers, TOUR, type PlayedRounds } from '../../store/rounds.js';
import { groupIn, groupWords, isAimedAtPart } from '../../analysis/cut-words.js';
import type { Plan } from '../../store/schema.js';
import { tiersOf } from '../../store/tiers.js';
import type { TargetTest } from '../target.js';
import { faultPhrase, groupLeadersAt, uncapitalized } from './fault-phrase.js';
import type { Coverage } from './figures.js';
import { burstSentences } from './rates.js';
import { sidesText, splitsCluster, writesMissedIn, writesText } from './round-writes.js';
import { missedIn, untestedIn } from './untested.js';

/** A round with its faults, and the notes until the next one began. */
interface Played extends RoundStart, Omit<RoundEnd, 'unitMs' | 'unitFrom'> {
  readonly time: number;
  readonly faults: readonly RecordedFault[];
  readonly events: readonly Op[];
}

type RoundFigures = Omit<PlayedRounds, 'summary' | 'list'>;

const UNIT_WORDS: Readonly<Record<RoundEnd['unitFrom'], string>> = {
  leader: 'An election takes',
  outage: 'When a node was lost, writes paused and were back after',
  healing: 'A new leader was seen only after the healing, so the rounds assumed that an election takes',
  option: 'The plan sets the length of an election to',
  guess: 'No election was measured, so the rounds assumed that one takes',
};

const NO_FAILOVER = 'No failover was expected, so the faults had fixed lengths.';

/**
 * The nemeses that the verdict does not require, because one run has too few rounds for all. Those that --nemesis names
 * are required. All are if no fault after the first cut of the probe affected a node: such a run has tested too little.
 */
export function optionalNemeses(plan: Plan, history: AnalyzedHistory): readonly string[] {
  const { rounds, nemeses, nemesisTraits, namesNemeses, script } = plan;
  if (namesNemeses === true) return [];
  // A single node gets abandoned writes unasked, and its client may be impossible to interrupt.
  if (plan.nodes === 1 && nemeses.length > 1) return nemeses.filter((name) => nemesisTraits[name]?.hitsClients);
  if (rounds === undefined || script?.round !== undefined) return [];
  // A schedule of nothing but races has tested nothing unless one was steered.
  if (plan.schedule !== undefined && rounds.every((round) => round.sequence === 'probe' || steers(round))) return [];
  const last = history.faults.findLast((fault) => fault.effect?.observed === true && !abandonsWrites(fault));
  if (last === undefined) return [];
  const starts = history.notes.filter((op) => isRunnerNote(op, 'round') && op.index < last.startIndex);
  const isAfterProbe = starts.length > 1 || starts.some((op) => roundStartNote(op)?.sequence !== 'probe');
  return isAfterProbe ? nemeses : [];
}

/** Reads the rounds of a history. Undefined if none has ended. */
export function playedRounds(
  plan: Plan,
  { hasFixedFaults }: Pick<TargetTest, 'hasFixedFaults'>,
  history: AnalyzedHistory,
  coverage: Coverage,
): PlayedRounds | undefined {
  if (plan.rounds === undefined) return undefined;
  const { notes, faults } = history;
  const ends = notes.filter((op) => isRunnerNote(op, 'round-end'));
  const last = ends.at(-1);
  if (last === undefined) return undefined;
  const played = roundsIn(history, ends).map(withLateElections);
  const list = played.map((round) => ({
    sequence: round.sequence,
    fromMs: Math.round(round.time / NS_PER_MS),
    text: roundText(round, plan, history),
  }));
  const aimed = played.filter(({ elections }) => elections.length > 0);
  const replaced = aimed.filter(({ elections }) => elections.some(({ to }) => to !== null));
  const startOf = (phase: Phase): number => (phaseStart(notes, phase) ?? last).time;
  const { unitMs, unitFrom } = last.value as RoundEnd;
  const shortened = notes.some((op) => isRunnerNote(op, VIOLATED));
  // A user who names the sequences knows that the others are left out.
  const isGeneral = plan.sequences !== undefined || hasFixedFaults;
  const untested = isGeneral
    ? untestedIn(played, plan, coverage, (fault) => writesMissedIn(fault, history))
    : missedIn(played, plan);
  const figures: RoundFigures = {
    unitMs,
    loadMs: Math.round((startOf('heal') - startOf('load')) / NS_PER_MS),
    ...(shortened && { shortened }),
    aimed: aimed.length,
    replaced: replaced.length,
    ...defined({ failovers: coverage.failovers, races: racesOf(faults.filter(isRace)), racesNote: plan.racesNote }),
    measured: unitFrom === 'leader',
    unreached: coverage.unreached,
    ...defined({ untested }),
  };
  const summary = plan.timing?.failover === false ? NO_FAILOVER : summaryOf(figures, unitFrom, list.length);
  return { ...figures, summary, list };
}

/** Each round lasts until the next one begins, and the last until the healing. `ends` are the notes of their ends. */
function roundsIn(history: AnalyzedHistory, ends: readonly Op[]): readonly Played[] {
  const { notes, faults } = history;
  const faultsBefore = (index: number): number =>
    firstPosition(faults.length, (position) => (faults[position] as RecordedFault).startIndex >= index);
  const starts = notes.filter((op) => isRunnerNote(op, 'round'));
  const heal = phaseStart(notes, 'heal');
  return starts.map(({ index, time, value }, i) => {
    const nextIndex = (starts[i + 1] ?? heal)?.index ?? Infinity;
    const end = (ends[i]?.value as RoundEnd | undefined) ?? { elections: [], cutShort: true };
    return {
      ...(value as RoundStart),
      ...end,
      time,
      faults: faults.slice(faultsBefore(index), faultsBefore(nextIndex)),
      events: history.notesBetween(index, nextIndex),
    };
  });
}

function summaryOf(figures: RoundFigures, unitFrom: RoundEnd['unitFrom'], roundCount: number): string {
  const { unitMs, failovers, races, aimed, replaced } = figures;
  const sentences = [`${UNIT_WORDS[unitFrom]} ${showSpan(unitMs)}.`];
  if (failovers !== undefined) sentences.push(`${capitalized(failoversText(failovers, roundCount))}.`);
  if (races !== undefined) sentences.push(racesText(races));
  if (races !== undefined && races.elections > 0)
    sentences.push(`The intended candidate won ${races.won} of ${plural(races.elections, 'steered election')}.`);
  if (aimed > replaced)
    sentences.push(`${plural(aimed - replaced, 'round')} waited in vain for another node to take over.`);
  return sentences.join(' ');
}

function racesOf(faults: readonly RecordedFault[]): PlayedRounds['races'] {
  if (faults.length === 0) return undefined;
  const sum = (outcome: 'tried' | 'won'): number =>
    faults.reduce((all, { race }) => all + (race?.elections[outcome] ?? 0), 0);
  const steered = faults.filter(({ effect }) => effect?.observed === true).length;
  return { rounds: faults.length, steered, elections: sum('tried'), won: sum('won') };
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
function roundText(round: Played, plan: Plan, history: AnalyzedHistory): string {
  const tiers = tiersOf(plan);
  const group = groupIn(round);
  const { faults, elections, missed = [], cutShort = false } = round;
  const leaders = leadersIn(round);
  const leaderAt = (ns: number) => leaders.findLast(({ time }) => time <= ns)?.node ?? round.leader ?? undefined;
  const sentences = faults.map((fault, i) => {
    if (isRace(fault)) return (group === undefined ? '' : `In ${groupWords(group)}: `) + raceStory(fault.race);
    const election = elections.find((one) => one.fault === fault.startIndex);
    const groupLeaders = groupLeadersAt(fault, history);
    const ofFault = groupIn(fault.details);
    const known = ofFault === group ? leaderAt(fault.from) : groupLeaders.find((one) => one.group === ofFault)?.node;
    const setting = { nodes: plan.nodes, tiers, leader: election?.from ?? known, groupLeaders };
    const phrase = faultPhrase(fault, setting, lengthWords(fault));
    const sentence = `${[phrase, ...consequencesOf(fault, round, history)].join('; ')}.`;
    if (i === 0) return sentence;
    const overlaps = faults.slice(0, i).some((earlier) => earlier.undoing > fault.from);
    return `${overlaps ? 'Meanwhile,' : 'Then'} ${uncapitalized(sentence, tiers)}`;
  });
  const finalLeader = leaderAt(Infinity);
  const lastMentioned = elections.at(-1)?.to ?? round.leader;
  const led = group === undefined ? 'led' : `led ${groupWords(group)}`;
  if (finalLeader !== undefined && finalLeader !== lastMentioned) sentences.push(`Afterward, ${finalLeader} ${led}.`);
  if (faults.length > 0) sentences.push(...burstSentences(round.events));
  const [miss] = missed;
  // The sentence about each fault says if it had no effect.
  if (miss !== undefined && miss !== 'effect')
    sentences.push(`The round does not count, because ${MISS_WORDS[miss].why}.`);
  if (cutShort) sentences.push('The load ended during this round.');
  return sentences.join(' ') || 'No fault could be injected.';
}

function lengthWords({ from, undoing }: RecordedFault): string {
  return Number.isFinite(undoing) ? ` for ${showSpan((undoing - from) / NS_PER_MS)}` : ' until the end';
}

/** What a fault did to the leader and to the writes, as clauses. */
function consequencesOf(fault: RecordedFault, round: Played, history: AnalyzedHistory): readonly string[] {
  const { nemesis, effect, startIndex } = fault;
  const election = round.elections.find((one) => one.fault === startIndex);
  const reaction = round.reactions?.find((one) => one.fault === startIndex);
  const clauses: string[] = [];
  if (effect?.observed === false) clauses.push('no effect was seen');
  if (election?.to === null) clauses.push('no other node took over');
  else if (election !== undefined) clauses.push(`${election.to} led after ${showSpan(election.ms)}`);
  if (reaction?.writes === 'resumed') clauses.push(`writes paused, and resumed after ${showSpan(reaction.ms)}`);
  // The node that a client talks to says little about the tier or group that serves its writes.
  const isOfPart = round.sequence === TOUR || (nemesis === 'partition' && isAimedAtPart(fault));
  if (isOfPart) clauses.push(...writesText(fault, history));
  else if (splitsCluster(fault)) clauses.push(...sidesText(fault, history));
  return clauses;
}

/** The new leaders of a round's group, in order. A round that waits for one sees it earlier than the monitor does. */
function leadersIn(round: Played): readonly { time: number; node: string }[] {
  const { events, elections, faults } = round;
  const group = groupIn(round);
  const monitored = events.flatMap((op) => {
    const note = leaderNote(op);
    return note === undefined || note.group !== group ? [] : { time: op.time, node: note.node };
  });
  const awaited = elections.flatMap(({ fault, to, ms }) => {
    const from = faults.find(({ startIndex }) => startIndex === fault)?.from;
    // `ms` may have been rounded up.
    return to === null || from === undefined ? [] : { time: from + (ms - 1) * NS_PER_MS, node: to };
  });
  return [...monitored, ...awaited].sort((a, b) => a.time - b.time);
}
