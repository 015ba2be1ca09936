/** Decides whether faultline itself gave a node reason to log an alarming line, or to crash. */
import { nemesisOf, type RecordedFault } from '../../../src/history/faults.js';
import { isFileError } from '../../../src/history/file-errors.js';
import type { ExitNote } from '../../../src/history/notes.js';
import type { Operation } from '../../../src/history/op.js';
import { scenesOf, type FaultScene } from '../../../src/history/race-scenes.js';
import { SpanIndex, type Span } from '../../../src/history/spans.js';
import { isLine } from '../../../src/line-kinds.js';
import { NS_PER_S } from '../../../src/time/clock.js';
import type { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import { ranOnDamage, someTargetRanOnDamage } from '../../analysis/damage.js';
import { remembered } from '../../shared/remembered.js';
import type { Plan } from '../../store/schema.js';
import { Upsets, type Departure } from './upsets.js';

/** Why a line does not count. Each completes "The line was written …". */
export const EXCUSES = {
  early: 'before the run',
  late: 'after the run',
  strained: 'during a fault of its disk or memory',
  complaint: 'about files that a fault had damaged',
  repair: 'about a torn write that the node then repaired',
  tainted: 'after the node had run on damaged files',
  unplaced: 'at an unknown time, by a node that had a fault of its disk or memory',
  infected: 'after another node had run on damaged files',
  removed: 'while the node was removed from the cluster',
  stopping: 'while faultline was stopping the node',
  skewed: 'about a clock that a fault had set wrong',
  upset: 'by a node that may have stopped on purpose, during or soon after a fault that can explain that',
  orphaned: 'by a node that may have stopped on purpose, soon after another node had exited',
  survived: 'by a process that may have lived on',
} as const;
export type Excuse = keyof typeof EXCUSES;

/** A program may take this long to give up after an error, and its log to arrive. */
const GRACE_NS = 3 * NS_PER_S;
const STRAINS = ['disk-damage', 'full-disk', 'slow-disk', 'out-of-memory'];
const COMPLAINT =
  /corrupt|damag|checksum|\bcrc|\btorn|truncat|no space|enospc|\beio\b|i\/o error|input\/output|f(data)?sync|\bwal\b/i;
const TORN_WRITE =
  /\b(torn|tail|truncat|incomplete|partial|repair|discard|short \w+|unexpected (eof|end)|last record)/i;
const ABOUT_TIME = /clock|\bskew|\bdrift|\btime .{0,20}(backward|jump)|SystemTime/i;

/** What the faults of a run did to one node. Times are in nanoseconds, and undefined if it never happened. */
interface Ordeal {
  readonly wasStrained: boolean;
  /** The faults of its disk and its memory. */
  readonly strains: SpanIndex<RecordedFault>;
  /** The faults after which it was killed and came back. */
  readonly restarts: SpanIndex<RecordedFault>;
  readonly removals: SpanIndex<RecordedFault>;
  readonly shutdowns: SpanIndex<RecordedFault>;
  /** When a fault first may have damaged its files, and when it first ran on damaged files. */
  readonly damagedAt: number | undefined;
  readonly taintedAt: number | undefined;
}

/** Knows the faults of a run that can excuse a line. */
export class LogExcuses {
  readonly #history: AnalyzedHistory;
  readonly #faults: readonly RecordedFault[];
  readonly #traits: Plan['nemesisTraits'];
  /** The starts and stops of faults of disks and memory that threw. They do not say which nodes they had reached. */
  readonly #failedStrains: SpanIndex<Operation>;
  /** When any node first ran on damaged files, and when a clock was first set wrong. */
  readonly #infectedAt: number | undefined;
  readonly #skewedAt: number | undefined;
  readonly #upsets: Upsets;
  readonly #ordeals = new Map<string, Ordeal>();

  /** Only the faults that `counts` accepts excuse anything. */
  constructor(plan: Plan, history: AnalyzedHistory, counts: (fault: RecordedFault) => boolean = () => true) {
    this.#history = history;
    this.#upsets = new Upsets(plan, history);
    this.#faults = history.faults.filter(counts);
    this.#traits = plan.nemesisTraits;
    const failed = history.recorded.noteOperations.filter(({ completion }) => completion?.error !== undefined);
    this.#failedStrains = new SpanIndex(
      failed.filter((call) => this.#needs(nemesisOf(call), STRAINS)),
      ({ invoke, completion = invoke }) => [invoke.time, completion.time + GRACE_NS],
    );
    this.#infectedAt = this.#firstOnset(this.#faultsWith(STRAINS).filter(someTargetRanOnDamage));
    this.#skewedAt = this.#firstOnset(this.#faultsWith(['clock']));
  }

  /**
   * Finds the excuse for a line, if there is one. The line was written shortly before `time`. Without a time, it may
   * have been written during any fault.
   */
  excuseFor(node: string, text: string, time: number | undefined): Excuse | undefined {
    const { wasStrained, strains, restarts, damagedAt, taintedAt } = this.#ordealOf(node);
    if (time === undefined) return wasStrained || mayTouch(this.#failedStrains, time) ? 'unplaced' : undefined;
    if (strains.any(time) || this.#failedStrains.any(time)) return 'strained';
    // A node that runs on damaged files may also send them to the others.
    const mayBeDamaged = mayFollow(damagedAt, time) || mayFollow(this.#infectedAt, time);
    if (mayBeDamaged && COMPLAINT.test(text)) return 'complaint';
    if (mayFollow(taintedAt, time)) return 'tainted';
    const isAboutRepair = TORN_WRITE.test(text) && !isLine(text, 'grave');
    return isAboutRepair && restarts.any(time) ? 'repair' : undefined;
  }

  /** A crash has more excuses than a match of `logPatterns`, which the user has declared to be a bug. */
  excuseForCrash(crash: Departure & Pick<ExitNote, 'mayBeDeliberate'>): Excuse | undefined {
    const { node, line: text = '', time } = crash;
    const usual = this.excuseFor(node, text, time);
    if (usual !== undefined && usual !== 'repair') return usual;
    if (mayFollow(this.#infectedAt, time)) return 'infected';
    if (ABOUT_TIME.test(text) && mayFollow(this.#skewedAt, time)) return 'skewed';
    const { removals, shutdowns } = this.#ordealOf(node);
    if (mayTouch(removals, time) && !isLine(text, 'accident')) return 'removed';
    if (mayTouch(shutdowns, time)) return 'stopping';
    return crash.mayBeDeliberate === true && this.#upsets.explain(crash) ? 'upset' : undefined;
  }

  #ordealOf(node: string): Ordeal {
    return remembered(this.#ordeals, node, () => this.#findOrdeal(node));
  }

  #findOrdeal(node: string): Ordeal {
    const isAtNode = ({ targets }: RecordedFault): boolean => targets.includes(node);
    const indexed = (faults: readonly RecordedFault[], endOf: (fault: RecordedFault) => number) =>
      new SpanIndex(faults.filter(isAtNode), (fault): Span => [this.#history.onsetOf(fault), endOf(fault)]);
    const strains = this.#faultsWith(STRAINS).filter(isAtNode);
    return {
      wasStrained: strains.length > 0,
      strains: indexed(strains, aftermathEnd),
      restarts: indexed(this.#faults.flatMap(scenesOf).filter(restartedItsTargets), aftermathEnd),
      removals: indexed(this.#faultsWith(['membership']), ({ to }) => to),
      shutdowns: indexed(this.#faultsWith(['terminate']), ({ undoing }) => undoing),
      damagedAt: this.#firstOnset(strains.filter(canDamageFiles)),
      taintedAt: this.#firstOnset(strains.filter((fault) => ranOnDamage(fault, node))),
    };
  }

  /** The faults of the nemeses that need one of these capabilities. */
  #faultsWith(capabilities: readonly string[]): readonly RecordedFault[] {
    return this.#faults.filter(({ nemesis }) => this.#needs(nemesis, capabilities));
  }

  #needs(nemesis: string | undefined, capabilities: readonly string[]): boolean {
    return this.#traits?.[nemesis ?? '']?.needs.some((need) => capabilities.includes(need)) === true;
  }

  #firstOnset([first]: readonly RecordedFault[]): number | undefined {
    return first && this.#history.onsetOf(first);
  }
}

/** Whether a line may have been written after something happened. A line without a time may. */
function mayFollow(happenedAt: number | undefined, time: number | undefined): boolean {
  return happenedAt !== undefined && happenedAt <= (time ?? Infinity);
}

/** Whether a line may have been written during one of some spans. */
function mayTouch(spans: SpanIndex<unknown>, time: number | undefined): boolean {
  return spans.any(time ?? 0, time ?? Infinity);
}

/** A fault that was not healed never ends. */
function aftermathEnd({ to, healed }: RecordedFault): number {
  return healed?.observed === false ? Infinity : to + GRACE_NS;
}

/** The targets of a scene are the nodes that were down. */
function restartedItsTargets({ harm, scene, healed }: FaultScene): boolean {
  const killedThem = harm.state === 'killed' || scene !== undefined;
  return killedThem && healed?.observed === true;
}

/** A lack of memory and a slow disk leave the files as they are. So does a single error, unless it has lost pages. */
function canDamageFiles(fault: RecordedFault): boolean {
  const { kind, harm, details } = fault;
  if (isFileError(fault)) return details['evicted'] !== undefined;
  return harm.state !== 'killed' && kind !== 'slow-fsync';
}
