import { z } from 'zod';
import {
  anyInForce,
  detourWords,
  isAnswered,
  NS_PER_S,
  type Anomaly,
  type CheckContext,
  type Checker,
  type CheckResult,
  type History,
  faultsOf,
  type RecordedFault,
} from '../../src/index.js';
import { isRace, isRunnerNote, leaderNote, namesNodes, phaseStart, plural } from '../../src/internal.js';
import { shorten } from '../shared/brief.js';
import { listOf } from '../shared/words.js';
import { events, name } from './fault-words.js';
import { earned } from './earned.js';
import { failovers, noFailover, roundsOf } from './rounds.js';

/** Faults of one kind. */
export interface KindCount {
  readonly started: number;
  /** How many took effect. `healed` counts the ended faults whose healing was confirmed. */
  readonly effective: number;
  readonly healed: number;
}

const obstacleNote = z.looseObject({ obstacle: z.string() });
const detourNote = z.looseObject({
  from: z.string(),
  to: z.string(),
  address: z.string(),
  remedy: z.string(),
});
const linksNote = z.looseObject({
  used: z.boolean(),
  detours: z.array(detourNote),
});

/**
 * Checks that the run tested something: the requested faults must have taken effect, and the service must have handled
 * operations meanwhile. Otherwise the verdict is unknown rather than valid.
 */
export const coverage: Checker = {
  name: 'coverage',
  description: [
    'Checks that the faults tested something. The verdict is unknown if a requested nemesis never took effect',
    '(with five or more nemeses, up to one in five only causes a warning), or if the nodes bypassed the links on',
    'which faults were requested. It is also unknown if no operation was answered before healing, or in the',
    'combined time of all faults that spared a majority and lasted at least a second.',
    'With rounds, answers between faults count too, and a nemesis that they did not reach is only listed,',
    'unless it was requested by name. A partitioned system must have failed over during a cut, or have been cut for',
    'long enough. A fault that could not have exposed a bug does not count, and at least one must count.',
  ].join(' '),
  judges: 'coverage',
  check: async (history, context) => check(history, context),
};

function check(history: History, context: CheckContext): CheckResult {
  const { faults, failed } = faultsOf(history, context.nemesisTraits);
  const evidence = earned(history, faults, context);
  const rounds = roundsOf(history);
  const { untested, excused } = byExcuse(unproven(faults, history, context), history, context);
  const unreached = [...excused, ...(evidence?.unreached ?? [])];
  const without = untested.map(({ finding }) => finding);
  // Rounds aim at the leader even in a system that has none, so a miss is no finding. A single node is never missed.
  const isLeaderless = context.timing?.failover === false && !context.timing.namesLeader;
  const missed = context.nodes.length === 1 || isLeaderless ? [] : astray(faults, without);
  const aimless = rounds.length === 0 ? missed : evidence === undefined ? noFailover(rounds) : [];
  const tolerated = isTolerated(untested, context);
  const past = pastLinks(history);
  const stalled = rounds.length > 0 && servedAmid(faults, history) ? [] : idle(faults, history, context);
  const others = [...stalled, ...unplayed(faults, context), ...unserved(history, context), ...unended(faults)];
  // Cuts that were too short say more than the nemeses that had no turn because of them.
  const early = evidence?.gaps.filter(({ kind, ops }) => kind === 'failover-untested' && ops.length > 0) ?? [];
  const missing = tolerated ? [] : without.filter(({ kind }) => early.length === 0 || kind !== 'no-effect');
  const found = [...past.slice(0, 1), ...early, ...missing, ...others];
  const gaps = found.length > 0 ? found : (evidence?.gaps ?? []);
  const warnings = [...(tolerated ? untested.map(asWarning) : []), ...(evidence?.warnings ?? [])];
  const notes = [...warnings, ...aimless, ...ineffective(faults), ...(evidence?.notes ?? []), ...unhealed(faults)];
  const failures = failed.map(({ nemesis, index, message }): Anomaly => ({
    kind: 'nemesis-failed',
    message: `nemesis ${nemesis} failed at #${index}: ${message}`,
    ops: [index],
  }));
  const effective = faults.filter(({ effect }) => effect?.observed === true);
  const leaders = leaderChanges(history);
  return {
    valid: gaps.length > 0 ? 'unknown' : true,
    summary:
      gaps.length > 0
        ? gaps.map(({ message }) => message).join('; ')
        : context.nemeses.length === 0 && faults.length === 0
          ? 'no faults were requested'
          : [
              `${effective.length} of ${plural(faults.length, 'fault')} took effect (${kindsIn(effective)})`,
              ...(evidence === undefined
                ? leaders === 0
                  ? []
                  : [plural(leaders, 'leader change')]
                : evidence.phrases),
              ...[...warnings, ...aimless].map(({ message }) => message),
              ...(unreached.length === 0 ? [] : [`not tested in this run: ${unreached.join(', ')}`]),
            ].join('; '),
    anomalies: [...gaps, ...past.slice(1), ...notes, ...failures],
    details: {
      faults: faults.length,
      effective: effective.length,
      healed: faults.filter(({ healed }) => healed?.observed === true).length,
      byKind: Object.fromEntries(countByKind(faults)),
      leaderChanges: leaders,
      ...(rounds.length === 0 ? {} : { failovers: failovers(rounds) ?? null, unreached }),
      ...evidence?.details,
      failed,
    },
  };
}

