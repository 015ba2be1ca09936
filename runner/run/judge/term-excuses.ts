/** Decides whether faultline itself gave a correct node reason to forget its term or its vote. */
import { faultNote, nemesisIn } from '../../../src/history/faults.js';
import { harmByName } from '../../../src/history/harm.js';
import { isRecord } from '../../../src/history/is-record.js';
import { groupsNote, restartNote } from '../../../src/history/notes.js';
import type { Op } from '../../../src/history/op.js';
import { ranOnDamage } from '../../analysis/damage.js';
import type { Plan } from '../../store/schema.js';
import type { TargetTraits } from '../target-traits.js';

const NOT_DURABLE = 'a node was restarted, and the system is not durable';
/** A new member remembers no votes, and the only member of a cluster needs none. */
const REPLACED = 'the members had changed';

interface Excuse {
  readonly why: string;
  /** The nodes that may have forgotten something. Empty if any may have. */
  readonly nodes: readonly string[];
}

/** What the check of terms needs to know about a run. */
export type TermSetting = Pick<Plan, 'oneLeaderPerTerm' | 'nemesisTraits'> & Pick<TargetTraits, 'confirmsRemovals'>;

/** Follows a history. It looks only at the past, so that the check during the load and the final one agree. */
export class TermExcuses {
  /** One forgotten vote can elect a second leader at any later time, so these excuses do not expire. */
  readonly #lasting: Excuse[] = [];
  /** By group, the nodes that have ever been its members. */
  readonly #members = new Map<string, ReadonlySet<string>>();
  /** By nemesis, the excuse of a fault whose start has not yet said what it did. */
  readonly #starting = new Map<string, string>();
  /** By nemesis, the nodes that it has taken out of the cluster. Undefined until its start names them. */
  readonly #outside = new Map<string, readonly string[] | undefined>();
  /** The event at which the members were last restored. */
  #restoredIndex = -1;

  constructor(private readonly setting: TermSetting) {}

  /**
   * Why a voter of a group, or of the whole system, may have forgotten a term or a vote by now. It completes "It does
   * not count, because …". `claimIndex` is the event at which the term had its first leader.
   */
  current(group: string | undefined, claimIndex: number): string | undefined {
    // Votes that were lost only after a confirmed removal cannot elect a later leader.
    const isAfterChanges =
      this.setting.confirmsRemovals && this.#outside.size === 0 && claimIndex > this.#restoredIndex;
    const lasting = this.#lasting.filter(({ why }) => why !== REPLACED || !isAfterChanges);
    const applies = ({ nodes }: Excuse): boolean =>
      nodes.length === 0 || nodes.some((node) => this.#mayVote(node, group));
    return lasting.find(applies)?.why ?? [...this.#starting.values()][0];
  }

  /** Whether a node may be outside the cluster, where it can lead a cluster of its own. */
  isOutside(node: string): boolean {
    return [...this.#outside.values()].some((nodes) => nodes?.includes(node) ?? true);
  }

  observe(op: Op): void {
    for (const [group, nodes] of Object.entries(groupsNote(op) ?? {}))
      this.#members.set(group, new Set([...(this.#members.get(group) ?? []), ...nodes]));
    const restarted = restartNote(op);
    if (restarted !== undefined && this.setting.oneLeaderPerTerm?.durable === false)
      this.#keep({ why: NOT_DURABLE, nodes: [restarted] });
    const nemesis = nemesisIn(op);
    if (nemesis === undefined) return;
    const needs = this.setting.nemesisTraits[nemesis]?.needs ?? [];
    if (needs.includes('membership')) this.#followMembers(nemesis, op);
    const excuse = op.f === 'start' ? this.#excuseFor(nemesis, needs) : undefined;
    if (excuse === undefined) return;
    if (op.type === 'invoke') {
      this.#starting.set(nemesis, excuse);
      return;
    }
    this.#starting.delete(nemesis);
    // A start that threw may have done anything.
    const fault = op.error === undefined ? faultNote(op.value) : undefined;
    if (nemesis !== 'disk' || fault === undefined) {
      this.#keep({ why: excuse, nodes: fault?.targets ?? [] });
      return;
    }
    // Only the built-in nemesis records what it has damaged.
    const nodes = fault.targets.filter((node) => ranOnDamage(fault, node));
    if (nodes.length > 0) this.#keep({ why: excuse, nodes });
  }

  /** A long run gives the same few excuses thousands of times. */
  #keep(excuse: Excuse): void {
    const isSame = ({ why, nodes }: Excuse): boolean => why === excuse.why && nodes.join() === excuse.nodes.join();
    if (!this.#lasting.some(isSame)) this.#lasting.push(excuse);
  }

  /** A node that is in no group may be an arbiter, or a service that hands out the terms. */
  #mayVote(node: string, group: string | undefined): boolean {
    const members = group === undefined ? undefined : this.#members.get(group);
    if (members === undefined || members.has(node)) return true;
    return ![...this.#members.values()].some((others) => others.has(node));
  }

  #excuseFor(nemesis: string, needs: readonly string[]): string | undefined {
    const { durable, survivesPower, detectsDataLoss } = this.setting.oneLeaderPerTerm ?? {};
    if (needs.includes('disk-damage')) return 'a node may have run on damaged files';
    if (needs.includes('membership') && !detectsDataLoss) return REPLACED;
    if (needs.includes('power-loss') && !survivesPower) return 'the system does not promise to survive a power failure';
    return !durable && harmByName(nemesis, this.setting.nemesisTraits).losesData ? NOT_DURABLE : undefined;
  }

  #followMembers(nemesis: string, { f, type, value, index }: Op): void {
    const healed = isRecord(value) ? value['healed'] : undefined;
    if (f === 'start') this.#outside.set(nemesis, type === 'invoke' ? undefined : faultNote(value)?.targets);
    else if (isRecord(healed) && healed['observed'] === true) {
      this.#outside.delete(nemesis);
      this.#restoredIndex = index;
    }
  }
}
