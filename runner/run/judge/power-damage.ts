/** Lists what a power cut did to a node's files, and puts that into words. */
import { holdsData } from '../../../src/history/data-files.js';
import { groupBy } from '../../../src/history/group-by.js';
import type { FileStep } from '../../../src/history/power.js';
import { showPath, stepWords, type CutFile, type NodeCut } from '../../analysis/power-cuts.js';
import { andList, plural, showTime } from '../../shared/text.js';

/** How many files a sentence names. */
const MAX_NAMED = 4;
/** A name such as `log`, which a reader would not take for a file. */
const PLAIN_WORD = /^\w+$/;
const ON_EXT4 = 'POSIX allows that, and ext4 only makes it unlikely (auto_da_alloc).';

interface FileDamage {
  /**
   * `unsynced`: it lost writes. `replaced`: it lost them after it was renamed over another file. `torn`: it lost a part
   * of an update in place.
   */
  readonly kind: 'unsynced' | 'replaced' | 'torn';
  readonly file: CutFile;
}

interface StepDamage {
  /** `emptied` and `removed`: the step survived, but not the rest of its update. Otherwise the step was taken back. */
  readonly kind: 'emptied' | 'removed' | 'rename' | 'name';
  readonly step: FileStep;
}

export type Damage = (FileDamage | StepDamage) & {
  readonly cut: NodeCut;
  /** Whether it is unlikely to matter, as in a log of messages or a scratch file. */
  readonly isMinor: boolean;
};

/** How to print the nodes and times of a story. */
export interface Wording {
  readonly namesNodes: boolean;
  readonly decimals: number;
}

/** Everything that a cut did that can have harmed what a program had stored by `time`. */
export function damageOf(cut: NodeCut, time = Infinity): readonly Damage[] {
  const emptied = cut.truncated.filter(({ path }) => !isRollbackJournal(path, cut));
  const files = cut.files
    .filter(({ path }) => !emptied.some((step) => step.path === path))
    .flatMap((file): Damage[] => {
      const kind = harmTo(file, time);
      const isMinor = !holdsData(file.path) || isTransient(file.path, cut);
      return kind === undefined ? [] : [{ kind, file, cut, isMinor }];
    });
  const ofStep = (kind: StepDamage['kind'], step: FileStep): Damage => {
    return { kind, step, cut, isMinor: !holdsData(step.to ?? step.path) };
  };
  const damage = [...emptied.map((step) => ofStep('emptied', step)), ...files];

  const names = cut.namesChanged < time ? cut.names.filter(({ path, to }) => holdsData(to ?? path)) : [];
  const rename = names.find(({ step }) => step === 'rename');
  if (rename !== undefined) return [ofStep('rename', rename), ...damage];
  // The other changes of names only accompany the loss of a file's data.
  if (damage.some(({ isMinor }) => !isMinor)) return damage;
  const name = names.find(({ step }) => step === 'remove') ?? names[0];
  if (name !== undefined) return [ofStep('name', name), ...damage];
  return cut.after?.step === 'remove' ? [ofStep('removed', cut.after), ...damage] : damage;
}

function harmTo({ renamedFrom, changed, isTorn }: CutFile, time: number): FileDamage['kind'] | undefined {
  if (renamedFrom !== undefined) return 'replaced';
  if (changed < time) return 'unsynced';
  return isTorn === true ? 'torn' : undefined;
}

/** A file that keeps being removed, or a rollback journal that is emptied, holds only an update that is in progress. */
function isTransient(path: string, cut: NodeCut): boolean {
  const isRemoved = cut.names.some((name) => name.step === 'remove' && name.path === path);
  const isEmptied = cut.truncated.some((step) => step.path === path);
  return isRemoved || (isEmptied && isRollbackJournal(path, cut));
}

function isRollbackJournal(path: string, { files }: NodeCut): boolean {
  return files.some((file) => `${file.path}-journal` === path);
}

/** Every name that the damaged file has had. */
export function pathsOf(damage: Damage): readonly string[] {
  const paths = 'file' in damage ? [damage.file.path, damage.file.renamedFrom] : [damage.step.path, damage.step.to];
  return paths.filter((path) => path !== undefined);
}

/** The damage that may keep a node from working. A torn page may do so in any file, even in a table behind a log. */
export function mainDamage(damage: readonly Damage[]): readonly Damage[] {
  return damage.filter((one) => !one.isMinor || ('file' in one && one.file.isTorn === true));
}

/** Tells all the damage, in one sentence for each kind. */
export function damageText(damage: readonly Damage[], wording: Wording): string {
  return [...groupBy(damage, ({ kind }) => kind).values()].map((group) => sentenceFor(group, wording)).join(' ');
}

function sentenceFor(group: readonly [Damage, ...Damage[]], wording: Wording): string {
  const [first] = group;
  const files = damagedFiles(group, wording);
  switch (first.kind) {
    case 'unsynced':
      return `The cut took back unsynced writes to ${files}.`;
    case 'replaced': {
      const state = first.file.size === 0 ? 'empty' : 'without all its data';
      return `An unsynced file had been renamed over ${files}, which came back ${state}. ${ON_EXT4}`;
    }
    case 'torn':
      return `The cut left a later update of ${files} half done.`;
    case 'emptied':
      return `The disk kept the truncation of ${files}, but not the new contents.`;
    case 'removed':
      return `The disk kept the removal of ${files}, but nothing that followed it.`;
    case 'rename':
    case 'name':
      return `The cut took back ${files}, because the folder had not been synced.`;
  }
}

/** "wal on n1 and n2 (last synced at 2.9 s) and index on n3 (never synced under load)". */
export function damagedFiles(damage: readonly Damage[], wording: Wording, showsSyncs = true): string {
  const names = [...groupBy(damage, subjectOf)].map(([subject, group]) => {
    const nodes = group.map(({ cut }) => cut.node);
    return subject + onNodes(nodes, wording) + (showsSyncs ? syncWords(group, wording) : '');
  });
  return andList(names, MAX_NAMED);
}

function subjectOf(damage: Damage): string {
  if ('file' in damage) return fileWords(damage.file.path);
  return damage.kind === 'rename' || damage.kind === 'name' ? stepWords(damage.step) : fileWords(damage.step.path);
}

/** The latest sync of a file on any of the nodes. */
function syncWords(group: readonly Damage[], { decimals }: Wording): string {
  const times = group.flatMap((damage) => (damage.kind === 'unsynced' ? (damage.file.synced ?? -Infinity) : []));
  if (times.length === 0) return '';
  const last = Math.max(...times);
  return last === -Infinity ? ' (never synced under load)' : ` (last synced at ${showTime(last, decimals)})`;
}

/** "40 zero bytes at the end of wal on n1". Undefined if the cut left none. */
export function zerosWords({ files, node }: NodeCut, wording: Wording): string | undefined {
  const tails = files.flatMap(({ path, zeros = 0 }) =>
    zeros === 0 ? [] : `${plural(zeros, 'zero byte')} at the end of ${fileWords(path)}`,
  );
  return tails.length === 0 ? undefined : andList(tails, MAX_NAMED) + onNodes([node], wording);
}

export function fileWords(path: string): string {
  return PLAIN_WORD.test(path) ? `the file ${path}` : showPath(path);
}

export function onNodes(nodes: readonly string[], { namesNodes }: Wording): string {
  return namesNodes ? ` on ${andList([...new Set(nodes)].sort())}` : '';
}