/**
 * One in this many nemeses may have no observed effect and cause only a warning. When many run together, some get no
 * opportunity (for example, there is no leader to hand over from), and the others still make the run a test. If fewer
 * are requested, each must take effect.
 */
const TOLERATE_ONE_IN = 5;

/** A requested nemesis that had no observed effect, and the finding that says so. */
interface Untested {
  readonly nemesis: string;
  readonly finding: Anomaly;
}

/** Data that no power failure reaches shows only during a run, so it must not use up the allowance of the others. */
function isTolerated(untested: readonly Untested[], { nemeses, nemesisTraits }: CheckContext): boolean {
  const counted = untested.filter(
    ({ nemesis, finding }) =>
      finding.kind !== 'fault-impossible' || nemesisTraits?.[nemesis]?.needs.includes('power-loss') !== true,
  );
  return (counted.length || Math.sign(untested.length)) * TOLERATE_ONE_IN <= nemeses.length;
}

/** A round gives a nemesis one short fault, which may well have no effect. This many without one are suspicious. */
const FAIR_TRIES = 3;

/** Sets apart the optional nemeses that did not get a fair chance. One that threw or cannot work has had it. */
function byExcuse(all: readonly Untested[], history: History, { optionalNemeses = [] }: CheckContext) {
  const { failed } = faultsOf(history);
  const isExcused = ({ nemesis, finding }: Untested): boolean =>
    optionalNemeses.includes(nemesis) &&
    // A correct system may never let itself be steered.
    (finding.kind === 'unsteered' || (finding.kind === 'no-effect' && finding.ops.length < FAIR_TRIES)) &&
    !failed.some((each) => each.nemesis === nemesis);
  return {
    untested: all.filter((each) => !isExcused(each)),
    excused: all.filter(isExcused).map(({ nemesis }) => nemesis),
  };
}

/** Rewords a tolerated finding so that it does not read like the reason for an unknown verdict. */
function asWarning({ nemesis, finding }: Untested): Anomaly {
  const start = `No ${shorten(nemesis, 28)} fault took effect, but other kinds did.`;
  if (finding.kind === 'no-effect') return { ...finding, brief: `${start} A longer run helps to test this kind too.` };
  if (finding.kind === 'fault-impossible')
    return { ...finding, brief: `${start} This kind cannot work in this setup.` };
  return finding;
}

