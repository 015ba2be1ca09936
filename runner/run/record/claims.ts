import type { Node } from '../../../src/control/cluster.js';
import type { ClaimNote } from '../../../src/history/notes.js';
import { claimsIn } from '../../../src/plugin/groups.js';
import type { NodeStatus, System } from '../../../src/plugin/system.js';
import { defined } from '../../shared/defined.js';
import { interceptRestarts } from './intercept-restarts.js';
import type { Recorder } from './recorder.js';

/**
 * Notes the first time that a node claims to lead a term in each of its lives. It sends no requests, but sees the
 * answers to all that others send through `system`.
 */
export class ClaimWatch {
  /** The system, with a `status` that is observed. */
  readonly system: System;
  #recorder: Recorder | undefined;
  readonly #noted = new Set<string>();
  /** How often the run has restarted each node. Counted only where it is needed. */
  readonly #restarts = new Map<string, number>();
  /** The nodes whose status has a `life`. */
  readonly #withLife = new Set<string>();
  /** The nodes that have reported groups. While one restarts, it may report its role before its groups. */
  readonly #withGroups = new Set<string>();

  constructor(system: System) {
    const ask = system.status?.bind(system);
    const status: System['status'] = (node, run, signal) => {
      const restarts = this.#restartsOf(node);
      const answer = Promise.resolve(ask?.(node, run, signal));
      // The caller gets the original promise, because a later one could reorder the events of a simulation. It also
      // handles a rejection, and a history that cannot be written fails again at the next event.
      answer.then((known) => known && this.#observe(node, known, restarts)).catch(() => undefined);
      return answer;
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

  #observe(node: Node, status: NodeStatus, restartsWhenAsked: number): void {
    const { life, groups } = status;
    if (life !== undefined) this.#withLife.add(node.name);
    if (groups !== undefined) this.#withGroups.add(node.name);
    else if (this.#withGroups.has(node.name)) return;
    // An answer that straddles a restart may come from either life.
    const isPlaced = life === undefined && restartsWhenAsked === this.#restartsOf(node);
    const restarts = isPlaced ? restartsWhenAsked : undefined;
    for (const { group, term } of claimsIn(node.name, status)) {
      if (term === undefined || term === '') continue;
      this.#note({ node: node.name, term: String(term), ...defined({ group, life, restarts }) });
    }
  }

  #note(claim: ClaimNote): void {
    const key = JSON.stringify(claim);
    if (this.#recorder === undefined || this.#noted.has(key)) return;
    this.#noted.add(key);
    this.#recorder.note('monitor', 'claim', claim);
  }
}
