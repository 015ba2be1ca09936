/** Checks `System.oneLeaderPerTerm` against the nodes' claims in a history. */
import { claimNote, type ClaimNote } from '../../../src/history/notes.js';
import { isClientOp, type Op } from '../../../src/history/op.js';
import type { Anomaly, Checker, CheckResult } from '../../../src/plugin/checker.js';
import { clip, plural, showTime } from '../../shared/text.js';
import type { TargetTraits } from '../target-traits.js';
import { TermExcuses, type TermSetting } from './term-excuses.js';

const NAME = 'terms';
const TWO_LEADERS = 'two-leaders';
const REUSED_TERM = 'reused-term';
/** A wrong answer to a client gets the headline. A crash, which ranks lower still, may be a consequence. */
const RANK = 900;
const MAX_FINDINGS = 100;
/** The most characters shown of a term or of a group's name. */
const MAX_NAME = 40;

type Claim = ClaimNote & Pick<Op, 'index' | 'time'>;

/** Two claims to the same term that cannot both be right, unless there is an excuse. */
interface Conflict {
  readonly first: Claim;
  readonly second: Claim;
  readonly excuse: string | undefined;
}

/** Whether a finding is one of this checker's. */
export function isAboutTerms({ kind, rank }: Pick<Anomaly, 'kind' | 'rank'>): boolean {
  return (kind === TWO_LEADERS || kind === REUSED_TERM) && rank === RANK;
}

export const TERMS = {
  name: NAME,
  description: 'No term has two leaders, and no node leads a term both before and after a restart.',
  judges: 'safety',
} as const;

/** Returns the checker for a plan whose system declares `oneLeaderPerTerm`. Pass the notes once they are complete. */
export function termCheckers(
  plan: Omit<TermSetting, 'confirmsRemovals'>,
  { confirmsRemovals }: TargetTraits,
  notes?: readonly Op[],
): readonly Checker[] {
  if (plan.oneLeaderPerTerm === undefined) return [];
  const setting = { ...plan, confirmsRemovals };
  if (notes !== undefined && !hasClaims(setting, notes)) return [UNTESTED];
  const checker: Checker = {
    ...TERMS,
    check: async ({ notes }) => checkTerms(setting, notes),
    stands: () => true,
    independentKeys: true,
  };
  return [checker];
}

/** Takes the place of that checker if a history has no claim. Such a run has tested too little, and broken nothing. */
const UNTESTED: Checker = {
  name: NAME,
  description: 'Some node reported that it leads a term.',
  judges: 'coverage',
  check: async () => ({
    valid: 'unknown',
    summary: 'not tested: no node reported that it leads a term',
    anomalies: [],
    reason: {
      kind: 'too-little-evidence',
      brief: 'The system declares oneLeaderPerTerm, but that was not tested.',
      message: 'No node returned a status in which it leads and has a term.',
      advice: "Make the leader's status return its role and term, or remove oneLeaderPerTerm.",
    },
  }),
};

/** Collects the claims of a history, event by event. */
class Terms {
  /** By `keyOf`. */
  readonly claims = new Map<string, Claim[]>();
  readonly #excuses: TermExcuses;

  constructor(setting: TermSetting) {
    this.#excuses = new TermExcuses(setting);
  }

