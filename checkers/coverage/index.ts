import { z } from 'zod';
import {
  detourWords,
  faultsOf,
  groupBy,
  isRace,
  isRunnerNote,
  leaderNote,
  plural,
  showCount,
  type Anomaly,
  type CheckContext,
  type Checker,
  type CheckResult,
  type History,
  type Op,
  type Reach,
  type RecordedFault,
} from '../../src/internal.js';
import { shorten } from '../shared/brief.js';
import { layoutOf, type Layout } from '../shared/layout.js';
import { listOf } from '../shared/words.js';
import { earned, type Earned } from './earned.js';
import { leadershipOf } from './failovers.js';
import { events, name, tookEffect } from './fault-words.js';
import { neverAcknowledged } from './few-writes.js';
import { reachPhrases, shardsNotToldApart } from './reach-words.js';
import { reachOf } from './reach.js';
import { noFailover, reviewRounds, type RoundsReview } from './rounds.js';
import { unprovenFaults, type Unproven } from './separation.js';
import { idle, servedAmid, unserved } from './service.js';
import { missedLeader, unplayed, untestedNemeses, type UntestedNemeses } from './untested.js';

/** Faults of one kind. */
export interface KindCount {
  readonly started: number;
  /** How many took effect. `healed` counts the ended faults whose healing was confirmed. */
  readonly effective: number;
  readonly healed: number;
}

const detourNote = z.looseObject({
  from: z.string(),
  to: z.string(),
  address: z.string(),
  isUdp: z.boolean().optional(),
  remedy: z.string(),
});
const linksNote = z.looseObject({
  used: z.boolean(),
  detours: z.array(detourNote),
  unwatched: z.string().optional(),
});

/**
 * Checks that the run tested something: the requested faults must have taken effect, and the service must have handled
 * operations meanwhile. Otherwise the verdict is unknown rather than valid.
 */
export const coverage: Checker = {
  name: 'coverage',
  description: [
    'The faults really put the system to the test. The verdict is unknown if a requested nemesis never took effect',
    '(with five or more nemeses, up to one in five only causes a warning), or if the nodes bypassed the links on',
    'which faults were requested. It is also unknown if no operation was answered before healing, or in the',
    'combined time of all faults that spared a majority and lasted at least a second.',
    'With rounds, answers between faults count too, and a nemesis that they did not reach is only listed,',
    'unless it was requested by name. A partitioned system must have failed over during a cut, or have been cut for',
    'long enough. A fault that could not have exposed a bug does not count, and at least one must count.',
    'Before the last one ends, 20 writes must be acknowledged, or one for each second if it ends sooner.',
    'If the nodes could not be watched, network faults count only if cuts forced a failover or disturbed calls.',
    'With tiers or shards, the faults must reach the data unless they were aimed, and several shards must get data.',
  ].join(' '),
  judges: 'coverage',
  check: async (history, context) => check(history, context),
};

/** What the steps of the check know about a run. */
interface Review {
  readonly history: History;
  readonly context: CheckContext;
  readonly layout: Layout;
  /** Without the network faults, if those are `unproven`. */
  readonly faults: readonly RecordedFault[];
  readonly unproven: Unproven | undefined;
  /** Undefined if the faults were independent. */
  readonly rounds: RoundsReview | undefined;
  /** Undefined if the plan does not say what to expect of a failover. */
  readonly evidence: Earned | undefined;
  /** Undefined if the system has neither tiers nor groups. */
  readonly reach: Reach | undefined;
  readonly unknownShards: readonly Anomaly[];
  readonly untested: UntestedNemeses;
  readonly bypasses: readonly Anomaly[];
  /** The optional nemeses that this run did not test. */
  readonly unreached: readonly string[];
}

function check(history: History, context: CheckContext): CheckResult {
  const { faults, failed } = faultsOf(history, context.nemesisTraits);
  const review = reviewOf(history, faults, context);
  const gaps = gapsOf(review, faults);
  const warnings = warningsOf(review);
  const { evidence, rounds, reach, bypasses, unreached, unproven } = review;
  const reachEvidence = reachEvidenceOf(review);
  return {
    valid: gaps.length > 0 ? 'unknown' : true,
    summary: gaps.length > 0 ? gaps.map(({ message }) => message).join('; ') : validSummary(review, warnings),
    anomalies: [
      ...gaps,
      ...bypasses.slice(1),
      ...warnings,
      ...ineffective(faults),
      ...(evidence?.notes ?? []),
      ...unhealed(faults),
      ...failed.map(({ nemesis, index, message }) => nemesisFailed(nemesis, index, message)),
    ],
    details: {
      faults: faults.length,
      effective: faults.filter(tookEffect).length,
      healed: faults.filter(({ healed }) => healed?.observed === true).length,
      byKind: Object.fromEntries(countByKind(faults)),
      leaderChanges: leaderChanges(history),
      ...(rounds !== undefined && { failovers: rounds.withFailover ?? null, unreached }),
      ...evidence?.details,
      ...(unproven !== undefined && { uncounted: { ...evidence?.details.uncounted, ...unproven.uncounted } }),
      ...(reach !== undefined && { reach }),
      ...(reachEvidence.length > 0 && { reachEvidence }),
      failed,
    },
  };
}

