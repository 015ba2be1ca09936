/** Finds the requested nemeses and kinds of fault that never took effect, or never hit the leader. */
import { z } from 'zod';
import {
  faultsOf,
  namesNodes,
  plural,
  reportsTimeout,
  scopedWord,
  scopeIn,
  type Anomaly,
  type CheckContext,
  type History,
  type RecordedFault,
  type ScopedFault,
} from '../../src/internal.js';
import { shorten } from '../shared/brief.js';
import { listOf } from '../shared/words.js';
import { tookEffect } from './fault-words.js';

/**
 * One in this many nemeses may have no observed effect and cause only a warning. When many run together, some get no
 * opportunity (for example, there is no leader to hand over from), and the others still make the run a test. If fewer
 * are requested, each must take effect.
 */
export const TOLERATE_ONE_IN = 5;
/** A round gives a nemesis one short fault, which may well have no effect. This many without one are suspicious. */
const FAIR_TRIES = 3;
const MAX_EVIDENCE = 80;

const RUN_LONGER = 'A longer run helps to test this kind too.';
const NOT_DURABLE = 'the data of its target would not survive a restart';

const obstacleNote = z.looseObject({ obstacle: z.string() });
const unnoticedNote = z.looseObject({ isUnnoticed: z.literal(true) });

/** A requested nemesis that had no observed effect, and the finding that says so. */
interface Untested {
  readonly nemesis: string;
  readonly finding: Anomaly;
}

/** The requested nemeses that had no observed effect, by what follows from that. */
export interface UntestedNemeses {
  /** Findings that make the verdict unknown. */
  readonly gaps: readonly Anomaly[];
  /** Takes the place of `gaps` if there are only a few among many nemeses, and for those that went unnoticed. */
  readonly warnings: readonly Anomaly[];
  /** The names of the optional nemeses that did not get a fair chance, and of those that were pointless. */
  readonly excused: readonly string[];
}

export function untestedNemeses(
  faults: readonly RecordedFault[],
  history: History,
  context: CheckContext,
): UntestedNemeses {
  const { failed } = faultsOf(history);
  const threw = new Set(failed.map(({ nemesis }) => nemesis));
  const untested: Untested[] = [];
  const excused: string[] = [];
  const unnoticed: Anomaly[] = [];
  for (const nemesis of context.nemeses) {
    const finding = findingAbout(nemesis, faults, history, context);
    if (finding === undefined) continue;
    const isOptional = context.optionalNemeses?.includes(nemesis) === true;
    const lackedChance = isOptional && !threw.has(nemesis) && !hadFairChance(nemesis, finding, context);
    const isDispensable = wasPointless(nemesis, faults) && faults.some(tookEffect);
    if (context.namesNemeses !== true && wentUnnoticed(nemesis, faults, history))
      unnoticed.push({ ...asWarning({ nemesis, finding }), kind: 'fault-unnoticed' });
    else if (lackedChance || isDispensable) excused.push(nemesis);
    else untested.push({ nemesis, finding });
  }
  if (isTolerated(untested, context))
    return { gaps: [], warnings: [...untested.map(asWarning), ...unnoticed], excused };
  return { gaps: untested.map(({ finding }) => finding), warnings: unnoticed, excused };
}

/** Whether the program made no use of what the faults of this nemesis change, while other faults did affect it. */
function wentUnnoticed(nemesis: string, faults: readonly RecordedFault[], history: History): boolean {
  const isUnnoticed = stopsOf(nemesis, history).some((value) => unnoticedNote.safeParse(value).success);
  return isUnnoticed && faults.some((fault) => fault.nemesis !== nemesis && tookEffect(fault));
}

/** Whether its faults only met nodes whose data would not have survived them. The run's warnings say so. */
function wasPointless(nemesis: string, faults: readonly RecordedFault[]): boolean {
  const started = faults.filter((fault) => fault.nemesis === nemesis);
  return started.length > 0 && started.every(({ details }) => details['isPointless'] === true);
}

