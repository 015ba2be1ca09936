import { faultsOf, type RecordedFault } from '../../src/history/faults.js';
import type { TraitsByNemesis } from '../../src/history/harm.js';
import { History } from '../../src/history/history.js';
import type { Key, Op, Operation } from '../../src/history/op.js';
import type { OperationList } from '../../src/history/operation-list.js';
import { NodeNames, PLAIN_NAMES } from '../store/node-names.js';
import type { StoredPlan } from '../store/schema.js';
import { powerCutsOf, type NodeCut } from './power-cuts.js';
import { spansOf, type Spans } from './spans.js';

/** The history of a run with what judging and reports derive from it. Each part is derived once, at its first use. */
export class AnalyzedHistory {
  readonly recorded: History;
  readonly #traits: TraitsByNemesis | undefined;
  readonly #names: NodeNames;
  #byKey: ReadonlyMap<Key | undefined, readonly Operation[]> | undefined;
  #faults: readonly RecordedFault[] | undefined;
  #spans: Spans | undefined;
  #powerCuts: readonly NodeCut[] | undefined;

  /** `traits` comes from the run's plan. Reports pass `names` for the labels of the spans. */
  constructor(history: History, traits: TraitsByNemesis | undefined, names = PLAIN_NAMES) {
    this.recorded = history;
    this.#traits = traits;
    this.#names = names;
  }

  /** Throws FaultlineError `history-pairing` for a malformed history. */
  static from(ops: readonly Op[], traits?: TraitsByNemesis): AnalyzedHistory {
    return new AnalyzedHistory(History.from(ops), traits);
  }

  /** The history of a run for a report, which calls the nodes by the user's names. */
  static forReport(history: History, plan: StoredPlan): AnalyzedHistory {
    return new AnalyzedHistory(history, plan.nemesisTraits, NodeNames.ofPlan(plan));
  }

  /** The events of the nemeses, the monitor and the runner. */
  get notes(): readonly Op[] {
    return this.recorded.notes;
  }

  get clients(): OperationList {
    return this.recorded.clients;
  }

  get ops(): readonly Op[] {
    return this.recorded.ops;
  }

  /** All operations of the clients, the nemeses and the runner, in order of invocation. */
  get operations(): readonly Operation[] {
    return this.recorded.operations;
  }

  /** In order of invocation. */
  get clientOperations(): readonly Operation[] {
    return this.recorded.clientOperations();
  }

  /** The client operations on each key, in order of invocation. */
  get byKey(): ReadonlyMap<Key | undefined, readonly Operation[]> {
    this.#byKey ??= this.recorded.byKey();
    return this.#byKey;
  }

  /** In the order in which they began. */
  get faults(): readonly RecordedFault[] {
    this.#faults ??= faultsOf(this.recorded, this.#traits).faults;
    return this.#faults;
  }

  get spans(): Spans {
    this.#spans ??= spansOf(this.ops, this.faults, this.#names);
    return this.#spans;
  }

  get powerCuts(): readonly NodeCut[] {
    this.#powerCuts ??= powerCutsOf(this.ops, this.faults);
    return this.#powerCuts;
  }
}
