/** Checks the operations that a run uses only beside its usual load, such as `deleteKey`. */
import { clientNodes, type Node } from '../../src/control/cluster.js';
import { messageOf } from '../../src/errors.js';
import { changesData } from '../../src/history/changes.js';
import { DELETE_KEY } from '../../src/history/key-value.js';
import { READ_REPLICA } from '../../src/history/replicas.js';
import type { Client } from '../../src/plugin/client.js';
import { recoveryLimitMs } from '../../src/plugin/limits.js';
import type { Run } from '../../src/plugin/system.js';
import type { TrialStep, Workload } from '../../src/plugin/workload.js';
import { retry } from '../../src/time/retry.js';
import { show } from '../../targets/client-file/mistake.js';
import { isRight, scriptOf, untilLimit, type Operations } from '../../targets/client-file/trial-script.js';
import { closeWithin } from '../../runner/run/record/worker.js';
import { andList } from '../../runner/shared/text.js';
import type { Plan } from '../../runner/store/schema.js';
import { failure, ok, type DoctorFinding } from './finding.js';

export const OPTIONAL = 'optional';
const CALL_MS = 5000;
const PAUSE_MS = 100;
/** The keys and processes look like those of the load, which an adapter may parse, but nothing else counts this far. */
const FAR_NUMBER = 2_100_000_000;

/** The optional operations that a run with this plan would use. */
export function optionalOperations({ deletes, comparesReplicas }: Plan): readonly string[] {
  const operations: string[] = [];
  if (deletes === true) operations.push(DELETE_KEY);
  if (comparesReplicas === true) operations.push(READ_REPLICA);
  return operations;
}

/** Plays the workload's trial of these operations at each node. Its keys stay out of the history. */
export async function checkOptional(
  run: Run,
  workload: Workload,
  names: readonly string[],
  signal: AbortSignal,
): Promise<DoctorFinding> {
  const trial = new OptionalTrial(run, workload, names, signal);
  for (const node of clientNodes(run.cluster)) {
    const problem = await trial.problemAt(node);
    if (problem !== undefined) return problem;
  }
  return ok(OPTIONAL, `${andList(names)} worked at every node`);
}

class OptionalTrial {
  readonly #operations: Operations;
  readonly #script: readonly TrialStep[];
  #attempts = 0;
  /** The advice of the step that has last given a wrong answer. */
  #hint: string | undefined;

  constructor(
    private readonly run: Run,
    workload: Workload,
    names: readonly string[],
    private readonly signal: AbortSignal,
  ) {
    this.#operations = {
      has: (f) => names.includes(f) || workload.operations[f]?.optional !== true,
      formOf: (f) => workload.operations[f] ?? {},
      isWrite: (call) => changesData(call, workload.operations),
    };
    // The other checks cover the plain reads.
    const isNeeded = (step: TrialStep): boolean => step.needs !== undefined || this.#operations.isWrite(step);
    this.#script = scriptOf(workload, this.#operations).filter(isNeeded);
  }

  async problemAt(node: Node): Promise<DoctorFinding | undefined> {
    const { clock, system } = this.run;
    const patience = clock.within(recoveryLimitMs(system), this.signal);
    try {
      await retry(() => this.#play(node, patience), { clock, signal: patience, pauseMs: PAUSE_MS });
      return undefined;
    } catch (error) {
      this.signal.throwIfAborted();
      return failure(OPTIONAL, messageOf(error), this.#hint ?? 'Fix this operation, or remove it from the adapter.');
    }
  }

  async #play(node: Node, patience: AbortSignal): Promise<void> {
    const { run } = this;
    const process = FAR_NUMBER + this.#attempts++;
    const context = { process, thread: clientNodes(run.cluster).indexOf(node) % run.concurrency, node };
    const client = await this.#inTime((signal) => run.system.client.open(context, run, signal));
    try {
      for (const step of this.#script) await this.#expect(client, node, `k${process}`, step, patience);
    } finally {
      await closeWithin(CALL_MS, client, run.clock);
    }
  }

  /** A read is repeated, because the node may lag. */
  async #expect(client: Client, node: Node, key: string, step: TrialStep, patience: AbortSignal): Promise<void> {
    const { f, value, expected, when } = step;
    for (;;) {
      const outcome = await this.#inTime((signal) => client.invoke({ f, key, value }, signal));
      if (outcome.type !== 'ok')
        throw new Error(`${f} failed at ${node.name}: ${outcome.error.message ?? outcome.error.code}`);
      if (isRight(this.#operations, step, outcome.value)) return;
      if (patience.aborted) {
        this.#hint = step.hint;
        throw new Error(
          `${f} at ${node.name} returned ${show(outcome.value)} instead of ${show(expected?.[0])} ${when}`,
        );
      }
      await this.run.clock.sleep(PAUSE_MS, this.signal);
    }
  }

  #inTime<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    return untilLimit(this.run.clock.within(CALL_MS, this.signal), work);
  }
}