/** Says why a nemesis was not tested. Undefined if it was. */
function findingAbout(
  nemesis: string,
  faults: readonly RecordedFault[],
  history: History,
  { kinds = {} }: CheckContext,
): Anomaly | undefined {
  const started = faults.filter((fault) => fault.nemesis === nemesis);
  const effective = started.filter(tookEffect);
  if (effective.length === 0) return withoutEffect(nemesis, started, history);
  // If only faults at the leader were requested, a fault that hit another node does not count.
  const alwaysMissed = kinds[nemesis] !== undefined && effective.every(({ astray }) => astray !== undefined);
  return alwaysMissed ? neverHit(effective, `nemesis ${nemesis}: `) : undefined;
}

function withoutEffect(nemesis: string, started: readonly RecordedFault[], history: History): Anomaly {
  const ops = started.map(({ startIndex }) => startIndex);
  const [failure] = started.flatMap(({ race }) => race?.failure ?? []);
  if (failure !== undefined) {
    const which = started.length === 1 ? 'the race' : `the first of ${started.length} races`;
    const brief = 'No election could be steered, so races were not tested.';
    return { kind: 'unsteered', message: `${which} failed: ${failure}`, brief, ops };
  }
  const brief = `No ${shorten(nemesis, 28)} fault took effect, so that kind of fault was not tested.`;
  const obstacle = wasPointless(nemesis, started) ? NOT_DURABLE : obstacleOf(nemesis, history);
  if (obstacle !== undefined)
    return { kind: 'fault-impossible', message: `nemesis ${nemesis}: ${obstacle}`, brief, ops };
  const why =
    started.length === 0
      ? 'never injected a fault'
      : `injected ${plural(started.length, 'fault')} with no observed effect`;
  return { kind: 'no-effect', message: `nemesis ${nemesis} ${why}`, brief, ops, ...whatWasSeen(started) };
}

/** After several tries, more time is unlikely to help. The evidence may show why, as in a program that never syncs. */
function whatWasSeen(started: readonly RecordedFault[]): Pick<Anomaly, 'advice'> {
  const evidence = started.at(-1)?.effect?.evidence;
  if (started.length < FAIR_TRIES || !evidence) return {};
  return { advice: `The last of ${started.length} tries reported "${shorten(evidence, MAX_EVIDENCE)}".` };
}

/** Why a nemesis cannot work here, if one of its stops says so. That includes the stop after a failed start. */
function obstacleOf(nemesis: string, history: History): string | undefined {
  return stopsOf(nemesis, history)
    .flatMap((value) => obstacleNote.safeParse(value).data?.obstacle ?? [])
    .at(-1);
}

function stopsOf(nemesis: string, history: History): readonly unknown[] {
  const stops = history.notes.filter(({ process, f }) => f === 'stop' && process === `nemesis/${nemesis}`);
  return stops.map(({ value }) => value);
}

/** A nemesis that cannot work here, or that missed the leader, has had its chance. */
function hadFairChance(nemesis: string, { kind, ops }: Anomaly, { nemesisTraits }: CheckContext): boolean {
  // A correct system may never let itself be steered, and a client that blocks cannot give up.
  if (kind === 'unsteered' || nemesisTraits?.[nemesis]?.hitsClients === true) return false;
  return kind !== 'no-effect' || ops.length >= FAIR_TRIES;
}

function isTolerated(untested: readonly Untested[], { nemeses, nemesisTraits }: CheckContext): boolean {
  if (untested.length === 0) return true;
  // Data that no power failure reaches shows only during a run, so it must not use up the allowance of the others.
  const isBeyondPowerFailures = ({ nemesis, finding }: Untested): boolean =>
    finding.kind === 'fault-impossible' && nemesisTraits?.[nemesis]?.needs.includes('power-loss') === true;
  const counted = untested.filter((entry) => !isBeyondPowerFailures(entry));
  return Math.max(1, counted.length) * TOLERATE_ONE_IN <= nemeses.length;
}

