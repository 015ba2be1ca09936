/** Tells how a power failure led to a violation, and what cures it. */
import { callText } from '../../../src/history/call-text.js';
import { holdsData, isJournal } from '../../../src/history/data-files.js';
import { answeredBy } from '../../../src/history/op.js';
import type { FileStep } from '../../../src/history/power.js';
import { decisiveFindings } from '../../analysis/results.js';
import { showPath, stepWords, type NodeCut } from '../../analysis/power-cuts.js';
import { andList, clip, showTime } from '../../shared/text.js';
import type { StoredPlan } from '../../store/schema.js';
import { suspecting, type Suspicion } from './power-loss.js';
import type { Diagnosis, Evidence } from './evidence.js';
import { crashCause } from './stuck-cause.js';

const MAX_FINDINGS = 30;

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

/** What a cut took back that explains a loss: a file with its last sync, or a step. */
type Blame = { readonly cure: keyof typeof CURES } & (
  | { readonly file: NodeCut['files'][number] }
  | { readonly step: FileStep }
);

/** Explains a wrong answer by a power failure. Undefined if none fits. */
export function lossStory(plan: StoredPlan, evidence: Evidence): Diagnosis | undefined {
  const cuts = evidence.history.powerCuts;
  if (cuts.length === 0) return undefined;
  const findings = decisiveFindings(evidence.results).slice(0, MAX_FINDINGS);
  const suspicionsOf = suspecting(plan, evidence, cuts);
  let unexplained: Diagnosis | undefined;
  let tornAt = Infinity;
  for (const finding of findings)
    for (const suspicion of suspicionsOf(finding)) {
      const blame = blameOf(suspicion.cut, suspicion.unsyncedFrom);
      const isLead = finding === findings[0];
      // A damaged file loses every key, also those that are first read after a later cut.
      if (!isLead && suspicion.cut.time > tornAt) continue;
      const cause = `${isLead ? '' : 'From another finding: '}${tell(plan, suspicion, blame)}`;
      const cure = blame?.cure ?? (tornBy(suspicion.cut) && 'torn');
      const story = { cause, advice: cureOf(plan, suspicion.cut, cure) };
      if (suspicion.wasOnlyRead) return { cause, advice: CURES.unseen };
      if (blame !== undefined) return story;
      if (isLead && suspicion.isNamed && cure === 'torn') tornAt = Math.min(tornAt, suspicion.cut.time);
      if (isLead && (suspicion.isNamed || typeof plan.survivesPower === 'string')) unexplained ??= story;
    }
  return unexplained;
}

/** Explains by a power failure why a node never served again. Undefined if none fits. */
export function outageStory(plan: StoredPlan, evidence: Evidence, usual: Diagnosis): Diagnosis | undefined {
  const { history, results } = evidence;
  // A damaged file may fail only one key.
  const key = decisiveFindings(results)[0]?.key;
  const served = new Map<string | undefined, number>();
  for (const one of history.clientOperations)
    if (one.completion?.type === 'ok' && (key ?? one.invoke.key) === one.invoke.key)
      served.set(answeredBy(one), one.invoke.time);
  const damage = history.faults.filter(({ harm }) => harm.losesData === true && harm.state === 'disturbed');
  const nodeOf = ({ node }: NodeCut) => results.nodes.filter(({ name }) => name === node);
  const crashOf = (cut: NodeCut) => crashCause({ ...evidence, results: { ...results, nodes: nodeOf(cut) } })?.cause;
  const lastServed = ({ node }: NodeCut): number => served.get(node) ?? served.get(undefined) ?? Infinity;
  const fatal = history.powerCuts.filter(
    (cut) =>
      lastServed(cut) < cut.fault.from &&
      // Among several nodes, one that is up may only be waiting for the others.
      (plan.nodes === 1 || crashOf(cut) !== undefined || cut.fault.healed?.observed === false) &&
      !damage.some(({ targets, to }) => targets.includes(cut.node) && to > lastServed(cut)),
  );
  const cut = fatal.find((each) => (blameOf(each, Infinity) ?? each.after) !== undefined);
  if (cut === undefined) return undefined;
  const blame = blameOf(cut, Infinity);
  const what = key === undefined ? '' : ` ${clip(String(key), 30)}`;
  const sentences = [
    `${cut.node} never served${what} again after it lost power at ${showTime(cut.time, 1)}${afterWords(cut)}.`,
    blame && ('step' in blame ? stepLoss(blame.step) : `The cut took back writes: ${syncWords(blame.file, 1)}.`),
    crashOf(cut) ?? usual.cause,
  ];
  const cure = blame === undefined || blame.cure === 'sync' ? 'recovery' : blame.cure;
  return { cause: sentences.filter(Boolean).join(' '), advice: cureOf(plan, cut, cure) };
}

/** What a valid run has not shown about power failures. */
export function powerAdvice({ history }: Evidence): string | undefined {
  const cuts = history.powerCuts;
  const spared = cuts.some(({ fault }) => fault.kind === 'unsynced-rename') ? [] : cuts.flatMap((cut) => cut.spared);
  const path = spared.map(({ path, to = path }) => to).find(holdsData);
  return (
    path &&
    `The program renames a file to ${showPath(path)} without syncing the folder, which a real disk may take back; ` +
      '--nemesis power/unsynced-rename tests that.'
  );
}

