/**
 * The local states of individual nodes. A node's behavior depends only on its own past, so each local state gets an ID,
 * and the real core executes each step from it only once, however many cluster states contain it. The core mutates its
 * state and keeps deferred actions in closures, so replicas are never copied. To take a new step, a replica is rebuilt
 * from its disk at startup and its inputs since.
 */
import {
  compareBallots,
  createReplica,
  type Ballot,
  type NodeId,
  type ReplicaState,
  type Slot,
  type WalRecord,
} from '../../core/index.js';
import { compact, highestBallot } from './disk.js';
import type { Facts } from './facts.js';
import { brokenByNode, brokenByStage } from './node-invariants.js';
import { replicaText } from './replica-text.js';
import { configOf, firstRecords, type ReplicaScope } from './scope.js';
import { replicaSummary } from './text.js';
import { rebuild, takeTurn, type Input, type Stage } from './turn.js';

/** A state of one node. */
export interface Local {
  readonly node: NodeId;
  /** The incarnation number. */
  readonly life: number;
  /** The disk contents at startup and the inputs since, or undefined if the node is down. */
  readonly start: { readonly records: readonly WalRecord[]; readonly inputs: readonly Input[] } | undefined;
  readonly disk: readonly WalRecord[];
  /** A one-line description for traces. */
  readonly summary: string;
  /** The ballot in which it campaigns or leads. */
  readonly proposer: { readonly kind: 'candidate' | 'leader'; readonly ballot: Ballot } | undefined;
  readonly chosenUpTo: Slot;
  /** Whether it can start an election. */
  readonly stands: boolean;
  /** The applied commands as JSON, by slot. */
  readonly applied: ReadonlyMap<Slot, string>;
  /** Describes a violation of a single-node invariant, if any. */
  readonly broken: string | undefined;
}

/** One way in which a step of a node may end. */
export interface Outcome {
  /** The ID of the resulting state. */
  readonly to: number;
  /** The numbers of the facts that it produces. */
  readonly facts: readonly number[];
  /** If the node crashed during a write, the number of the turn's records that reached the disk. */
  readonly crashedAfter: number | undefined;
}

/** All node states discovered so far, by ID. */
export class Locals {
  readonly #locals: Local[] = [];
  readonly #numbers = new Map<string, number>();

  constructor(
    readonly scope: ReplicaScope,
    readonly facts: Facts,
  ) {}

  /** Looks up a state by its ID. */
  at(number: number): Local {
    const local = this.#locals[number];
    if (local === undefined) throw new RangeError(`there is no state ${number}`);
    return local;
  }

  /** Returns a node's initial state. */
  first(node: NodeId): number {
    return this.#start(node, 1, compact(firstRecords(this.scope)));
  }

  /** Returns the state after a crash, in which only the disk remains. */
  crash(number: number): number {
    const { node, life, disk } = this.at(number);
    return this.#down(node, life, disk, undefined);
  }

  /** Returns the state after a restart. */
  restart(number: number): number {
    const { node, life, disk } = this.at(number);
    return this.#start(node, life + 1, disk);
  }

