/** Tells how a power failure put a node out of service. */
import { posix } from 'node:path';
import { pointIn } from '../../../src/history/crash-points.js';
import { isJournal } from '../../../src/history/data-files.js';
import type { Key } from '../../../src/history/op.js';
import { OUTCOME } from '../../../src/history/table/index.js';
import { stepWords, type CutFile, type NodeCut } from '../../analysis/power-cuts.js';
import { decisiveFindings } from '../../analysis/results.js';
import { capitalized, clip, showTime } from '../../shared/text.js';
import type { Plan } from '../../store/schema.js';
import type { Diagnosis, Evidence } from './evidence.js';
import { moment } from './fault-phrase.js';
import { CURES, kindToCure, knownRisk, mayHaveReordered, withOrderAdvice, ZERO_TAIL_KIND } from './power-advice.js';
import { damageOf, damageText, fileWords, mainDamage, pathsOf, zerosWords, type Damage } from './power-damage.js';
import { crashOf } from './stuck-cause.js';

const CUT_OFF_ZEROS = 'Let recovery treat zeros at the end of a file as an incomplete write, and cut them off.';
const COPE = 'Sync a file before relying on it, and let recovery cope with an update that is incomplete.';
/** The other cures are for those who can change the program. */
const REPORT_IT =
  'faultline knows no setting of this database that allows this. Report it to its developers, with faultline bundle.';
