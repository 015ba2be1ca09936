/**
 * Status 202 says that the work of an action is still to be done. If a run never sees that work, all its rounds agree
 * in a state from before their jobs, and a lost job cannot show.
 */
import { jsonOf } from '../../src/history/json.js';
import type { Operation } from '../../src/history/op.js';
import { dueNsAfter, type Course } from '../judge/unreadable.js';
import { isAction, isWrite, requestsOf, statusOf } from '../round.js';
import { columnsOf } from './fields.js';
import { changedNsOf, idOf, lateReadsOf, stateOf, type Reference, type References } from './references.js';
import { fieldOf, isObject, Variation } from './variation.js';

const ACCEPTED = 202;

export class PromisedJobs {
  /** By action, the least time after which one of its jobs was seen to be done. It is Infinity if none was. */
  readonly #lengthsNs = new Map<string, number>();

  /** `serial` includes the references that lag. */
  constructor(
    private readonly serial: readonly Reference[],
    private readonly references: References,
    private readonly course: Course,
  ) {
    for (const reference of serial) {
      for (const call of reference.calls.filter(promisesJob)) {
        const knownNs = this.#lengthsNs.get(call.invoke.f) ?? Infinity;
        this.#lengthsNs.set(call.invoke.f, Math.min(knownNs, this.#doneAfterNs(call, reference)));
      }
    }
  }

  /** The actions of which no job was seen to be done. */
  get unseen(): readonly string[] {
    return [...this.#lengthsNs].filter(([, lengthNs]) => lengthNs === Infinity).map(([f]) => f);
  }

  /** The references whose jobs have not had their time, and that can be read again. */
  get awaited(): readonly Reference[] {
    return this.serial.filter((one) => one.isUntouched && one.calls.some(promisesJob) && !this.#hasHadTime(one));
  }

  #hasHadTime({ round, calls, read }: Reference): boolean {
    const lengthsNs = calls.filter(promisesJob).map(({ invoke }) => this.#lengthsNs.get(invoke.f) ?? Infinity);
    const changedNs = changedNsOf(round);
    return read.invoke.time >= Math.min(changedNs + Math.max(...lengthsNs), dueNsAfter(this.course, changedNs));
  }

  /** A quick job ends before the first read. Then only the state that it has left can show that it is done. */
  #doneAfterNs(call: Operation, reference: Reference): number {
    const { references } = this;
    const reads = lateReadsOf(reference.round).filter(({ invoke }) => invoke.index <= reference.read.invoke.index);
    const [first = reference.read] = reads;
    if (call === reference.calls.at(-1) && this.#hasMovedOn(call, first)) return 0;
    const changed = reads.find((read) => !references.areAlike(read, first));
    // The change may be due to any job of the round, so the time counts from the first.
    const { invoke } = reference.calls.find(promisesJob) ?? call;
    return changed === undefined ? Infinity : changed.invoke.time - invoke.time;
  }

  /** Whether the entity is gone, or has lost a text with which the action returned it, such as `status: "queued"`. */
  #hasMovedOn(call: Operation, read: Operation): boolean {
    const [unchanged] = this.references.of([]);
    if (unchanged !== undefined && (statusOf(read) ?? 0) >= 400 && (statusOf(unchanged.read) ?? 0) < 400) return true;
    const answer = stateOf(call);
    if (!isObject(answer) || idOf(call) === undefined) return false;
    const objects = [...columnsOf(stateOf(read)).values()].flat().filter(isObject);
    const entity = objects.find((one) => jsonOf(fieldOf(one, 'id') ?? null) === idOf(call));
    const before = new Variation().mask(answer);
    const after = new Variation().mask(entity);
    if (!isObject(before) || !isObject(after)) return false;
    const hasChanged = (name: string): boolean =>
      typeof before[name] === 'string' && name in after && after[name] !== before[name];
    return Object.keys(before).some(hasChanged);
  }
}

/** A test that names the status in `answeredBy` expects no job. */
function promisesJob(call: Operation): boolean {
  const promises = requestsOf(call).filter((request) => request.status === ACCEPTED && isWrite(request));
  return isAction(call) && promises.some(({ isExpected }) => isExpected !== true);
}