  /** Returns the conflict that an event reveals, if any. */
  observe(op: Op): Conflict | undefined {
    if (isClientOp(op)) return undefined;
    this.#excuses.observe(op);
    const note = claimNote(op);
    if (note === undefined || this.#excuses.isOutside(note.node)) return undefined;
    const second = { ...note, index: op.index, time: op.time };
    const earlier = this.claims.get(keyOf(note)) ?? [];
    const first = earlier.find((claim) => claim.node !== second.node || isAnotherLife(claim, second));
    earlier.push(second);
    this.claims.set(keyOf(note), earlier);
    return first && { first, second, excuse: this.#excuses.current(note.group, first.index) };
  }
}

/** Each group counts its own terms. */
function keyOf({ group, term }: ClaimNote): string {
  return JSON.stringify([group, term]);
}

function hasClaims(setting: TermSetting, notes: readonly Op[]): boolean {
  const terms = new Terms(setting);
  for (const op of notes) {
    terms.observe(op);
    if (terms.claims.size > 0) return true;
  }
  return false;
}

function isAnotherLife(a: Claim, b: Claim): boolean {
  return (['life', 'restarts'] as const).some((by) => a[by] !== undefined && b[by] !== undefined && a[by] !== b[by]);
}

function checkTerms(setting: TermSetting, notes: readonly Op[]): CheckResult {
  const terms = new Terms(setting);
  const byTerm = new Map<string, Conflict>();
  for (const op of notes) {
    const conflict = terms.observe(op);
    if (conflict === undefined) continue;
    const known = byTerm.get(keyOf(conflict.first));
    if (known === undefined || (known.excuse !== undefined && conflict.excuse === undefined))
      byTerm.set(keyOf(conflict.first), conflict);
  }
  const total = terms.claims.size;
  const conflicts = [...byTerm.values()];
  const counted = conflicts.filter(({ excuse }) => excuse === undefined);
  if (counted.length === 0) {
    const aside = conflicts.length === 0 ? '' : `; ${conflicts.length} more set aside`;
    const summary = `${plural(total - conflicts.length, 'term')} seen with one leader${aside}`;
    return { valid: true, summary, anomalies: conflicts.slice(0, 1).map(remarkOf) };
  }
  return {
    valid: false,
    summary: `${counted.length} of ${plural(total, 'term')} led twice`,
    anomalies: counted.slice(0, MAX_FINDINGS).map(findingOf),
    extent: { unit: 'term', total, affected: counted.length, state: 'led twice' },
  };
}

/** "term 7", or "term 7 of group shard2" */
function termOf({ term, group }: Claim): string {
  const where = group === undefined ? '' : ` of group ${clip(group, MAX_NAME)}`;
  return `term ${clip(term, MAX_NAME)}${where}`;
}

/** "n1 and n2 both led term 7" */
function clauseOf({ first, second }: Conflict): string {
  const term = termOf(first);
  return first.node === second.node
    ? `${first.node} led ${term} both before and after a restart`
    : `${first.node} and ${second.node} both led ${term}`;
}

function messageOf(conflict: Conflict): string {
  return `${clauseOf(conflict)} (seen at ${showTime(conflict.first.time)} and ${showTime(conflict.second.time)}).`;
}

function findingOf(conflict: Conflict): Anomaly {
  const { first, second } = conflict;
  const isReused = first.node === second.node;
  const moment = ({ node, time, index }: Claim, text: string) => ({ time, event: index, text: `${node} ${text}.` });
  const claimed = `reported that it leads ${termOf(first)}`;
  return {
    kind: isReused ? REUSED_TERM : TWO_LEADERS,
    title: isReused ? 'term reused after a restart' : 'two leaders in one term',
    brief: `${clauseOf(conflict)}.`,
    message: messageOf(conflict),
    ops: [first.index, second.index],
    culprit: second.index,
    story: [
      moment(first, claimed),
      { ...moment(second, isReused ? `had restarted, and again ${claimed}` : `also ${claimed}`), wrong: true },
    ],
    rule:
      'The system declares oneLeaderPerTerm. If a term is led twice, two different entries can be written at the ' +
      'same position in the same term, and the nodes cannot tell them apart.',
    advice: isReused
      ? 'Check that a node syncs its term before it asks for votes, and starts a later one after a restart.'
      : 'Check that a node votes once per term and syncs its vote before it answers.',
    rank: RANK,
  };
}

/** Its brief makes it a warning. */
function remarkOf(conflict: Conflict): Anomaly {
  const why = `That does not count, because ${conflict.excuse}.`;
  return {
    kind: 'excused-term',
    brief: `${clauseOf(conflict)}. ${why}`,
    message: `${messageOf(conflict)} ${why}`,
    ops: [conflict.first.index, conflict.second.index],
  };
}
