/** Tells how a power failure led to a violation, and what cures it. */
import { callText } from '../../../src/history/call-text.js';
import { holdsData, isJournal } from '../../../src/history/data-files.js';
import { answeredBy, type Key, type Operation } from '../../../src/history/op.js';
import type { FileStep } from '../../../src/history/power.js';
import { decisiveFindings } from '../../analysis/results.js';
import { showPath, stepWords, type NodeCut } from '../../analysis/power-cuts.js';
import { andList, clip, showTime } from '../../shared/text.js';
import type { StoredAnomaly, StoredPlan } from '../../store/schema.js';
import { PowerLosses, type Suspicion } from './power-loss.js';
import type { Diagnosis, Evidence } from './evidence.js';
import { crashCause } from './stuck-cause.js';

const MAX_FINDINGS = 30;
/** A name such as `log`, which a reader would not take for a file. */
const PLAIN_WORD = /^\w+$/;

const CURES = {
  sync: 'Sync each write to disk (fsync or fdatasync) before acknowledging it. Most databases have a setting for that.',
  replace: 'Replace a file in one step: write a new file, sync it, rename it over the old one, and sync the folder.',
  rename: 'Sync the new file before renaming it, and sync its folder before acknowledging the write.',
  name: 'Sync the folder after creating or removing a file, before acknowledging. A database may have a setting.',
  recovery: 'Sync a file before relying on it, and let recovery cope with an update that is incomplete.',
  torn: 'Never overwrite the only copy of data: append to a log, or write a new file, sync it and rename it.',
  unseen: 'Do not let reads see a write before it is synced. A database may have a setting for reads of durable data.',
  memory: 'If --nemesis kill loses writes too, the program acknowledges them too early or drops them in recovery.',
};

type Cure = keyof typeof CURES;
type UnsyncedFile = NodeCut['files'][number];

/** What a cut took back that explains a loss: a file with its last sync, or a step. */
type Blame = { readonly cure: Cure } & ({ readonly file: UnsyncedFile } | { readonly step: FileStep });

/**
 * Explains a wrong answer by a power failure. Undefined if none fits. It prefers a story that blames a file, even if
 * that comes from another finding than the first.
 */
export function lossStory(plan: StoredPlan, evidence: Evidence): Diagnosis | undefined {
  if (evidence.history.powerCuts.length === 0) return undefined;
  const [lead, ...others] = decisiveFindings(evidence.results).slice(0, MAX_FINDINGS);
  if (lead === undefined) return undefined;
  const losses = new PowerLosses(plan, evidence);
  const ofLead = losses.suspicionsOf(lead);
  const explained = ofLead.find(isExplained);
  if (explained !== undefined) return diagnosisOf(plan, explained);

  const ofOther = firstExplained(others, losses, firstTearAmong(ofLead));
  if (ofOther !== undefined) {
    const { cause, advice } = diagnosisOf(plan, ofOther);
    return { cause: `From another finding: ${cause}`, advice };
  }

  const isKnownToLose = typeof plan.survivesPower === 'string';
  const unexplained = ofLead.find(({ isNamed }) => isNamed || isKnownToLose);
  return unexplained && diagnosisOf(plan, unexplained);
}

function isExplained({ wasOnlyRead, cut, unsyncedFrom }: Suspicion): boolean {
  return wasOnlyRead === true || blameOf(cut, unsyncedFrom) !== undefined;
}

/** The time of the first cut that may have damaged the file with a lost write, or Infinity. */
function firstTearAmong(suspicions: readonly Suspicion[]): number {
  const tears = suspicions.filter(({ isNamed, cut }) => isNamed && tornBy(cut) !== undefined);
  return tears.reduce((first, { cut }) => Math.min(first, cut.time), Infinity);
}

/** Ignores the cuts after `tornAt`: a damaged file loses every key, even those first read after a later cut. */
function firstExplained(
  findings: readonly StoredAnomaly[],
  losses: PowerLosses,
  tornAt: number,
): Suspicion | undefined {
  for (const finding of findings) {
    const explained = losses.suspicionsOf(finding).find((one) => one.cut.time <= tornAt && isExplained(one));
    if (explained !== undefined) return explained;
  }
  return undefined;
}

function diagnosisOf(plan: StoredPlan, suspicion: Suspicion): Diagnosis {
  const { cut, unsyncedFrom, wasOnlyRead } = suspicion;
  const blame = blameOf(cut, unsyncedFrom);
  const cause = lossText(plan, suspicion, blame);
  if (wasOnlyRead) return { cause, advice: CURES.unseen };
  return { cause, advice: cureOf(plan, cut, blame?.cure ?? (tornBy(cut) && 'torn')) };
}

