import type { Node } from '../../../src/control/cluster.js';
import type { ClaimNote } from '../../../src/history/notes.js';
import { claimsIn } from '../../../src/plugin/groups.js';
import type { NodeStatus, Run, System } from '../../../src/plugin/system.js';
import { defined } from '../../shared/defined.js';
import { interceptRestarts } from './intercept-restarts.js';
import type { Recorder } from './recorder.js';

/** The moment at which a node was asked: how often it had been restarted, and how many claims had been seen. */
interface Moment {
  readonly restarts: number;
  readonly seen: number;
}

/**
 * Notes the first time that a node claims to lead a term in each of its lives. It sees the answers to all requests
 * that others send through `system`.
 *
 * A status may read the role and the term at different moments, and so pair a role with a term that it never had. So
 * a new claim is asked for again, and counts only if it comes back. Terms never return, so one of the two roles was
 * then read within that term.
 */
export class ClaimWatch {
  /** The system, with a `status` that is observed. */
  readonly system: System;
  #recorder: Recorder | undefined;
  /** The claims that have been seen, each with the number of those before it. */
  readonly #seen = new Map<string, number>();
  readonly #noted = new Set<string>();
  /** How often the run has restarted each node. Counted only where it is needed. */
  readonly #restarts = new Map<string, number>();
  /** The nodes whose status has a `life`. */
  readonly #withLife = new Set<string>();
  /** The nodes that have reported groups. While one restarts, it may report its role before its groups. */
  readonly #withGroups = new Set<string>();

  constructor(system: System) {
    const ask = system.status?.bind(system);
    const askAndObserve = (node: Node, run: Run, signal: AbortSignal) => {
      const asked = { restarts: this.#restartsOf(node), seen: isSimulated(run) ? Infinity : this.#seen.size };
      const answer = Promise.resolve(ask?.(node, run, signal));
      // The caller handles a rejection, and a history that cannot be written fails again at the next event.
      const hasNewClaim = answer.then((known) => known && this.#observe(node, known, asked)).catch(() => false);
      return { answer, hasNewClaim };
    };
    const status: System['status'] = (node, run, signal) => {
      const { answer, hasNewClaim } = askAndObserve(node, run, signal);
      // A further request or a later promise would reorder the events of a simulation.
      if (isSimulated(run)) return answer;
      // The caller waits, because it may kill a new leader as soon as it knows of it.
      return hasNewClaim.then(async (isNew) => {
        if (isNew === true) await askAndObserve(node, run, signal).hasNewClaim;
        return answer;
      });
    };
    this.system = ask === undefined ? system : { ...system, status };
  }

  /** Begins to take notes. Call it once the cluster has formed: until then, a node may lead a cluster of its own. */
  start(nodes: readonly Node[], recorder: Recorder): void {
    const seesRestarts = nodes.map((node) => this.#countRestarts(node)).every(Boolean);
    // A system that is not durable may reuse a term after a restart, so its claims mean nothing without the restarts.
    if (seesRestarts || this.system.durable !== false) this.#recorder = recorder;
  }

  /** Ignores the answers that are still on their way. */
  stop(): void {
    this.#recorder = undefined;
  }

  /** Returns false if the node's restarts cannot be observed. */
  #countRestarts(node: Node): boolean {
    // It may be back and answer before `restart` is called, so one life would pass for two.
    if (node.restartsByItself === true) return false;
    const counted = async (restart: () => Promise<void>): Promise<void> => {
      if ((await node.state()) === 'stopped') {
        this.#restarts.set(node.name, this.#restartsOf(node) + 1);
        this.#recorder?.note('monitor', 'restart', { node: node.name });
      }
      return restart();
    };
    return interceptRestarts(node, (restart) =>
      this.#withLife.has(node.name) && this.system.durable !== false ? restart() : counted(restart),
    );
  }

  #restartsOf({ name }: Node): number {
    return this.#restarts.get(name) ?? 0;
  }

  /** Returns whether the status has a claim that is seen for the first time. */
  #observe(node: Node, status: NodeStatus, asked: Moment): boolean {
    const { life, groups } = status;
    if (life !== undefined) this.#withLife.add(node.name);
    if (groups !== undefined) this.#withGroups.add(node.name);
    else if (this.#withGroups.has(node.name)) return false;
    // An answer that straddles a restart may come from either life.
    const isPlaced = life === undefined && asked.restarts === this.#restartsOf(node);
    const restarts = isPlaced ? asked.restarts : undefined;
    const seenBefore = this.#seen.size;
    for (const { group, term } of claimsIn(node.name, status)) {
      if (term === undefined || term === '') continue;
      this.#note({ node: node.name, term: String(term), ...defined({ group, life, restarts }) }, asked);
    }
    return this.#seen.size > seenBefore;
  }

  #note(claim: ClaimNote, asked: Moment): void {
    const key = JSON.stringify(claim);
    if (this.#recorder === undefined || this.#noted.has(key)) return;
    const isConfirmed = this.#seen.getOrInsert(key, this.#seen.size) < asked.seen;
    if (!isConfirmed) return;
    this.#noted.add(key);
    this.#recorder.note('monitor', 'claim', claim);
  }
}

/** A simulated program answers in one step, so its claims need no confirmation. */
function isSimulated({ cluster }: Run): boolean {
  return cluster.exchange !== undefined;
}
