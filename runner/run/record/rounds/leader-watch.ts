import { setMaxListeners } from 'node:events';
import { leaderNote } from '../../../../src/history/notes.js';
import type { Op } from '../../../../src/history/op.js';
import { compareTerms } from '../../../../src/history/terms.js';
import { leadersByStatus } from '../../../../src/plugin/leaders.js';
import { leaderLimitMs } from '../../../../src/plugin/limits.js';
import type { NodeStatus, System, Run } from '../../../../src/plugin/system.js';
import { whoLeads } from '../../../../src/plugin/who-leads.js';
import { stretched } from '../../../../src/time/timeout-factor.js';

/** After the first elections, a loser may claim to lead for a moment. */
const SETTLE_MS = 1000;

/** Follows the leader through a round, in which deposed leaders may still claim the role. */
export class LeaderWatch {
  /** Whether the system has ever named a leader, as its only one. */
  hasSeen = false;
  /** The node that `current` last found, even if it is gone by now. */
  latest: string | undefined;
  /** The nodes that claimed to lead besides the one that `current` last returned. */
  rivals: readonly string[] = [];
  #isSharded = false;
  /** Set once `status` has agreed with `primaries`. Unlike that, it need not wait for paused nodes. */
  #trustsStatus = false;
  #claims: readonly string[] = [];
  #leader: string | undefined;
  #term: string | undefined;
  /** The leaders that the monitor has noted. It keeps looking when no step waits for an election. */
  readonly noted: { readonly node: string; readonly timeNs: number }[] = [];

  /** With the run of a group's scope, it follows the leader of that group. */
  constructor(private readonly run: Run) {}

  observe(op: Op): void {
    const note = leaderNote(op);
    if (note === undefined || note.group !== this.run.scope?.name) return;
    this.noted.push({ node: note.node, timeNs: note.since ?? op.time });
  }

  /** Forgets the newest term, which a faulty system may have lost too. */
  reset(): void {
    [this.#claims, this.#leader, this.#term] = [[], undefined, undefined];
  }

  /** Call it before any fault. If several nodes keep leading, as with shards, none counts as the leader. */
  async detectShards(signal: AbortSignal): Promise<void> {
    if (this.rivals.length === 0) return;
    await this.run.clock.sleep(SETTLE_MS, signal);
    await this.current(signal);
    if (this.rivals.length === 0) return;
    [this.#isSharded, this.hasSeen, this.rivals, this.latest] = [true, false, [], undefined];
  }

  /** Returns the node that leads now. Among several, the one that began to claim it last counts. */
  async current(signal: AbortSignal): Promise<string | undefined> {
    if (this.#isSharded) return undefined;
    const { claims, statuses, absent } = await this.#ask(signal);
    if (!this.#trustsStatus) {
      const { leader, others = [] } = await whoLeads(this.run, signal);
      this.rivals = others;
      this.hasSeen ||= leader !== null;
      this.latest = leader ?? this.latest;
      this.#trustsStatus = leader === claims[0];
      if (!this.#trustsStatus) return leader ?? undefined;
    }
    const leader =
      claims.find((name) => !this.#claims.includes(name)) ?? claims.find((name) => name === this.#leader) ?? claims[0];
    this.#claims = [...claims, ...this.#claims.filter((name) => absent.has(name))];
    this.#leader = leader;
    this.latest = leader ?? this.latest;
    this.rivals = claims.filter((name) => name !== leader);
    this.#term = statuses.get(leader ?? '')?.term ?? this.#term;
    return leader;
  }

  async #ask(signal: AbortSignal) {
    const { system, clock, cluster } = this.run;
    const statuses = new Map<string, NodeStatus>();
    const absent = new Set<string>();
    const ask: NonNullable<System['status']> = async (node, run, inTime) => {
      if ((await node.state()) !== 'running') return void absent.add(node.name);
      const status = await system.status?.(node, run, inTime);
      const isOutdated = status?.term !== undefined && compareTerms(status.term, this.#term ?? status.term) < 0;
      if (status === undefined || isOutdated) return undefined;
      statuses.set(node.name, status);
      return status;
    };
    const deadline = new AbortController();
    // Every node's request listens to this signal.
    setMaxListeners(0, deadline.signal);
    const cancel = clock.after(stretched(leaderLimitMs(system)), () => deadline.abort());
    const named = await leadersByStatus(ask, this.run, deadline.signal).catch(() => []);
    cancel();
    signal.throwIfAborted();
    const claims = named.filter((name) => !absent.has(name) && cluster.nodes.some((node) => node.name === name));
    return { claims, statuses, absent };
  }
}
