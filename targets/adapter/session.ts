import { isUsageError, messageOf } from '../../src/errors.js';
import { changesData, stepsOf } from '../../src/history/changes.js';
import { notData } from '../../src/history/data.js';
import { isRecord } from '../../src/history/is-record.js';
import type { ExactCall } from '../../src/plugin/call-rules.js';
import { opErrorOf } from '../../src/plugin/client-errors.js';
import type { Call, Outcome } from '../../src/plugin/client.js';
import { isLogResult } from '../../src/plugin/log-results.js';
import type { Run } from '../../src/plugin/system.js';
import type { OperationForm } from '../../src/plugin/operation.js';
import { isBuiltInWorkload } from '../../runner/registry/built-ins.js';
import { doubtAboutFailure, resultOf, type Answer } from '../client-file/rules.js';
import type { Operations } from '../client-file/trial-script.js';
import { isConverted, outcomeOf } from '../client-file/values.js';
import { mayBeHandled, throwIfInDoubt, Watch } from '../client-file/watch.js';
import { LoadTrial } from '../load-trial.js';
import { UnservedCalls } from '../second-opinion/unserved.js';

/**
 * An adapter during one run. It translates its calls for the rules of client files. An adapter has promised exact
 * results, so the rules never replace one that is valid as it is: at most, they make its outcome unknown.
 */
export class AdapterSession implements Operations {
  /** The HTTP error status with which the server answers a read of a missing key, if the trial has seen one. */
  missingStatus: number | undefined;
  isOnTrial = false;
  readonly loadTrial: LoadTrial = new LoadTrial(this);
  readonly unserved = new UnservedCalls((call, home) => this.loadTrial.note(call, home));
  /** The operations that have returned something, so that `undefined` is not for lack of a return statement. */
  readonly #returning = new Set<string>();
  /** A plug-in's workload has its own idea of an adapter's results. */
  readonly #knowsResults: boolean;

  constructor(readonly run: Run) {
    this.#knowsResults = isBuiltInWorkload(run.workload);
  }

  has(f: string): boolean {
    return this.run.system.client.operations?.includes(f) === true;
  }

  formOf(f: string): OperationForm {
    return this.run.operations?.[f] ?? {};
  }

  isWrite(call: Call): boolean {
    return changesData(call, this.run.operations);
  }

  /** Whether the rules know what the operation's result means. Any other is recorded as it is. */
  understands(f: string): boolean {
    const { result, refusal } = this.formOf(f);
    return this.#knowsResults ? (result ?? refusal) !== undefined : result === 'ignored';
  }

  /** Makes a call of the load. */
  readonly follow = async (exact: ExactCall, watch = new Watch(undefined)): Promise<Outcome> => {
    let result: unknown;
    try {
      result = await watch.run(exact.perform);
    } catch (error) {
      return this.outcomeOfError(exact, watch, error);
    }
    return this.outcomeOfResult(exact, watch, result);
  };

  outcomeOfError(exact: ExactCall, watch: Watch, error: unknown): Outcome {
    const outcome = exact.outcomeOfError(error);
    const claimsFailure = outcome.type === 'fail' && !exact.onlyReads && this.isWrite(exact.call);
    const doubt = claimsFailure ? doubtAboutFailure(watch, error) : undefined;
    return doubt === undefined ? outcome : { type: 'info', error: opErrorOf(doubt) };
  }

  outcomeOfResult(exact: ExactCall, watch: Watch, returned: unknown): Outcome {
    const { call, onlyReads } = exact;
    if (!this.understands(call.f)) return exact.outcomeOfResult(returned);
    if (returned !== undefined) this.#returning.add(call.f);
    let result: unknown;
    try {
      result = resultOf(this.formOf(call.f), call, this.isWrite(call), this.#answerOf(call, watch, returned));
    } catch (error) {
      return { type: onlyReads ? 'fail' : 'info', error: opErrorOf(error) };
    }
    if (!this.#knowsResults) return exact.outcomeOfResult(result);
    return isConverted(this.formOf(call.f)) ? this.#converted(exact, result) : this.#acknowledged(exact, result);
  }

  /** Throws if the call is in doubt. Only one request counts, because an adapter may ask several nodes. */
  #answerOf(call: Call, watch: Watch, result: unknown): Answer {
    const { decisive } = watch;
    if (decisive === undefined || this.#handles(call, decisive.status, result)) return { result, status: 0 };
    throwIfInDoubt(decisive);
    return { result, status: decisive.status ?? 0 };
  }

  /** An adapter lists no `handledStatuses`. It handles those of which it makes a proper value. */
  #handles(call: Call, status: number | undefined, result: unknown): boolean {
    if (status === undefined || status < 300 || !isConverted(this.formOf(call.f))) return false;
    const isMissing = status === this.missingStatus && !this.isWrite(call);
    const isOrdinary = status < 400 || mayBeHandled(status) || isMissing;
    return isOrdinary && !(this.#conversionOf(call, result) instanceof Error);
  }

  /** Only `false` is a refusal, because an adapter may return anything after a success, even 0. */
  #acknowledged(exact: ExactCall, result: unknown): Outcome {
    const { call } = exact;
    const form = this.formOf(call.f);
    if (form.refusal !== undefined && result === false) return outcomeOf(form, call, false);
    // A number may be the new length of a list, or the new total of a counter.
    return exact.outcomeOfResult(typeof result === 'number' ? result : undefined);
  }

  #converted(exact: ExactCall, result: unknown): Outcome {
    const { call } = exact;
    if (this.#staysExact(call, result)) return exact.outcomeOfResult(result);
    const converted = this.#conversionOf(call, result);
    if (!(converted instanceof Error)) return converted;
    const isDriversOwn = notData(result) !== undefined || (this.isOnTrial && [result].flat().some(isRecord));
    if (isDriversOwn) throw converted;
    // The server may have corrupted the value, which is for the checkers to say.
    return exact.outcomeOfResult(result);
  }

  #staysExact(call: Call, result: unknown): boolean {
    if (isLogResult(this.formOf(call.f).result)) return true;
    if (result !== undefined) return false;
    // A transaction may have filled in the steps that it was given.
    return stepsOf(call) !== undefined || !(this.isOnTrial || this.#returning.has(call.f));
  }

  /** Returns the usage error for a result of the wrong form. An adapter gets no step for a pause. */
  #conversionOf({ f, value }: Call, result: unknown): Outcome | Error {
    try {
      return outcomeOf(this.formOf(f), { f, value }, result);
    } catch (error) {
      return isUsageError(error) ? error : new Error(messageOf(error));
    }
  }
}
