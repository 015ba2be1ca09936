/** Decides whether faultline itself gave a node reason to log an alarming line. */
import { nemesisOf, type FaultNote, type RecordedFault } from '../../../src/history/faults.js';
import { scenesOf } from '../../../src/history/race-scenes.js';
import { NS_PER_S } from '../../../src/time/clock.js';
import type { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import type { StoredPlan } from '../../store/schema.js';

/** Why a line does not count. Each completes "The line was written …". */
export const EXCUSES = {
  early: 'before the run',
  late: 'after the run',
  strained: 'during a fault of its disk or memory',
  complaint: 'about files that a fault had damaged',
  repair: 'about a torn write that the node then repaired',
  tainted: 'after the node had run on damaged files',
  unplaced: 'at an unknown time, by a node that had a fault of its disk or memory',
} as const;
export type Excuse = keyof typeof EXCUSES;

/** A program may take this long to give up after an error, and its log to arrive. */
const GRACE_NS = 3 * NS_PER_S;
const STRAINS = ['disk-damage', 'full-disk', 'slow-disk', 'out-of-memory'];
/** The kinds of damage that a node must cope with by itself. */
const BEARABLE = ['torn-tail'];
const COMPLAINT =
  /corrupt|damag|checksum|\bcrc|\btorn|truncat|no space|enospc|\beio\b|i\/o error|input\/output|f(data)?sync|\bwal\b/i;
const TORN_WRITE =
  /\b(torn|tail|truncat|incomplete|partial|repair|discard|short \w+|unexpected (eof|end)|last record)/i;
const CRASH = /panic|assert|fatal/i;

/**
 * Returns a function that finds the excuse for a line, if there is one. The line was written shortly before `time`.
 * Without a time, it may have been written during any fault.
 */
export function excusing(plan: StoredPlan, history: AnalyzedHistory) {
  const { faults } = history;
  const isStrain = (nemesis = ''): boolean =>
    plan.nemesisTraits?.[nemesis]?.needs.some((need) => STRAINS.includes(need)) === true;
  const begin = ({ startIndex }: RecordedFault): number => history.ops[startIndex]?.time ?? 0;
  const strains = faults.filter(({ nemesis }) => isStrain(nemesis));
  // The targets of a scene are the nodes that were down.
  const kills = faults
    .flatMap(scenesOf)
    .filter(({ harm, scene, healed }) => (harm.state === 'killed' || scene !== undefined) && healed?.observed === true);
  // A fault that threw does not say which nodes it had reached.
  const attempts = history.operations.filter((one) => one.completion?.error !== undefined && isStrain(nemesisOf(one)));

  return (node: string, text: string, time: number | undefined): Excuse | undefined => {
    const isOwn = ({ targets }: RecordedFault): boolean => targets.includes(node);
    if (time === undefined) return strains.some(isOwn) || attempts.length > 0 ? 'unplaced' : undefined;
    const isActive = (fault: RecordedFault): boolean =>
      begin(fault) <= time && (time <= fault.to + GRACE_NS || fault.healed?.observed === false);
    const begun = strains.filter((fault) => begin(fault) <= time);
    const atNode = begun.filter(isOwn);
    const tried = attempts.filter(({ invoke }) => invoke.time <= time);
    if (atNode.some(isActive) || tried.some(({ completion }) => time <= (completion?.time ?? 0) + GRACE_NS))
      return 'strained';
    // A node that runs on damaged files may also send them to the others.
    const mayBeDamaged =
      atNode.some(({ kind, harm }) => harm.state !== 'killed' && kind !== 'slow-fsync') ||
      begun.some((fault) => fault.targets.some((target) => ranOnDamage(fault, target)));
    if (mayBeDamaged && COMPLAINT.test(text)) return 'complaint';
    if (atNode.some((fault) => ranOnDamage(fault, node))) return 'tainted';
    const isRepair = TORN_WRITE.test(text) && !CRASH.test(text);
    return isRepair && kills.some((fault) => isOwn(fault) && isActive(fault)) ? 'repair' : undefined;
  };
}

/** Putting the original bytes back does not undo what such a node has made of them. */
export function ranOnDamage({ kind, details: { damage, refused } }: FaultNote, node: string): boolean {
  const hasRefused = Array.isArray(refused) && refused.includes(node);
  return Object.hasOwn(damage ?? {}, node) && !BEARABLE.includes(kind) && !hasRefused;
}