  /** Returns all outcomes of an input: first the complete turn, then each possible crash during its writes. */
  take(number: number, input: Input): readonly Outcome[] {
    const local = this.at(number);
    const { node, life, start } = local;
    if (start === undefined) throw new Error(`node ${node} is down`);
    const replica = rebuild(configOf(this.scope, node, life), start.records, start.inputs);
    const before = replica.promised;
    let stages: readonly Stage[];
    try {
      stages = takeTurn(replica, input);
    } catch (error) {
      return [
        {
          to: this.#down(node, life, local.disk, `Core assertion failed: ${(error as Error).message}`),
          facts: [],
          crashedAfter: undefined,
        },
      ];
    }
    const broken = this.#internal(
      local.broken ??
        (compareBallots(replica.promised, before) < 0 ? `Promises: node ${node} lowers its promise` : undefined) ??
        brokenByStage(node, local.disk, stages),
    );
    const records = stages.flatMap((stage) => stage.records);
    const whole = this.#up(
      node,
      life,
      { records: start.records, inputs: [...start.inputs, input] },
      compact([...local.disk, ...records]),
      replica,
      broken,
    );
    const ways: Outcome[] = [
      {
        to: whole,
        facts: stages.flatMap((stage) => this.#factsOf(node, stage.said, stage.records)),
        crashedAfter: undefined,
      },
    ];
    stages.forEach((_, i) => ways.push(...this.#torn(local, stages.slice(0, i + 1), broken)));
    return ways;
  }

  /** Returns the outcomes in which the node crashes partway through the write of the last stage. */
  #torn({ node, life, disk }: Local, stages: readonly Stage[], broken: string | undefined): readonly Outcome[] {
    const done = stages.slice(0, -1);
    const last = stages.at(-1) as Stage;
    const durable = done.flatMap(({ records }) => records);
    return last.records.map((_, kept) => {
      const part = last.records.slice(0, kept);
      return {
        to: this.#down(node, life, compact([...disk, ...durable, ...part]), broken),
        facts: [
          ...done.flatMap((stage) => this.#factsOf(node, stage.said, stage.records)),
          ...this.#factsOf(node, last.said, part),
        ],
        crashedAfter: durable.length + kept,
      };
    });
  }

  #start(node: NodeId, life: number, records: readonly WalRecord[]): number {
    const replica = createReplica(configOf(this.scope, node, life), { records }, 0);
    const forgot =
      compareBallots(replica.promised, highestBallot(records)) < 0
        ? `Promises: node ${node} forgot its promise when it restarted`
        : undefined;
    return this.#up(node, life, { records, inputs: [] }, records, replica, this.#internal(forgot));
  }

  #up(
    node: NodeId,
    life: number,
    start: NonNullable<Local['start']>,
    disk: readonly WalRecord[],
    replica: ReplicaState,
    before: string | undefined,
  ): number {
    const { role, log } = replica;
    const wrong = brokenByNode(replica);
    const broken = wrong.outcome ?? before ?? this.#internal(wrong.internal);
    // The core's set of seen forwards is private, but the forwards received carry the same information.
    const forwards = start.inputs
      .flatMap((input) =>
        input.kind === 'message' && input.message.type === 'forward'
          ? [JSON.stringify([input.from, input.message])]
          : [],
      )
      .sort();
    const applied = new Map(
      log
        .acceptedFrom(log.first)
        .filter(({ slot }) => slot <= replica.applied)
        .map(({ slot, command }) => [slot, JSON.stringify(command)]),
    );
    return this.#number(
      JSON.stringify([node, life, disk, replicaText(replica), [...new Set(forwards)], broken]),
      () => ({
        node,
        life,
        start,
        disk,
        summary: replicaSummary(replica),
        proposer:
          role.kind === 'leader' || role.kind === 'candidate' ? { kind: role.kind, ballot: role.ballot } : undefined,
        chosenUpTo: log.chosenUpTo,
        stands: role.kind === 'follower' || role.kind === 'pre-candidate',
        applied,
        broken,
      }),
    );
  }

  #down(node: NodeId, life: number, disk: readonly WalRecord[], broken: string | undefined): number {
    return this.#number(JSON.stringify([node, life, disk, broken]), () => ({
      node,
      life,
      start: undefined,
      disk,
      summary: 'down',
      proposer: undefined,
      chosenUpTo: 0,
      stands: false,
      applied: new Map(),
      broken,
    }));
  }

  #factsOf(node: NodeId, said: Stage['said'], records: readonly WalRecord[]): readonly number[] {
    const facts: number[] = [];
    for (const effect of said) {
      if (effect.kind === 'reply') {
        const { reply, requestId: request } = effect;
        if (reply.ok) facts.push(this.facts.numberOf({ kind: 'acknowledged', request }));
        else if (reply.definite && reply.code !== 'cas-mismatch')
          facts.push(this.facts.numberOf({ kind: 'refused', request }));
      } else if (this.#mayArrive(effect.message.type))
        facts.push(this.facts.numberOf({ kind: 'sent', from: node, to: effect.to, message: effect.message }));
    }
    for (const record of records) {
      if (record.type === 'accepted')
        facts.push(
          this.facts.numberOf({
            kind: 'vote',
            node,
            slot: record.slot,
            ballot: record.ballot,
            command: record.command,
          }),
        );
    }
    return facts;
  }

  /** Heartbeat acknowledgments are dropped. They affect only reads, leases and timeouts, which the model omits. */
  #mayArrive(type: string): boolean {
    return type !== 'heartbeat-ack' && (type !== 'heartbeat' || this.scope.heartbeats);
  }

  #internal(broken: string | undefined): string | undefined {
    return this.scope.outcomesOnly ? undefined : broken;
  }

  #number(text: string, make: () => Local): number {
    let number = this.#numbers.get(text);
    if (number === undefined) {
      number = this.#locals.length;
      this.#locals.push(make());
      this.#numbers.set(text, number);
    }
    return number;
  }
}
