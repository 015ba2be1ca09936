/** Plays the printed file from the start, and drops the actions that do not work as they are written. */
import { isDeepStrictEqual } from 'node:util';
import { Variation } from '../../serial/variation.js';
import { valueAt } from './data.js';
import { type Drafting, mapSideBySide } from './drafting.js';
import { type Action, partsOf, type Step, type Test, type Value } from './plan/plan.js';
import type { Server } from './plan/server.js';
import { orSetback, Setback } from './plan/setback.js';
import { fileText } from './print/file.js';
import { type Api, importText, strictApi, type WrittenTest } from './written-file.js';

const NEIGHBORS = 3;

export async function rehearsed(drafting: Drafting, tests: readonly Test[]): Promise<readonly Test[]> {
  const { server, sentry } = drafting.run;
  const file = await importText(fileText(tests, { command: '', preamble: '' }, []));
  const api = strictApi({
    send: async (...request) => {
      if (sentry.ruin !== undefined) throw new Setback('cut');
      return await sentry.pass(() => server.send(...request));
    },
  });
  const loginFailure = await failureOf(async () => void (await file.login?.(api)));
  const failuresIn = async ({ name, actions }: Test): Promise<ReadonlyMap<Action, Setback>> => {
    drafting.progress(`playing ${name}`);
    const written = file.tests[name];
    if (written !== undefined && loginFailure === undefined)
      return await new Rehearsal(written, api, server).play(actions);
    return new Map(actions.map((action) => [action, loginFailure ?? new Setback('unsteady')]));
  };

  const suspects = await mapSideBySide(tests, failuresIn);
  const kept: Test[] = [];
  for (const [i, test] of tests.entries()) {
    // The tests may have got in each other's way, so a failure counts only if it also occurs alone.
    const failures = suspects[i]?.size === 0 ? new Map<Action, Setback>() : await failuresIn(test);
    const confirmed = [...failures].filter(([action]) => suspects[i]?.has(action));
    for (const [{ request }, setback] of confirmed) drafting.note(request.operation, setback);
    const actions = test.actions.filter((action) => !confirmed.some(([failed]) => failed === action));
    if (actions.some(({ isJudgedByAnswer }) => isJudgedByAnswer !== true)) kept.push({ ...test, actions });
  }
  return withoutUnsteadyPreludes(kept, drafting);
}

/** A setup that pins would soon fail like the action that pins. */
function withoutUnsteadyPreludes(tests: readonly Test[], drafting: Drafting): readonly Test[] {
  const isUnsteady = ({ value }: Step): boolean =>
    value.kind === 'request' && drafting.setbacks.get(value.operation)?.reason === 'unsteady';
  const dropped = tests.filter(({ prelude }) => prelude.some(isUnsteady));
  for (const { request } of dropped.flatMap(({ actions }) => actions))
    drafting.note(request.operation, new Setback('unsteady', 'its setup does not always work'));
  return tests.filter((test) => !dropped.includes(test));
}

class Rehearsal {
  constructor(
    private readonly test: WrittenTest,
    private readonly api: Api,
    private readonly server: Server,
  ) {}

  /** Returns the actions that have failed. */
  async play(actions: readonly Action[]): Promise<ReadonlyMap<Action, Setback>> {
    const failures = new Map<Action, Setback>();
    const working: Action[] = [];
    for (const action of actions) {
      const failure = this.server.isSpent ? new Setback('cut') : await failureOf(() => this.#alone(action));
      if (failure === undefined) working.push(action);
      else failures.set(action, failure);
    }
    let last = working[0];
    const failure = await failureOf(() => this.#inSequence(working, (action) => (last = action)));
    if (failure !== undefined && last !== undefined) failures.set(last, failure);
    return failures;
  }

  /** An action must succeed on a fresh setup, and change the read. */
  async #alone(action: Action): Promise<void> {
    const id = await this.#setUp();
    const before = await this.test.read(this.api, id);
    await this.test.actions[action.name]?.(this.api, id, 1);
    if (action.isJudgedByAnswer === true) return;
    const after = await this.test.read(this.api, id);
    if (areAlike(before, after, new Variation())) throw new Setback('unsteady', 'it changed nothing');
    if (action.isOnCollection === true || isSwitch(action)) await this.#besideOthers(action, id);
  }

  /** Only one entity may be the favorite, or a verb may reach them all. Rounds would then disturb each other. */
  async #besideOthers({ name }: Action, id: unknown): Promise<void> {
    const variation = new Variation();
    const first = await this.test.read(this.api, id);
    const others = [];
    for (let i = 0; i < NEIGHBORS; i++) others.push(await this.#setUp());
    variation.learn(first, await this.test.read(this.api, id));
    for (const other of others) await this.test.actions[name]?.(this.api, other, 1);
    if (!areAlike(first, await this.test.read(this.api, id), variation))
      throw new Setback('unsteady', 'it changes other entities too');
  }

  /** After other actions, an action may be refused, but the read must still be answered. */
  async #inSequence(actions: readonly Action[], begin: (action: Action) => void): Promise<void> {
    if (actions.length < 2 || this.server.isSpent) return;
    const id = await this.#setUp();
    for (const [i, action] of actions.entries()) {
      begin(action);
      await failureOf(async () => void (await this.test.actions[action.name]?.(this.api, id, i + 1)));
      await this.test.read(this.api, id);
    }
  }

  async #setUp(): Promise<unknown> {
    const id = this.server.newId();
    return valueAt(await this.test.setup?.(this.api, id), ['id']) ?? id;
  }
}

function areAlike(a: unknown, b: unknown, variation: Variation): boolean {
  return isDeepStrictEqual(variation.mask(a), variation.mask(b));
}

/** Whether the action does the same to every entity, as `pin` or `{ featured: true }` does. */
function isSwitch({ request: { operation, path, body } }: Action): boolean {
  const isFixed = ({ kind }: Value): boolean => kind === 'object' || kind === 'constant';
  const hasOneInput = partsOf(path).filter(({ kind }) => kind !== 'text').length === 1;
  return operation.method !== 'DELETE' && hasOneInput && (body === undefined || partsOf(body).every(isFixed));
}

/** The file throws a TypeError if an answer lacks what an earlier one had. */
async function failureOf(work: () => Promise<void>): Promise<Setback | undefined> {
  try {
    return (await orSetback(work)) ?? undefined;
  } catch (error) {
    if (error instanceof TypeError || error instanceof URIError) return new Setback('unsteady', error.message);
    throw error;
  }
}
