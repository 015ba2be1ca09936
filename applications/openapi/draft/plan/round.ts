/** Evaluates the values of a plan against the server, as the printed file would. */
import { jsonOf } from '../../../../src/history/json.js';
import type { AppResponse } from '../../../../src/plugin/app-tests.js';
import { isScalar, valueAt } from '../data.js';
import { helperNamed, type HelperName } from './helpers.js';
import { contentTypeOf, type Request, type Step, stepsOf, type Value } from './plan.js';
import type { Sentry } from './sentry.js';
import { endsCall, isOk, type Server } from './server.js';
import { Setback } from './setback.js';

/** The `n` of every probe. */
const N = 1;
/** A generated value of this length occurs in no data of others. */
const MARK_LENGTH = 8;
/** With such a segment, a path would name a collection or a parent instead of an entity. */
const STRAY_SEGMENT = /\/\/|\/(\.|%2e){1,2}(\/|\?|$)/i;

/** What all rounds share, like `login` in the file. */
export class Run {
  readonly entityPaths = new Set<unknown>();
  readonly shared: Round;

  constructor(
    readonly server: Server,
    readonly sentry: Sentry,
  ) {
    this.shared = new Round(this);
  }
}

export class Round {
  readonly id: string;
  readonly #steps = new Map<string, Promise<unknown>>();
  readonly #marks: string[];

  constructor(private readonly run: Run) {
    this.id = run.server.newId();
    this.#marks = [this.id];
  }

  /** Whether the data has a value that was made for this round alone. */
  isMarked(data: unknown): boolean {
    const json = jsonOf(data ?? null).toLowerCase();
    return this.#marks.some((mark) => json.includes(mark.toLowerCase()));
  }

  /** Takes the steps that the values need. */
  async prepare(values: readonly Value[]): Promise<void> {
    for (const step of stepsOf(values)) await this.evaluate(step);
  }

  /** Sends the request, and returns its response whatever the status. */
  async send(request: Request): Promise<AppResponse> {
    const { operation, path, body } = request;
    const target = String(await this.evaluate(path));
    if (STRAY_SEGMENT.test(target)) throw new Setback('lost', 'its id does not fit into a path');
    const type = contentTypeOf(request);
    const options = type === undefined ? {} : { headers: { 'content-type': type } };
    const content = body && (await this.evaluate(body));
    const { server, sentry } = this.run;
    return await sentry.watch(request, () => server.send(operation.method, target, content, options));
  }

  /** Gives a step the response that its request has already got. */
  record(step: Step, value: unknown): void {
    this.#steps.set(step.name, Promise.resolve(value));
  }

  async evaluate(value: Value): Promise<unknown> {
    switch (value.kind) {
      case 'constant':
        return value.value;
      case 'id':
        return this.id;
      case 'n':
        return (N % (value.modulo ?? Infinity)) + value.plus;
      case 'cycle':
        return value.options[N % value.options.length];
      case 'text':
        return (await this.#all(value.parts)).map(textOf).join('');
      case 'list':
        return await this.#all(value.items);
      case 'object': {
        const values = await this.#all(value.entries.map(([, entry]) => entry));
        return Object.fromEntries(value.entries.map(([name], i) => [name, values[i]]));
      }
      case 'pick':
        return valueAt(await this.evaluate(value.from), value.at);
      case 'call':
        return this.#call(value.helper, await this.#all(value.inputs));
      case 'request':
        return await this.#answerTo(value);
      case 'step':
        return await (value.isShared ? this.run.shared : this).#once(value);
    }
  }

  async #all(values: readonly (string | Value)[]): Promise<unknown[]> {
    const results = [];
    for (const value of values) results.push(typeof value === 'string' ? value : await this.evaluate(value));
    return results;
  }

  #call(helper: HelperName, inputs: readonly unknown[]): unknown {
    if (helper === 'encode') inputs.forEach(textOf);
    let result;
    try {
      result = helperNamed(helper).run(...inputs);
    } catch {
      throw new Setback('lost', 'an answer has an unexpected form');
    }
    if (helper === 'shaped' && String(result).length >= MARK_LENGTH) this.#marks.push(String(result));
    return result;
  }

  /** A read may be refused, as after a deletion. A write in a step must succeed. */
  async #answerTo(request: Request): Promise<unknown> {
    const response = await this.send(request);
    if (request.operation.method !== 'GET' && !isOk(response)) throw new Setback('orphan', response);
    if (endsCall(response)) throw new Setback('lost', response);
    return request.isWhole === true ? response : response.body;
  }

  #once(step: Step): Promise<unknown> {
    const result = this.#steps.get(step.name) ?? this.#take(step);
    this.#steps.set(step.name, result);
    // The next probe may have more luck with a shared step.
    result.catch(() => this.#steps.delete(step.name));
    return result;
  }

  async #take({ after, value, isNew }: Step): Promise<unknown> {
    if (after !== undefined) await this.evaluate(after);
    const result = await this.evaluate(value);
    if (isNew !== true) return result;
    if (this.run.entityPaths.has(result)) throw new Setback('lost', 'two calls returned the same entity');
    this.run.entityPaths.add(result);
    return result;
  }
}

function textOf(value: unknown): string {
  if (!isScalar(value) || value === '') throw new Setback('lost', 'an answer has no id');
  return String(value);
}
