/** Tells how a power failure led to a wrong answer, and what cures it. It states as fact only what the run shows. */
import { callText } from '../../../src/history/call-text.js';
import { isJournal } from '../../../src/history/data-files.js';
import type { RecordedFault } from '../../../src/history/faults.js';
import { groupBy } from '../../../src/history/group-by.js';
import { SpanIndex } from '../../../src/history/spans.js';
import { decisiveFindings } from '../../analysis/results.js';
import type { NodeCut } from '../../analysis/power-cuts.js';
import { remembered } from '../../shared/remembered.js';
import { andList, capitalized, clip, plural, showTime } from '../../shared/text.js';
import type { Plan } from '../../store/schema.js';
import { nodesWithData } from './data-holders.js';
import type { Diagnosis, Evidence } from './evidence.js';
import { CURES, kindToCure, knownRisk, mayHaveReordered, withOrderAdvice } from './power-advice.js';
import { blameFor, type Blame, type SavedFile } from './power-blame.js';
import {
  damagedFiles,
  damageOf,
  damageText,
  fileWords,
  onNodes,
  zerosWords,
  type Damage,
  type Wording,
} from './power-damage.js';
import { PowerLosses, type Suspicion } from './power-loss.js';

/** Anything but a string is left out. */
type Sentence = string | false | undefined;

const MAX_FINDINGS = 30;
const UNTIED = 'The cut took back some unsynced changes, but nothing ties them to this write.';

const ADVICE = {
  unseen: 'Do not let reads see a write before it is synced. A database may have a setting for reads of durable data.',
  recovery: 'Look at how a node recovers its data after a restart. --nemesis kill may show the same loss.',
  zeros: 'Look at how a node recovers its data after a restart, and whether it cuts off zeros at the end of a file.',
  memory: 'Write and sync the data before acknowledging a write. --nemesis kill may show the same loss.',
  either: 'Check that a restart recovers all synced data, and that a write reaches the file before it is acknowledged.',
  syncNamed: 'sync every file that is needed to read a write back (fsync or fdatasync) before acknowledging it.',
  tryKill: 'Try --nemesis kill, which keeps unsynced data. If that loses writes too, syncing alone will not help.',
};

/**
 * Explains a wrong answer by a power failure. Undefined if none fits. If the first finding leaves the cause open,
 * another one may show it.
 */
export function lossStory(plan: Plan, evidence: Evidence): Diagnosis | undefined {
  const cuts = evidence.history.powerCuts;
  if (cuts.length === 0) return undefined;
  const [lead, ...others] = decisiveFindings(evidence.results).slice(0, MAX_FINDINGS);
  if (lead === undefined) return undefined;
  const losses = new PowerLosses(plan, evidence);
  const blamesOf = (suspicions: readonly Suspicion[]): readonly Blame[] =>
    suspicions.map((suspicion) => blameFor(suspicion, nodesWithData(plan))).filter(outweighsRestart);
  const ofLead = blamesOf(losses.suspicionsOf(lead));
  const best = bestOf(ofLead, plan, cuts);
  const restart = best && others.map((finding) => losses.restartBehind(finding)).find(Boolean);
  if (best !== undefined && restart !== undefined) return restartDiagnosis(plan, best, restart);
  if (best !== undefined && isConclusive(best)) return diagnosisOf(plan, best, cuts);

  // A damaged file loses every key, even those first read after a later cut.
  const until = best?.suspicion.time ?? Infinity;
  for (const finding of others) {
    const earlier = losses.suspicionsOf(finding).filter(({ time }) => time <= until);
    const other = bestOf(blamesOf(earlier), plan, cuts);
    if (other === undefined || !isConclusive(other)) continue;
    const { cause, advice } = diagnosisOf(plan, other, cuts);
    return { cause: `From another finding: ${cause}`, advice };
  }
  return best && diagnosisOf(plan, best, cuts);
}

/** A node that loses writes with its power on has a bug that no sync cures. */
function restartDiagnosis(plan: Plan, blame: Blame, { nemesis, from }: RecordedFault): Diagnosis {
  const other = `Another write was lost in a restart with the power on (${nemesis} at ${showTime(from, 1)})`;
  const cause = `${writeText(blame.suspicion, plan.nodes, wordingOf(plan, blame))} ${other}, so this may need no cut.`;
  return { cause, advice: ADVICE.either };
}