function reviewOf(history: History, all: readonly RecordedFault[], planned: CheckContext): Review {
  const layout = layoutOf(history, planned);
  const links = history.notes.findLast((op) => isRunnerNote(op, 'links'));
  const unwatched = linksNote.safeParse(links?.value).data?.unwatched;
  const unproven = unwatched === undefined ? undefined : unprovenFaults(unwatched, history, all, layout, planned);
  const faults = unproven?.faults ?? all;
  const context = unproven?.context ?? planned;
  const leadership = leadershipOf(history, faults, layout);
  const evidence = earned(history, faults, layout, leadership, context);
  const untested = untestedNemeses(faults, history, context);
  return {
    history,
    context,
    layout,
    faults,
    unproven,
    rounds: reviewRounds(history, leadership),
    evidence,
    reach: reachOf(history, faults, layout, leadership),
    unknownShards: shardsNotToldApart(history, faults, layout),
    untested,
    bypasses: pastLinks(links),
    unreached: [...untested.excused, ...(evidence?.unreached ?? [])],
  };
}

/** The findings that make the verdict unknown. */
function gapsOf(review: Review, all: readonly RecordedFault[]): readonly Anomaly[] {
  const { history, context, layout, faults, rounds, evidence, untested, bypasses, unproven } = review;
  const evidenceGaps = evidence?.gaps ?? [];
  // Cuts that were too short say more than the nemeses that had no turn because of them.
  const shortCuts = evidenceGaps.filter(({ kind, ops }) => kind === 'failover-untested' && ops.length > 0);
  const nemesisGaps = shortCuts.length > 0 ? untested.gaps.filter(({ kind }) => kind !== 'no-effect') : untested.gaps;
  const servedBetweenRounds = rounds !== undefined && servedAmid(faults, history);
  const gaps = [
    ...bypasses.slice(0, 1),
    ...(unproven?.gaps ?? []),
    ...shortCuts,
    ...nemesisGaps,
    ...(servedBetweenRounds ? [] : idle(faults, history, layout)),
    ...unplayed(faults, context),
    ...unserved(history, context),
    ...neverAcknowledged(history),
    ...unended(all, history),
  ];
  return gaps.length > 0 ? gaps : evidenceGaps;
}

/** The findings that leave the verdict valid, but belong in its summary. */
function warningsOf(review: Review): readonly Anomaly[] {
  const { untested, unproven, evidence, unknownShards } = review;
  return [
    ...untested.warnings,
    ...(unproven?.warnings ?? []),
    ...(evidence?.warnings ?? []),
    ...leaderWarnings(review),
    ...unknownShards,
  ];
}

function leaderWarnings({
  context: { nodes, timing },
  faults,
  rounds,
  evidence,
  untested,
}: Review): readonly Anomaly[] {
  // Rounds aim at the leader even in a system that has none, so there a miss is no finding.
  if (rounds !== undefined) return evidence === undefined ? noFailover(rounds) : [];
  const isLeaderless = timing?.failover === false && !timing.namesLeader;
  if (nodes.length === 1 || isLeaderless) return [];
  const mayBeReported = untested.gaps.length > 0 || untested.warnings.length > 0;
  return mayBeReported ? [] : missedLeader(faults);
}

function reachEvidenceOf({ reach, evidence, unknownShards, context }: Review): readonly string[] {
  const phrases = reach === undefined ? [] : reachPhrases(reach, evidence?.hasFailedOver === true, context);
  return [...phrases, ...unknownShards.map(({ message }) => message)];
}