/** Rewords a tolerated finding so that it does not read like the reason for an unknown verdict. */
function asWarning({ nemesis, finding }: Untested): Anomaly {
  const start = `No ${shorten(nemesis, 28)} fault took effect, but other kinds did.`;
  if (finding.kind === 'no-effect') return { ...finding, brief: `${start} ${finding.advice ?? RUN_LONGER}` };
  if (finding.kind !== 'fault-impossible') return finding;
  if (reportsTimeout(finding.message)) return { ...finding, brief: `${start} This kind timed out.` };
  const obstacle = finding.message.slice(`nemesis ${nemesis}: `.length);
  return { ...finding, brief: `No ${shorten(nemesis, 28)} fault took effect: ${obstacle}.` };
}

/** Reports each fault with named targets that never took effect: no other fault can stand in for it. */
export function unplayed(
  faults: readonly RecordedFault[],
  { nemeses, kinds, scoped }: CheckContext,
): readonly Anomaly[] {
  return nemeses.flatMap((nemesis) => {
    const ofNemesis = faults.filter((fault) => fault.nemesis === nemesis);
    const cuts = (kinds?.[nemesis] ?? []).filter(namesNodes).map((kind) => {
      const started = ofNemesis.filter((fault) => fault.kind === kind);
      return started.some(tookEffect) ? [] : notPlayed(`${nemesis}/${kind}`, kind, started);
    });
    return [...cuts, ...(scoped?.[nemesis] ?? []).map((asked) => unplayedInScope(nemesis, asked, ofNemesis))].flat();
  });
}

function unplayedInScope(nemesis: string, asked: ScopedFault, faults: readonly RecordedFault[]): Anomaly | [] {
  const isInScope = (node: string): boolean => asked.scope.nodes.includes(node);
  // A fault at the leader may have been narrowed to a group.
  const started = faults.filter(
    ({ details }) => asked.kinds.includes(String(details['kind'])) && scopeIn(details)?.nodes.every(isInScope) === true,
  );
  const whyMissed = ({ astray, targets }: RecordedFault): string | undefined => {
    if (astray !== undefined && asked.kinds.length === 1) return astray.why;
    return targets.length === 0 || targets.some(isInScope) ? undefined : `it hit ${listOf(targets)} instead`;
  };
  const effective = started.filter(tookEffect);
  if (effective.some((fault) => whyMissed(fault) === undefined)) return [];
  const word = scopedWord(nemesis, asked);
  const finding = notPlayed(word, word, started);
  const [missed] = effective.map(whyMissed);
  return missed === undefined ? finding : { ...finding, message: `${word} missed its target: ${missed}` };
}

function notPlayed(word: string, shortWord: string, started: readonly RecordedFault[]): Anomaly {
  const why =
    started.length === 0 ? 'was never injected' : `had no observed effect: ${started[0]?.effect?.evidence ?? ''}`;
  return {
    kind: 'no-effect',
    message: `${word} ${why}`,
    brief: `The fault ${shorten(shortWord, 40)} did not take effect, so it was not tested.`,
    ops: started.map(({ startIndex }) => startIndex),
  };
}

/** Warns if no fault aimed at the leader ever hit it. */
export function missedLeader(faults: readonly RecordedFault[]): readonly Anomaly[] {
  const missed = faults.filter(({ astray }) => astray !== undefined);
  const hitLeader = faults.some(({ kind }) => kind.includes('leader'));
  return missed.length === 0 || hitLeader ? [] : [neverHit(missed)];
}

function neverHit(faults: readonly RecordedFault[], whose = ''): Anomaly {
  const [first] = faults.flatMap((fault) => fault.astray ?? []);
  const verb = first?.known === true ? 'hit' : 'found';
  const message = `${whose}the leader was never ${verb}: ${first?.why ?? ''}`;
  const brief = `The leader was never ${verb}, so faults at the leader were not tested.`;
  return { kind: `leader-not-${verb}`, message, brief, ops: faults.map(({ startIndex }) => startIndex) };
}