/** Takes the first power failure that can explain the loss. The program is blamed only if none can. */
function bestOf(blames: readonly Blame[], plan: Plan, cuts: readonly NodeCut[]): Blame | undefined {
  const ofDamage = blames.filter(({ culprit }) => culprit !== 'program');
  if (ofDamage.length > 0) return earliestOf(ofDamage, ({ culprit }) => culprit === 'cut');
  const isKnownToLose = knownRisk(plan) !== undefined;
  const isHarmedElsewhere = harmElsewhereTest(cuts);
  const ofProgram = blames.filter(
    ({ suspicion }) => (suspicion.isNamed || isKnownToLose) && !isHarmedElsewhere(suspicion),
  );
  // A write that no sync followed shows that the program buffers, whatever a sync has caught of an earlier one.
  return earliestOf(ofProgram, ({ saved }) => saved.length === 0);
}

/** Picks among the lost writes of the earliest power failure. */
function earliestOf(blames: readonly Blame[], isPreferred: (blame: Blame) => boolean): Blame | undefined {
  const [first] = blames;
  return blames.find((blame) => blame.suspicion.time === first?.suspicion.time && isPreferred(blame)) ?? first;
}

/** In a system with tiers or shards, a write may depend on a node that another power failure hit. */
function harmElsewhereTest(allCuts: readonly NodeCut[]): (suspicion: Suspicion) => boolean {
  // Each later failure asks about the same write again.
  const harmedNodes = new Map<string, readonly string[]>();
  const byTime = new SpanIndex(allCuts, ({ time }) => [time, time]);
  const nodes = [...new Set(allCuts.map(({ node }) => node))];
  return ({ cuts, acknowledged, missed }) => {
    const didHarm = (cut: NodeCut): boolean =>
      cut.time > acknowledged && cut.time < missed && damageOf(cut, acknowledged).some(({ isMinor }) => !isMinor);
    const wasHarmed = (node: string): boolean =>
      byTime.some(acknowledged, missed, (cut) => cut.node === node && didHarm(cut));
    const harmed = remembered(harmedNodes, `${acknowledged} ${missed}`, () => nodes.filter(wasHarmed));
    return harmed.some((node) => !cuts.some((cut) => cut.node === node));
  };
}

/** If another restart came before the loss showed, only the value in the lost bytes can tie it to the cut. */
function outweighsRestart({ suspicion, droppedFrom, culprit }: Blame): boolean {
  return !suspicion.wasRestartedLater || droppedFrom.length > 0 || culprit === 'program';
}

function isConclusive({ culprit, keptIn }: Blame): boolean {
  return culprit === 'cut' || (culprit === 'program' && keptIn.length > 0);
}

function diagnosisOf(plan: Plan, blame: Blame, allCuts: readonly NodeCut[]): Diagnosis {
  const { suspicion, culprit } = blame;
  const wording = wordingOf(plan, blame);
  const zeros = culprit === 'cut' ? undefined : zerosText(suspicion, allCuts, wording);
  const sentences = [
    writeText(suspicion, plan.nodes, wording),
    heldSyncText(reorderingCuts(blame), wording),
    ...(culprit === 'program' ? programSentences(blame, plan, wording) : damageSentences(blame, wording)),
    zeros,
    mayHaveSurvived(blame) && laterCutsText(suspicion, allCuts),
  ];
  return { cause: sentences.filter(Boolean).join(' '), advice: lossAdvice(plan, blame, zeros !== undefined) };
}

function mayHaveSurvived({ saved, droppedFrom }: Blame): boolean {
  return saved.length > 0 && droppedFrom.length === 0;
}

/** The cause names the first cut that fits. Any later cut before the next read of the key may be to blame instead. */
function laterCutsText({ time, missed }: Suspicion, allCuts: readonly NodeCut[]): Sentence {
  const later = new Set(allCuts.filter((cut) => cut.time > time && cut.time < missed).map(({ fault }) => fault));
  if (later.size === 0) return undefined;
  return `The loss showed only after ${plural(later.size, 'more cut')}, so a later one may have caused it.`;
}

/**
 * The cuts that may have reordered writes, unless other damage explains the loss. Unsynced data does not if a sync
 * followed the write: the next update often begins before the client has the acknowledgment.
 */
function reorderingCuts({ suspicion, damage, saved }: Blame): readonly NodeCut[] {
  const mayBeLater = ({ kind }: Damage): boolean => kind === 'torn' || (kind === 'unsynced' && saved.length > 0);
  const isExplained = damage.some((one) => !one.isMinor && !mayBeLater(one));
  return isExplained ? [] : suspicion.cuts.filter(mayHaveReordered);
}

