import type { LeaderNote, LeadingNote } from '../../../../src/history/notes.js';
import { compareTerms } from '../../../../src/history/terms.js';
import type { GroupStatus } from '../../../../src/plugin/system.js';
import type { Clock } from '../../../../src/time/clock.js';
import { defined } from '../../../shared/defined.js';

/** A leader that misses this many polls in a row no longer counts as leading. */
const MAX_MISSED_POLLS = 3;

export interface LeaderNotes {
  leader(note: LeaderNote): void;
  /** The latest leader has stopped leading without a successor, or leads again in the same term. */
  leading?(note: LeadingNote): void;
}

/** The latest leader, and what was last noted about it. */
interface Leader {
  readonly note: LeaderNote;
  leads: boolean;
  /** The number of polls in a row that it has missed. */
  missed: number;
  /** Whether it was restarted since it last answered. */
  wasRestarted: boolean;
}

/** Follows who leads one group, or the whole system, and notes each change. */
export class Leadership {
  readonly #latest = new Map<string, GroupStatus>();
  /** Sequence numbers for nodes that claim to lead without reporting a term. The latest claim counts as newest. */
  readonly #claims = new Map<string, string>();
  #claimed = 0;
  /** Since when the nodes that were passed over have claimed to lead. They may lead shards that are not reported. */
  #passedOver = new Map<string, number>();
  /** The last leader returned by `primaries`. Used until a status reports one. */
  #primary: string | undefined;
  #term: string | undefined;
  /** The nodes that may have forgotten that term: they were restarted since, or their own term fell. */
  readonly #forgetful = new Set<string>();
  #leader: Leader | undefined;

  constructor(
    private readonly clock: Clock,
    private readonly notes: LeaderNotes,
    private readonly group?: string,
  ) {}

  get isKnownFromStatus(): boolean {
    return this.#term !== undefined && this.#primary === undefined;
  }

  /** Takes the answers to one poll, by node. */
  observe(answers: ReadonlyMap<string, GroupStatus>): void {
    for (const [node, status] of answers) this.#remember(node, status);
    if (this.#hasStartedOver(answers)) this.#forgetTerms(answers);
    this.#noteLeader();
    if (this.#primary === undefined)
      this.#noteLeading((node) => (answers.has(node) ? answers.get(node)?.leader === node : undefined));
  }

  /** Takes the answer of `primaries`, if any, and the first node in it. Such leaders are numbered in order. */
  observePrimaries(leading: readonly string[] | undefined, node: string | undefined): void {
    const since = leading === undefined ? {} : this.#passOver(leading);
    if (node === undefined || node === this.#primary) return this.#noteLeading((name) => leading?.includes(name));
    this.#primary = node;
    this.#term = String(++this.#claimed);
    this.#noteNewLeader({ node, term: this.#term, counted: true, ...since });
  }

  /** If a leader is known, returns a function to call once the node has been restarted. */
  beforeRestart(node: string): (() => void) | undefined {
    const leader = this.#leader;
    if (leader === undefined) return undefined;
    return () => {
      this.#forgetful.add(node);
      if (leader.note.node === node) leader.wasRestarted = true;
    };
  }

  #remember(node: string, status: GroupStatus): void {
    const before = this.#latest.get(node)?.term;
    const hasFallen = before !== undefined && status.term !== undefined && compareTerms(status.term, before) < 0;
    if (hasFallen) this.#forgetful.add(node);
    this.#latest.set(node, status);
    if (status.leader !== node || status.term !== undefined) this.#claims.delete(node);
    else if (!this.#claims.has(node)) this.#claims.set(node, String(++this.#claimed));
  }

  /** Whether a node that may have forgotten the latest term leads no later one, while the known leader is gone. */
  #hasStartedOver(answers: ReadonlyMap<string, GroupStatus>): boolean {
    if (this.#leader === undefined || this.#leader.note.counted === true) return false;
    const { note, leads } = this.#leader;
    const own = answers.get(note.node);
    const isInOffice = own === undefined ? leads : own.leader === note.node && own.term === note.term;
    if (isInOffice) return false;
    return [...this.#forgetful].some((node) => {
      const { leader, term } = answers.get(node) ?? {};
      return leader === node && term !== undefined && compareTerms(term, note.term) <= 0;
    });
  }

  /** The last answers of silent nodes are from before the terms started over. */
  #forgetTerms(answers: ReadonlyMap<string, GroupStatus>): void {
    this.#term = undefined;
    for (const node of this.#latest.keys()) if (!answers.has(node)) this.#latest.delete(node);
  }

  /** Records a new leader. If several nodes claim to lead, as during a partition, the newest term wins. */
  #noteLeader(): void {
    const leaders = [...this.#latest].flatMap(([node, { leader, term }]): readonly LeaderNote[] => {
      const claim = this.#claims.get(node);
      if (claim !== undefined) return [{ node, term: claim, counted: true }];
      return leader === node && term !== undefined ? [{ node, term }] : [];
    });
    const newest = leaders.sort((a, b) => compareTerms(b.term, a.term))[0];
    const since = this.#primary === undefined ? this.#passOver(leaders.map(({ node, term }) => `${node} ${term}`)) : {};
    if (newest === undefined || newest.term === this.#term) return;
    const isKnown = newest.node === this.#primary;
    if (this.#primary === undefined && this.#term !== undefined && compareTerms(newest.term, this.#term) < 0) return;
    this.#primary = undefined;
    this.#term = newest.term;
    if (!isKnown) this.#noteNewLeader({ ...newest, ...since });
  }

  /** Remembers all claims but the first. Returns since when the first has been passed over, if it has. */
  #passOver([first = '', ...others]: readonly string[]): Pick<LeaderNote, 'since'> {
    const before = this.#passedOver;
    const nowNs = this.clock.now();
    this.#passedOver = new Map(others.map((claim) => [claim, before.get(claim) ?? nowNs]));
    return defined({ since: before.get(first) });
  }

  #noteNewLeader(leader: LeaderNote): void {
    const note = { ...leader, ...defined({ group: this.group }) };
    this.#leader = { note, leads: true, missed: 0, wasRestarted: false };
    this.#forgetful.clear();
    this.notes.leader(note);
  }

  /** `isLeading` returns undefined if there was no answer. */
  #noteLeading(isLeading: (node: string) => boolean | undefined): void {
    const leader = this.#leader;
    if (leader === undefined) return;
    const answer = isLeading(leader.note.node);
    leader.missed = answer === undefined ? leader.missed + 1 : 0;
    const leads = answer ?? (leader.leads && leader.missed < MAX_MISSED_POLLS);
    const isBack = leader.wasRestarted && answer === true;
    if (leads !== leader.leads || isBack) this.notes.leading?.({ ...leader.note, leads });
    leader.leads = leads;
    if (answer !== undefined) leader.wasRestarted = false;
  }
}