function validSummary({ history, context, faults, evidence, unreached }: Review, warnings: readonly Anomaly[]): string {
  if (context.nemeses.length === 0 && faults.length === 0) return 'no faults were requested';
  const effective = faults.filter(tookEffect);
  const phrases = [
    `${showCount(effective.length)} of ${plural(faults.length, 'fault')} took effect (${kindsIn(effective)})`,
  ];
  const changes = leaderChanges(history);
  if (evidence !== undefined) phrases.push(...evidence.phrases);
  else if (changes > 0) phrases.push(plural(changes, 'leader change'));
  phrases.push(...warnings.map(({ message }) => message));
  if (unreached.length > 0) phrases.push(`not tested in this run: ${unreached.join(', ')}`);
  return phrases.join('; ');
}

function nemesisFailed(nemesis: string, index: number, message: string): Anomaly {
  return { kind: 'nemesis-failed', message: `nemesis ${nemesis} failed at #${index}: ${message}`, ops: [index] };
}

/**
 * Connections between nodes that bypass the links although faults on links were requested. One is enough to make the
 * run unknown: a longer run does not help, the adapter must be corrected.
 */
function pastLinks(op: Op | undefined): readonly Anomaly[] {
  const note = linksNote.safeParse(op?.value).data;
  if (op === undefined || note === undefined) return [];
  const { used, detours } = note;
  const finding = { kind: 'past-links', ops: [op.index] };
  if (detours.length === 0) return used ? [] : [{ ...finding, ...UNUSED }];
  const brief = 'The nodes bypassed the links that faultline controls, so network faults were not tested.';
  return detours.map(({ remedy, ...detour }) => ({ ...finding, brief, message: `${detourWords(detour)}. ${remedy}` }));
}

const UNUSED = {
  message: 'the nodes sent nothing over the links between them, so no fault on links could affect them',
  brief: 'The nodes never used the links that faultline controls, so network faults were not tested.',
  advice: 'Each node must dial the others at node.peer(...), and UDP needs --links packets on the local cluster.',
};

function unended(faults: readonly RecordedFault[], history: History): readonly Anomaly[] {
  const { failed } = faultsOf(history);
  return faults
    .filter(({ endIndex }) => endIndex === undefined)
    .map(({ nemesis, kind, startIndex }) => {
      const failure = failed.find((call) => call.nemesis === nemesis && call.index > startIndex);
      const why = failure === undefined ? '' : `, because its stop failed: ${failure.message}`;
      return {
        kind: 'never-ended',
        brief: `A ${shorten(nemesis, 28)} fault was never ended, so recovery was not tested.`,
        message: `${nemesis} ${kind} (#${startIndex}) was never ended${why}`,
        ops: [startIndex],
      };
    });
}

function ineffective(faults: readonly RecordedFault[]): readonly Anomaly[] {
  return faults
    .filter(({ effect }) => effect?.observed === false)
    .map((fault) => ({
      kind: 'no-effect',
      message: isRace(fault)
        ? `${name(fault)} could not be steered: ${fault.race?.failure ?? fault.effect?.evidence ?? ''}`
        : `${name(fault)} had no observed effect: ${fault.effect?.evidence ?? ''}`,
      ops: events(fault),
    }));
}

function unhealed(faults: readonly RecordedFault[]): readonly Anomaly[] {
  return faults
    .filter(({ healed }) => healed?.observed === false)
    .map((fault) => ({
      kind: 'healing-not-seen',
      message: `${name(fault)} was stopped, but healing was not confirmed: ${fault.healed?.evidence ?? ''}`,
      ops: events(fault),
    }));
}

/** `2 × kill/one and 1 × kill/leader` */
function kindsIn(faults: readonly RecordedFault[]): string {
  return listOf(
    [...countByKind(faults)].map(([kind, { started }]) => `${showCount(started)} × ${kind}`),
    12,
  );
}

/** Counts the faults by `nemesis/kind`. */
function countByKind(faults: readonly RecordedFault[]): ReadonlyMap<string, KindCount> {
  const counts = new Map<string, KindCount>();
  for (const { nemesis, kind, effect, healed } of faults) {
    const of = `${nemesis}/${kind}`;
    const before = counts.get(of) ?? { started: 0, effective: 0, healed: 0 };
    counts.set(of, {
      started: before.started + 1,
      effective: before.effective + Number(effect?.observed === true),
      healed: before.healed + Number(healed?.observed === true),
    });
  }
  return counts;
}

/** Counts the leader changes that the monitor saw. The first leader of a group is not a change. */
function leaderChanges(history: History): number {
  const notes = history.notes.flatMap((op) => leaderNote(op) ?? []);
  const changes = [...groupBy(notes, ({ group }) => group).values()].flatMap((ofGroup) => {
    const terms = ofGroup.map(({ term, node }) => `${term} ${node}`);
    return terms.filter((term, i) => i > 0 && term !== terms[i - 1]);
  });
  return changes.length;
}