function heldSyncText([cut]: readonly NodeCut[], wording: Wording): Sentence {
  if (cut?.heldSync === undefined) return undefined;
  const moment = `The power failed during a sync of ${fileWords(cut.heldSync)}${onNodes([cut.node], wording)}`;
  if (cut.keptLastWrite === undefined) return `${moment}, and only some of the unsynced pages survived.`;
  const lost = andList(
    cut.files.map(({ path }) => fileWords(path)),
    2,
  );
  const kept = fileWords(cut.keptLastWrite);
  return `${moment}. The last write, to ${kept}, survived, but earlier ones to ${lost} did not.`;
}

function wordingOf({ nodes }: Plan, { suspicion, damage }: Blame): Wording {
  const syncs = damage.flatMap((one) => (one.kind === 'unsynced' ? (one.file.synced ?? []) : []));
  const times = [acknowledgedBeforeCut(suspicion), suspicion.time, ...syncs.slice(0, 1)];
  const suffices = (decimals: number): boolean =>
    new Set(times.map((time) => showTime(time, decimals))).size === times.length;
  return { namesNodes: nodes > 1, decimals: [1, 2].find(suffices) ?? 3 };
}

/** The node sent its answer before it lost power, even if the client got it later. */
function acknowledgedBeforeCut({ acknowledged, time }: Suspicion): number {
  return Math.min(acknowledged, time);
}

/** '"write 2" on k was acknowledged at 3.1 s, before the power cut at 3.4 s.' */
function writeText(suspicion: Suspicion, nodeCount: number, { decimals }: Wording): string {
  const { lost, isNamed, wasOnlyRead, cuts, time } = suspicion;
  const { invoke } = lost;
  const onKey = invoke.key === undefined ? '' : ` on ${clip(String(invoke.key), 30)}`;
  const write = isNamed ? `"${callText({ invoke }, 50)}"${onKey}` : `The last write${onKey}`;
  const when = showTime(acknowledgedBeforeCut(suspicion), decimals);
  const powerCut = `the power cut${victimsWords(cuts, nodeCount)} at ${showTime(time, decimals)}`;
  if (wasOnlyRead) return `${write} was read at ${when} but never acknowledged, and was gone after ${powerCut}.`;
  return `${write} was acknowledged at ${when}, before ${powerCut}.`;
}

/** " on n1 and n2". Empty for a system with a single node. */
function victimsWords(cuts: readonly NodeCut[], nodeCount: number): string {
  if (nodeCount === 1) return '';
  const down = cuts[0]?.fault.down ?? cuts.map(({ node }) => node);
  return down.length === nodeCount ? ' on all nodes' : ` on ${andList(down.toSorted())}`;
}

function damageSentences(blame: Blame, wording: Wording): readonly Sentence[] {
  const { suspicion, culprit, damage, saved, keptIn } = blame;
  const unnamed = suspicion.cuts.reduce((sum, cut) => sum + unnamedFileCount(cut, damage), 0);
  const isOpen = culprit === 'open';
  return [
    damage.length === 0 ? UNTIED : damageText(damage, wording),
    droppedText(blame, wording),
    !isOpen && saved.length === 0 && 'Nothing was synced after the write began.',
    isOpen && keptText(blame, wording),
    isOpen && keptIn.length === 0 && saved.length > 0 && savedText(saved, wording),
    damage.length > 0 && unnamed > 0 && `${plural(unnamed, 'more file')} lost writes.`,
  ];
}

/** How many files lost writes in a cut, besides those that the damage names. */
function unnamedFileCount(cut: NodeCut, damage: readonly Damage[]): number {
  const ofCut = damage.filter((one) => one.cut === cut);
  const named = ofCut.map((one) => ('file' in one ? one.file.path : one.step.path));
  return cut.fileCount - cut.files.filter(({ path }) => named.includes(path)).length;
}

/** A file may contain the written number by chance, such as in a length or an index. So this only says "probably". */
function droppedText({ suspicion, damage, droppedFrom }: Blame, wording: Wording): Sentence {
  const having = (number: number): readonly Damage[] =>
    droppedFrom.filter((one) => 'file' in one && one.file.numbers.includes(number));
  const number = suspicion.numbers.find((one) => having(one).length > 0);
  if (number === undefined) return undefined;
  const files = having(number);
  const where = files.length === damage.length ? '' : ` of ${namesOnly(files, wording)}`;
  return `The lost bytes${where} contained the number ${number}, so they probably held the write.`;
}