/** The parts of paths. A bare word such as "log" need not mean a file. */
const FILE_NAMES = /\/[\w#.-]*\w/g;
/** The story is about one node, which its first word names. */
const WORDING = { namesNodes: false, decimals: 1 };

/** Explains by a power failure why a node never served again. Undefined if none fits. */
export function outageStory(plan: Plan, evidence: Evidence, usual: Diagnosis): Diagnosis | undefined {
  const { history, results } = evidence;
  // A damaged file may fail only one key.
  const key = decisiveFindings(results)[0]?.key;
  const lastServed = lastServedByNode(history, key);
  const endedKey = (one: NodeCut): boolean =>
    endedService(one, lastServed, plan, evidence) && (key === undefined || wasAskedAfter(one, key, history));
  const cut = history.powerCuts.find((one) => (preventedStart(one, evidence) || endedKey(one)) && didHarm(one));
  if (cut === undefined) return undefined;
  const served = key === undefined ? 'never served' : `never served ${clip(String(key), 30)}`;
  const outcome = preventedStart(cut, evidence) ? 'did not start' : served;
  const { cause, advice } = storyOf(plan, evidence, cut, outageSentence(cut, outcome));
  const crash = crashOf(results.nodes, cut.node);
  return { cause: `${cause} ${crash === undefined ? usual.cause : `It crashed ${crash}.`}`, advice };
}

/** Explains a failure that a node logged at some time, if a power failure before it kept that node from starting. */
export function failedStartStory(
  plan: Plan,
  evidence: Evidence,
  { node, time, isAtPoint }: Readonly<Record<string, unknown>> = {},
): Diagnosis | undefined {
  const cut = evidence.history.powerCuts.find((one) => one.node === node && preventedStart(one, evidence));
  if (cut === undefined || !didHarm(cut)) return undefined;
  const wasLoggedEarlier = typeof time === 'number' && time < cut.time;
  if (wasLoggedEarlier) return undefined;
  // After a crash at a point, the cause already says that the start failed.
  return storyOf(plan, evidence, cut, isAtPoint === true ? cutSentence(cut) : outageSentence(cut, 'did not start'));
}

function outageSentence(cut: NodeCut, outcome: string): string {
  return `${cut.node} ${outcome} again after it lost power at ${showTime(cut.time, 1)}${momentWords(cut)}.`;
}

function cutSentence(cut: NodeCut): string {
  const { from, details } = cut.fault;
  if (pointIn(details) !== undefined) return `The crash at ${moment(from)} was a power failure.`;
  return `${cut.node} had lost power at ${moment(cut.time)}${momentWords(cut)}.`;
}

function didHarm(cut: NodeCut): boolean {
  const hasZeros = zerosWords(cut, WORDING) !== undefined;
  return hasZeros || cut.after !== undefined || mayHaveReordered(cut) || damageOf(cut).some(({ isMinor }) => !isMinor);
}

function storyOf(plan: Plan, { results, traits }: Evidence, cut: NodeCut, opening: string): Diagnosis {
  const zeros = zerosWords(cut, WORDING);
  const exits = results.nodes.find(({ name }) => name === cut.node)?.unexpectedExits ?? [];
  const said = [...exits, decisiveFindings(results)[0]?.quote].join('\n');
  const damage = suspectDamage(cut, said).filter((one) => one.kind !== 'unsynced' || (one.file.zeros ?? 0) === 0);
  const sentences = [
    opening,
    damageText(damage, WORDING),
    zeros && `The cut left ${zeros}, in place of unsynced data.`,
  ];
  return { cause: sentences.filter(Boolean).join(' '), advice: adviceFor(plan, traits, cut, damage) };
}

/** The files that the node has named in its failure, if any. Otherwise a torn one says more than unsynced writes do. */
function suspectDamage(cut: NodeCut, said: string): readonly Damage[] {
  const all = damageOf(cut).map((one): Damage => (isTorn(one) ? { ...one, kind: 'torn' } : one));
  const words = new Set(said.match(FILE_NAMES));
  const named = all.filter((one) => pathsOf(one).some((path) => words.has(`/${posix.basename(path)}`)));
  const torn = all.filter(({ kind }) => kind === 'torn');
  return [named, torn].find(({ length }) => length > 0) ?? mainDamage(all);
}

function isTorn(damage: Damage): damage is Damage & { readonly file: CutFile } {
  return damage.kind === 'unsynced' && damage.file.isTorn === true;
}

function momentWords({ after, heldSync }: NodeCut): string {
  if (heldSync !== undefined) return `, during a sync of ${fileWords(heldSync)}`;
  return after === undefined ? '' : `, right after ${stepWords(after)}`;
}

function adviceFor(plan: Plan, traits: Evidence['traits'], cut: NodeCut, damage: readonly Damage[]): string {
  const { files, after } = cut;
  const kind = kindToCure(damage, true);
  const zeroed = files.filter(({ zeros = 0 }) => zeros > 0);
  if (kind === 'unsynced' && zeroed.length > 0) {
    const isInJournal = zeroed.some(({ path }) => isJournal(path));
    return (isInJournal ? plan.advice?.[ZERO_TAIL_KIND] : undefined) ?? CUT_OFF_ZEROS;
  }
  const known = knownRisk(plan);
  if (known !== undefined) return known;
  if (traits.hasReadSettings) return REPORT_IT;
  if (after?.step === 'overwrite') return capitalized(CURES.emptied);
  return withOrderAdvice(kind === 'unsynced' ? COPE : capitalized(CURES[kind]), [cut]);
}

/** Whether this was a node's last cut, after which it crashed without having served a client. */
function preventedStart(cut: NodeCut, { history, results }: Evidence): boolean {
  const { node, fault } = cut;
  const isLast = history.powerCuts.findLast((one) => one.node === node) === cut;
  if (!isLast || crashOf(results.nodes, node) === undefined || wasDamagedAfter(fault.from, node, history)) return false;
  const lastServed = lastServedByNode(history, undefined);
  // A node may pass for healed while it is still loading its data, so what the clients saw counts first.
  const served = lastServed.get(node);
  if (served !== undefined) return served < fault.from;
  return fault.healed?.observed === false || (lastServed.get(undefined) ?? Infinity) < fault.from;
}

/** When the last successful operation at each node began. Those at an unknown node are listed under undefined. */
function lastServedByNode(history: Evidence['history'], key: Key | undefined): ReadonlyMap<string | undefined, number> {
  const times = new Map<string | undefined, number>();
  const { recorded } = history;
  const { outcome, answeredBy } = recorded.table;
  const { rows } = key === undefined ? history.clients : history.onKey(key);
  for (const row of rows) if (outcome[row] === OUTCOME.ok) times.set(answeredBy(row), recorded.invokedAt(row));
  return times;
}

/** Whether a node served before a cut and never after it, and nothing else explains that. */
function endedService(
  { node, fault }: NodeCut,
  lastServed: ReadonlyMap<string | undefined, number>,
  plan: Plan,
  evidence: Evidence,
): boolean {
  const served = lastServed.get(node) ?? lastServed.get(undefined) ?? Infinity;
  if (served >= fault.from) return false;
  // Among several nodes, one that is up may only be waiting for the others.
  const isDown = crashOf(evidence.results.nodes, node) !== undefined || fault.healed?.observed === false;
  if (plan.nodes !== 1 && !isDown) return false;
  return !wasDamagedAfter(served, node, evidence.history);
}

/** Whether a call on a key may have reached a node after its cut. An old key may not have been asked for there. */
function wasAskedAfter({ node, fault }: NodeCut, key: Key, history: Evidence['history']): boolean {
  const { recorded } = history;
  const mayHaveReached = (row: number): boolean => (recorded.table.answeredBy(row) ?? node) === node;
  const last = history.onKey(key).rows.findLast(mayHaveReached);
  return last !== undefined && recorded.invokedAt(last) > fault.from;
}

/** Whether a disk fault has touched a node's files since some time. */
function wasDamagedAfter(time: number, node: string, { faults }: Evidence['history']): boolean {
  const damage = faults.filter(({ harm }) => harm.losesData === true && harm.state === 'disturbed');
  return damage.some(({ targets, to }) => targets.includes(node) && to > time);
}