/** Explains by a power failure why a node never served again. Undefined if none fits. */
export function outageStory(plan: StoredPlan, evidence: Evidence, usual: Diagnosis): Diagnosis | undefined {
  const { history, results } = evidence;
  // A damaged file may fail only one key.
  const key = decisiveFindings(results)[0]?.key;
  const lastServed = lastServedByNode(history.clientOperations, key);
  const cut = history.powerCuts
    .filter((one) => endedService(one, lastServed, plan, evidence))
    .find((one) => blameOf(one, Infinity) !== undefined || one.after !== undefined);
  if (cut === undefined) return undefined;
  const blame = blameOf(cut, Infinity);
  const keyWords = key === undefined ? '' : ` ${keyText(key)}`;
  const sentences = [
    `${cut.node} never served${keyWords} again after it lost power at ${showTime(cut.time, 1)}${afterWords(cut)}.`,
    blame && takenBackText(blame),
    crashOf(cut.node, evidence) ?? usual.cause,
  ];
  const cure = blame === undefined || blame.cure === 'sync' ? 'recovery' : blame.cure;
  return { cause: sentences.filter(Boolean).join(' '), advice: cureOf(plan, cut, cure) };
}

/** When the last successful operation at each node began. Those at an unknown node are listed under undefined. */
function lastServedByNode(
  operations: readonly Operation[],
  key: Key | undefined,
): ReadonlyMap<string | undefined, number> {
  const times = new Map<string | undefined, number>();
  for (const operation of operations) {
    const { invoke, completion } = operation;
    const isOfKey = key === undefined || invoke.key === key;
    if (completion?.type === 'ok' && isOfKey) times.set(answeredBy(operation), invoke.time);
  }
  return times;
}

/** Whether a node served before a cut and never after it, and nothing else explains that. */
function endedService(
  { node, fault }: NodeCut,
  lastServed: ReadonlyMap<string | undefined, number>,
  plan: StoredPlan,
  evidence: Evidence,
): boolean {
  const served = lastServed.get(node) ?? lastServed.get(undefined) ?? Infinity;
  if (served >= fault.from) return false;
  // Among several nodes, one that is up may only be waiting for the others.
  const isDown = crashOf(node, evidence) !== undefined || fault.healed?.observed === false;
  if (plan.nodes !== 1 && !isDown) return false;
  const damage = evidence.history.faults.filter(({ harm }) => harm.losesData === true && harm.state === 'disturbed');
  const wasDamagedSince = damage.some(({ targets, to }) => targets.includes(node) && to > served);
  return !wasDamagedSince;
}

function crashOf(node: string, { results }: Evidence): string | undefined {
  return crashCause(results.nodes.filter(({ name }) => name === node))?.cause;
}

function takenBackText(blame: Blame): string {
  return 'step' in blame ? stepLoss(blame.step) : `The cut took back writes: ${syncWords(blame.file, 1)}.`;
}

/** What a valid run has not shown about power failures. */
export function powerAdvice({ history }: Evidence): string | undefined {
  const cuts = history.powerCuts;
  const wereRenamesTested = cuts.some(({ fault }) => fault.kind === 'unsynced-rename');
  if (wereRenamesTested) return undefined;
  const path = cuts.flatMap(({ spared }) => spared.map(finalPath)).find(holdsData);
  return (
    path &&
    `The program renames a file to ${showPath(path)} without syncing the folder, which a real disk may take back; ` +
      '--nemesis power/unsynced-rename tests that.'
  );
}

/** Picks the likeliest of what a cut took back. A file that was synced from `time` on may have kept the write. */
function blameOf(cut: NodeCut, time: number): Blame | undefined {
  const nameChanges = cut.names.filter((step) => holdsData(finalPath(step)));
  const removals = nameChanges.filter(({ step }) => step === 'remove');
  const dataFiles = lastingDataFiles(cut, removals);
  const unsynced = likeliestFiles(dataFiles).find(({ synced = -Infinity }) => synced < time);
  const emptied = cut.truncated.find(({ path }) => holdsData(path) && !isRollbackJournal(path, cut));
  const renamed = nameChanges.find(({ step }) => step === 'rename');

  const isIntactJournal = unsynced !== undefined && isJournal(unsynced.path) && unsynced.path !== emptied?.path;
  if (isIntactJournal) return { cure: 'sync', file: unsynced };
  if (emptied !== undefined) return { cure: 'replace', step: emptied };
  if (renamed !== undefined) return { cure: 'rename', step: renamed };
  if (unsynced !== undefined) return { cure: 'sync', file: unsynced };
  const step = removals[0] ?? nameChanges[0];
  return dataFiles.length === 0 && step !== undefined ? { cure: 'name', step } : undefined;
}

/** The name that a file has after a step. */
function finalPath({ path, to }: FileStep): string {
  return to ?? path;
}

/** A file that keeps being removed, or a rollback journal that is emptied, holds only an update that is in progress. */
function lastingDataFiles(cut: NodeCut, removals: readonly FileStep[]): readonly UnsyncedFile[] {
  const emptiedJournals = cut.truncated.filter(({ path }) => isRollbackJournal(path, cut));
  const transient = [...removals, ...emptiedJournals].map(({ path }) => path);
  return cut.files.filter(({ path }) => holdsData(path) && !transient.includes(path));
}

function isRollbackJournal(path: string, { files }: NodeCut): boolean {
  return files.some((file) => `${file.path}-journal` === path);
}