/** Reports the requested nemeses that had no observed effect. */
function unproven(
  faults: readonly RecordedFault[],
  history: History,
  { nemeses, kinds = {} }: CheckContext,
): readonly Untested[] {
  return nemeses.flatMap((nemesis): readonly Untested[] => {
    const started = faults.filter((fault) => fault.nemesis === nemesis);
    const effective = started.filter(({ effect }) => effect?.observed === true);
    // If only faults at the leader were requested, a fault that hit another node does not count.
    const counted = kinds[nemesis] === undefined ? effective : effective.filter((fault) => fault.astray === undefined);
    if (counted.length > 0) return [];
    const ops = started.map(({ startIndex }) => startIndex);
    if (effective.length > 0) return [{ nemesis, finding: neverHit(effective, `nemesis ${nemesis}: `) }];
    const [unsteered] = started.flatMap(({ race }) => race?.failure ?? []);
    if (unsteered !== undefined) {
      const which = started.length === 1 ? 'the race' : `the first of ${started.length} races`;
      const message = `${which} failed: ${unsteered}`;
      const brief = 'No election could be steered, so races were not tested.';
      return [{ nemesis, finding: { kind: 'unsteered', message, brief, ops } }];
    }
    const why =
      started.length === 0
        ? 'never injected a fault'
        : `injected ${plural(started.length, 'fault')} with no observed effect`;
    const brief = `No ${shorten(nemesis, 28)} fault took effect, so that kind of fault was not tested.`;
    const obstacle = obstacleOf(nemesis, history);
    if (obstacle !== undefined)
      return [
        { nemesis, finding: { kind: 'fault-impossible', message: `nemesis ${nemesis}: ${obstacle}`, brief, ops } },
      ];
    return [{ nemesis, finding: { kind: 'no-effect', message: `nemesis ${nemesis} ${why}`, brief, ops } }];
  });
}

/** Reports each fault between named nodes that never took effect: no other fault can stand in for it. */
function unplayed(faults: readonly RecordedFault[], context: CheckContext): readonly Anomaly[] {
  return context.nemeses.flatMap((nemesis) =>
    (context.kinds?.[nemesis] ?? []).filter(namesNodes).flatMap((kind) => {
      const started = faults.filter((fault) => fault.nemesis === nemesis && fault.kind === kind);
      if (started.some(({ effect }) => effect?.observed === true)) return [];
      const why =
        started.length === 0 ? 'was never injected' : `had no observed effect: ${started[0]?.effect?.evidence ?? ''}`;
      const brief = `The fault ${shorten(kind, 40)} did not take effect, so it was not tested.`;
      return {
        kind: 'no-effect',
        message: `${nemesis}/${kind} ${why}`,
        brief,
        ops: started.map(({ startIndex }) => startIndex),
      };
    }),
  );
}

/** Why a nemesis cannot work here, if one of its stops says so. That includes the stop after a failed start. */
function obstacleOf(nemesis: string, history: History): string | undefined {
  const stops = history.ops.filter(({ process, f }) => f === 'stop' && process === `nemesis/${nemesis}`);
  return stops.flatMap(({ value }) => obstacleNote.safeParse(value).data?.obstacle ?? []).at(-1);
}

/**
 * Connections between nodes that bypass the links although faults on links were requested. One is enough to make the
 * run unknown: a longer run does not help, the adapter must be corrected.
 */
function pastLinks(history: History): readonly Anomaly[] {
  const op = history.ops.findLast((op) => isRunnerNote(op, 'links'));
  const note = linksNote.safeParse(op?.value).data;
  if (op === undefined || note === undefined) return [];
  const { used, detours } = note;
  const messages = detours.map(({ remedy, ...detour }) => `${detourWords(detour)}. ${remedy}`);
  if (messages.length === 0 && !used) messages.push(UNUSED);
  const brief = 'The nodes bypassed the links that faultline controls, so network faults were not tested.';
  return messages.map((message) => ({ kind: 'past-links', message, brief, ops: [op.index] }));
}

const UNUSED = [
  'the nodes sent nothing over the links between them, so no fault on links could affect them.',
  'Each node must dial the others at node.peer(...), and UDP needs --links packets on the local cluster; ' +
    'faultline doctor --system checks this',
].join(' ');

/** Warns if no fault aimed at the leader ever hit it. `reported` holds the findings that may already say so. */
function astray(faults: readonly RecordedFault[], reported: readonly Anomaly[]): readonly Anomaly[] {
  const missed = faults.filter((fault) => fault.astray !== undefined);
  if (missed.length === 0 || reported.length > 0 || faults.some(({ kind }) => kind.includes('leader'))) return [];
  return [neverHit(missed)];
}