/** Like `droppedText`, for the bytes that survived. */
function keptText({ suspicion, keptIn }: Blame, wording: Wording): Sentence {
  const having = (number: number): readonly SavedFile[] => keptIn.filter(({ numbers }) => numbers.includes(number));
  const number = suspicion.numbers.find((one) => having(one).length > 0);
  if (number === undefined) return undefined;
  const files = savedFiles(having(number), wording);
  return `After the cut, ${files} still contained the number ${number}, so the write probably reached the disk.`;
}

function programSentences(blame: Blame, plan: Plan, wording: Wording): readonly Sentence[] {
  const { suspicion, hasOtherDamage, saved, keptIn } = blame;
  const nothingLost = hasOtherDamage
    ? 'The cut took back nothing that the write is likely to need.'
    : 'All that had been written before the acknowledgment survived the cut.';
  if (saved.length === 0) {
    const wasInMemory = suspicion.isNamed && wasNeverSaved(blame);
    return [
      nothingLost,
      wasInMemory && "Nothing was synced after the write began, so it was only in the program's memory.",
    ];
  }
  // A system that acknowledges early may have synced the value, but not its commit.
  if (knownRisk(plan) !== undefined) return [nothingLost];
  // A node that comes back with the write may still follow one that lacks it.
  const suspect = nodesWithData(plan).length === 1 ? 'recovery' : 'recovery or a failover';
  if (keptIn.length === 0)
    return [nothingLost, savedText(saved, wording), `So ${suspect} lost the write, unless it was only in memory.`];
  return [nothingLost, keptText(blame, wording), `The likely cause is ${suspect}.`];
}

function wasNeverSaved({ saved, isAllKnown }: Blame): boolean {
  return saved.length === 0 && isAllKnown;
}

function savedText(saved: readonly SavedFile[], wording: Wording): string {
  return `After the write began, ${savedFiles(saved, wording)} reached the disk.`;
}

function savedFiles(files: readonly SavedFile[], wording: Wording): string {
  const names = [...groupBy(files, ({ path }) => path)].map(([path, group]) => {
    const nodes = group.map(({ cut }) => cut.node);
    return fileWords(path) + onNodes(nodes, wording);
  });
  return andList(names, 2);
}

function namesOnly(damage: readonly Damage[], wording: Wording): string {
  return damagedFiles(damage, wording, false);
}

/** A program that appends after zeros loses the later records, however well it syncs them. */
function zerosText({ cuts, time }: Suspicion, allCuts: readonly NodeCut[], wording: Wording): string | undefined {
  const withZeros = allCuts
    .filter((one) => one.time <= time && cuts.some(({ node }) => node === one.node))
    .filter((one) => zerosWords(one, wording) !== undefined);
  const cut = withZeros.findLast((one) => !cuts.includes(one)) ?? withZeros[0];
  return cut && `The cut at ${showTime(cut.time, wording.decimals)} left ${zerosWords(cut, wording)}.`;
}

function lossAdvice(plan: Plan, blame: Blame, hadZeros: boolean): string {
  if (blame.culprit === 'cut' && blame.suspicion.wasOnlyRead) return ADVICE.unseen;
  return knownRisk(plan) ?? withOrderAdvice(cureFor(blame, hadZeros), reorderingCuts(blame));
}

/** Whether all that was lost is unsynced text with other numbers, as in a file of statistics. */
function lacksValue({ suspicion, damage, droppedFrom }: Blame): boolean {
  const hasOnlyOthers = (one: Damage): boolean =>
    one.kind === 'unsynced' && one.file.numbers.length > 0 && !isJournal(one.file.path);
  return suspicion.isNamed && droppedFrom.length === 0 && damage.every(hasOnlyOthers);
}

function cureFor(blame: Blame, hadZeros: boolean): string {
  const { culprit, damage, keptIn, saved } = blame;
  if (culprit === 'program') {
    if (wasNeverSaved(blame)) return ADVICE.memory;
    if (hadZeros) return ADVICE.zeros;
    return keptIn.length > 0 ? ADVICE.recovery : ADVICE.either;
  }
  const doesSync = saved.some(({ wasSynced }) => wasSynced !== false);
  const kind = kindToCure(damage, doesSync);
  if (culprit === 'cut' && !lacksValue(blame)) return capitalized(CURES[kind]);
  return `${ADVICE.tryKill} Otherwise, ${kind === 'unsynced' ? ADVICE.syncNamed : CURES[kind]}`;
}