/** A write reaches a journal first. A file named *.log may be a mere log of messages. */
function likeliestFiles(files: readonly UnsyncedFile[]): readonly UnsyncedFile[] {
  const journals = files.filter(({ path }) => isJournal(path));
  if (journals.length > 0) return journals;
  const withoutLogs = files.filter(({ path }) => !path.endsWith('.log'));
  return withoutLogs.length > 0 ? withoutLogs : files;
}

/** A file without a log in front of it, in which a half-finished write can destroy what was synced long ago. */
function tornBy(cut: NodeCut): { readonly path: string } | undefined {
  const blame = blameOf(cut, Infinity);
  if (blame !== undefined) return 'file' in blame && !isJournal(blame.file.path) ? blame.file : undefined;
  const { after } = cut;
  return after?.step === 'remove' && holdsData(after.path) ? after : undefined;
}

/** '"write 2" on k was acknowledged at 3.1 s, wal last synced at 2.9 s, power cut at 3.4 s.' */
function lossText({ nodes }: StoredPlan, suspicion: Suspicion, blame: Blame | undefined): string {
  const { cut } = suspicion;
  const file = blame !== undefined && 'file' in blame ? blame.file : undefined;
  // The node sent its answer before it lost power, even if the client got it later.
  const acknowledged = Math.min(suspicion.acknowledged, cut.time);
  const decimals = decimalsToTellApart([acknowledged, cut.time, file?.synced].filter((time) => time !== undefined));
  const write = writeWords(suspicion);
  const when = showTime(acknowledged, decimals);
  const powerCut = `power cut${victimsWords(cut, nodes)} at ${showTime(cut.time, decimals)}`;
  if (suspicion.wasOnlyRead)
    return `${write} was read at ${when} but never acknowledged, and was gone after the ${powerCut}.`;

  const where = nodes === 1 ? '' : ` on ${cut.node}`;
  if (file === undefined) {
    const why = blame !== undefined && 'step' in blame ? stepLoss(blame.step, where) : guessText(cut, where);
    return `${write} was acknowledged at ${when}, ${powerCut}${afterWords(cut)}. ${why}`;
  }
  const story = `${write} was acknowledged at ${when}, ${syncWords(file, decimals, where)}, ${powerCut}.`;
  const wasSyncedSince = (file.synced ?? -Infinity) >= suspicion.lost.invoke.time;
  if (!wasSyncedSince) return story;
  return `${story} The file changed again after that sync, which may not have covered the write.`;
}

function decimalsToTellApart(times: readonly number[]): number {
  const suffices = (decimals: number): boolean =>
    new Set(times.map((time) => showTime(time, decimals))).size === times.length;
  return [1, 2].find(suffices) ?? 3;
}

function writeWords({ lost: { invoke }, isNamed }: Suspicion): string {
  const onKey = invoke.key === undefined ? '' : ` on ${keyText(invoke.key)}`;
  return isNamed ? `"${callText({ invoke }, 50)}"${onKey}` : `The last write${onKey} before the cut`;
}

function keyText(key: Key): string {
  return clip(String(key), 30);
}

/** " on n1 and n2". Empty for a system with a single node. */
function victimsWords({ fault, node }: NodeCut, nodeCount: number): string {
  if (nodeCount === 1) return '';
  const { down = [node] } = fault;
  return down.length === nodeCount ? ' on all nodes' : ` on ${andList(down.toSorted())}`;
}

/** What may have happened, if nothing that the cut took back explains the loss. */
function guessText(cut: NodeCut, where: string): string {
  const torn = tornBy(cut);
  if (torn === undefined) return "No file explains the loss: the write may never have left the program's memory.";
  return `The cut interrupted a later update of ${showPath(torn.path)}${where}, which may have damaged it.`;
}

function syncWords({ path, synced }: UnsyncedFile, decimals: number, where = ''): string {
  const when = synced === undefined ? 'never synced under load' : `last synced at ${showTime(synced, decimals)}`;
  return `${PLAIN_WORD.test(path) ? 'the file ' : ''}${showPath(path)}${where} ${when}`;
}

function stepLoss(step: FileStep, where = ''): string {
  return step.step === 'truncate'
    ? `The disk${where} kept the truncation of ${showPath(step.path)}, but not its new contents.`
    : `The cut took back ${stepWords(step)}${where}, because the folder had not been synced.`;
}

function afterWords({ after }: NodeCut): string {
  return after === undefined ? '' : `, right after ${stepWords(after)}`;
}

function cureOf({ survivesPower }: StoredPlan, { after }: NodeCut, cure: Cure | undefined): string {
  if (typeof survivesPower === 'string')
    return `The system does not promise to survive this: ${survivesPower.replace(/\.$/, '')}.`;
  if (after?.step === 'overwrite') return CURES.replace;
  const wasReplacing = after !== undefined && ['truncate', 'rename', 'remove'].includes(after.step);
  return CURES[cure ?? (wasReplacing ? 'replace' : 'memory')];
}