/** Picks the likeliest of what a cut took back. A file that was synced from `time` on may have kept the write. */
function blameOf({ files, truncated, names }: NodeCut, time: number): Blame | undefined {
  const named = names.filter(({ path, to = path }) => holdsData(to));
  const removals = named.filter(({ step }) => step === 'remove');
  // A file that keeps being removed, or a rollback journal that is emptied, holds only an update that is in progress.
  const isRollback = (path: string): boolean => files.some((file) => `${file.path}-journal` === path);
  const spent = [...removals, ...truncated.filter(({ path }) => isRollback(path))];
  const data = files.filter(({ path }) => holdsData(path) && !spent.some((step) => step.path === path));
  const journals = data.filter(({ path }) => isJournal(path));
  const likely = [journals, data.filter(({ path }) => !path.endsWith('.log')), data].find(({ length }) => length > 0);
  const file = likely?.find(({ synced = -Infinity }) => synced < time);
  const emptied = truncated.find(({ path }) => holdsData(path) && !isRollback(path));
  const renamed = named.find(({ step }) => step === 'rename');
  if (file !== undefined && journals.includes(file) && file.path !== emptied?.path) return { cure: 'sync', file };
  if (emptied !== undefined) return { cure: 'replace', step: emptied };
  if (renamed !== undefined) return { cure: 'rename', step: renamed };
  if (file !== undefined) return { cure: 'sync', file };
  const step = removals[0] ?? named[0];
  return data.length === 0 && step !== undefined ? { cure: 'name', step } : undefined;
}

/** A file without a log in front of it, in which a half-finished write can destroy what was synced long ago. */
function tornBy(cut: NodeCut): { readonly path: string } | undefined {
  const blame = blameOf(cut, Infinity);
  if (blame === undefined) return cut.after?.step === 'remove' && holdsData(cut.after.path) ? cut.after : undefined;
  return 'file' in blame && !isJournal(blame.file.path) ? blame.file : undefined;
}

function tell(plan: StoredPlan, { lost, isNamed, cut, ...rest }: Suspicion, blame?: Blame): string {
  const file = blame !== undefined && 'file' in blame ? blame.file : undefined;
  // The node sent its answer before it lost power, even if the client got it later.
  const acknowledged = Math.min(rest.acknowledged, cut.time);
  const times = [acknowledged, cut.time, ...(file?.synced === undefined ? [] : [file.synced])];
  const decimals = [1, 2].find((n) => new Set(times.map((time) => showTime(time, n))).size === times.length) ?? 3;
  const { key } = lost.invoke;
  const on = key === undefined ? '' : ` on ${clip(String(key), 30)}`;
  const what = isNamed ? `"${callText({ invoke: lost.invoke }, 50)}"${on}` : `The last write${on} before the cut`;
  const { down = [cut.node] } = cut.fault;
  const nodes = down.length === plan.nodes ? 'all nodes' : andList(down.toSorted());
  const [where, whom] = plan.nodes === 1 ? ['', ''] : [` on ${cut.node}`, ` on ${nodes}`];
  const synced = file === undefined ? '' : `${syncWords(file, decimals, where)}, `;
  const after = file === undefined ? afterWords(cut) : '';
  if (rest.wasOnlyRead)
    return (
      `${what} was read at ${showTime(acknowledged, decimals)} but never acknowledged, ` +
      `and was gone after the power cut${whom} at ${showTime(cut.time, decimals)}.`
    );
  const story =
    `${what} was acknowledged at ${showTime(acknowledged, decimals)}, ` +
    `${synced}power cut${whom} at ${showTime(cut.time, decimals)}${after}.`;
  if (blame === undefined) {
    const torn = tornBy(cut);
    return torn === undefined
      ? `${story} No file explains the loss: the write may never have left the program's memory.`
      : `${story} The cut interrupted a later update of ${showPath(torn.path)}${where}, which may have damaged it.`;
  }
  if ('step' in blame) return `${story} ${stepLoss(blame.step, where)}`;
  const isClose = (blame.file.synced ?? -Infinity) >= lost.invoke.time;
  return isClose ? `${story} The file changed again after that sync, which may not have covered the write.` : story;
}

function syncWords({ path, synced }: NodeCut['files'][number], decimals: number, where = ''): string {
  const when = synced === undefined ? 'never synced under load' : `last synced at ${showTime(synced, decimals)}`;
  return `${/^\w+$/.test(path) ? 'the file ' : ''}${showPath(path)}${where} ${when}`;
}

function stepLoss(step: FileStep, where = ''): string {
  return step.step === 'truncate'
    ? `The disk${where} kept the truncation of ${showPath(step.path)}, but not its new contents.`
    : `The cut took back ${stepWords(step)}${where}, because the folder had not been synced.`;
}

function afterWords({ after }: NodeCut): string {
  return after === undefined ? '' : `, right after ${stepWords(after)}`;
}

function cureOf({ survivesPower }: StoredPlan, { after }: NodeCut, cure?: keyof typeof CURES): string {
  if (typeof survivesPower === 'string')
    return `The system does not promise to survive this: ${survivesPower.replace(/\.$/, '')}.`;
  if (after?.step === 'overwrite') return CURES.replace;
  const wasReplacing = after !== undefined && ['truncate', 'rename', 'remove'].includes(after.step);
  return CURES[cure ?? (wasReplacing ? 'replace' : 'memory')];
}