function neverHit(faults: readonly RecordedFault[], whose = ''): Anomaly {
  const [first] = faults.flatMap((fault) => fault.astray ?? []);
  const what = first?.known === true ? 'hit' : 'found';
  const message = `${whose}the leader was never ${what}: ${first?.why ?? ''}`;
  const brief = `The leader was never ${what}, so faults at the leader were not tested.`;
  return { kind: `leader-not-${what}`, message, brief, ops: faults.map(({ startIndex }) => startIndex) };
}

/** How long a service may take to recover from a fault, in nanoseconds. Shorter faults only test what follows them. */
const RECOVERY_NS = NS_PER_S;

const UNSERVED = 'No operation succeeded under the faults, so the run tested too little.';

/**
 * Reports a run in which nothing succeeded during any long fault that spared a majority. Such a run never tested the
 * service under faults.
 */
function idle(faults: readonly RecordedFault[], history: History, { nodes }: CheckContext): readonly Anomaly[] {
  const bearable = faults.filter(
    ({ effect, targets, from, to }) =>
      effect?.observed === true && to - from >= RECOVERY_NS && targets.length > 0 && targets.length * 2 < nodes.length,
  );
  const during = (time: number): boolean => anyInForce(bearable, time);
  const tried = history.clientOperations().filter(({ invoke }) => during(invoke.time));
  if (
    tried.length === 0 ||
    tried.some((operation) => isAnswered(operation) && during(operation.completion?.time ?? Infinity))
  )
    return [];
  const message =
    `none of ${plural(tried.length, 'operation')} succeeded during the faults that spared a majority ` +
    `and lasted at least a second (${listOf([...new Set(bearable.map(name))], 3)})`;
  return [{ kind: 'idle-under-faults', message, brief: UNSERVED, ops: bearable.map(({ startIndex }) => startIndex) }];
}

/** Many rounds stop the service on purpose. What they test is the answers between the first fault and the last. */
function servedAmid(faults: readonly RecordedFault[], history: History): boolean {
  const [from, to] = [faults[0]?.from ?? Infinity, faults.at(-1)?.to ?? 0];
  return history
    .clientOperations()
    .some((call) => isAnswered(call) && call.invoke.time > from && (call.completion?.time ?? Infinity) < to);
}

/** Reports a run in which nothing succeeded before the final healing, so behavior under faults was not observed. */
function unserved(history: History, { nemeses }: CheckContext): readonly Anomaly[] {
  const heal = phaseStart(history.ops, 'heal')?.index;
  if (heal === undefined || nemeses.length === 0) return [];
  const load = history.clientOperations().filter(({ invoke }) => invoke.index < heal);
  if (load.length === 0 || load.some(isAnswered)) return [];
  return [
    {
      kind: 'never-served',
      brief: UNSERVED,
      message: `none of ${plural(load.length, 'operation')} succeeded before everything was healed`,
      ops: load.slice(0, 3).map(({ invoke }) => invoke.index),
    },
  ];
}

function unended(faults: readonly RecordedFault[]): readonly Anomaly[] {
  return faults
    .filter(({ endIndex }) => endIndex === undefined)
    .map(({ nemesis, kind, startIndex }) => ({
      kind: 'never-ended',
      brief: `A ${shorten(nemesis, 28)} fault was never ended, so recovery was not tested.`,
      message: `${nemesis} ${kind} (#${startIndex}) was never ended`,
      ops: [startIndex],
    }));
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
    [...countByKind(faults)].map(([kind, { started }]) => `${started} × ${kind}`),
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

/** Counts the leader changes that the monitor saw. The first leader is not a change. */
function leaderChanges(history: History): number {
  const terms = history.ops.flatMap((op) => leaderNote(op) ?? []).map(({ term, node }) => `${term} ${node}`);
  return terms.filter((term, i) => i > 0 && term !== terms[i - 1]).length;
}
