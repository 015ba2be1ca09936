/** Plays the printed file from the start, and drops the actions that do not work as they are written. */
import { isDeepStrictEqual } from 'node:util';
import { Variation } from '../../../deployed/application/serial/variation.js';
import { valueAt } from './data.js';
import { type Drafting, mapSideBySide } from './drafting.js';
import type { Test } from './plan/plan.js';
import { orSetback, Setback } from './plan/setback.js';
import { fileText } from './print/file.js';
import { type Api, importText, strictApi, type WrittenTest } from './written-file.js';

export async function rehearsed(drafting: Drafting, tests: readonly Test[]): Promise<readonly Test[]> {
  const { server } = drafting.run;
  const file = await importText(fileText(tests, { command: '', preamble: '' }, []));
  const api = strictApi(server);
  const loginFailure = await failureOf(async () => void (await file.login?.(api)));

  const play = async (test: Test, action: string): Promise<Setback | undefined> => {
    const written = file.tests[test.name];
    if (written === undefined || loginFailure !== undefined) return loginFailure;
    return server.isSpent
      ? new Setback('cut')
      : await failureOf(() => playAction(written, action, api, server.newId()));
  };
  const pairs = tests.flatMap((test) => test.actions.map((action) => ({ test, action })));
  const failures = await mapSideBySide(pairs, async ({ test, action }) => {
    if (action === test.actions[0]) drafting.progress(`playing ${test.name}`);
    return await play(test, action.name);
  });
  const dropped = new Set();
  for (const [i, { test, action }] of pairs.entries()) {
    // The probes may have got in each other's way, so a failure counts only if it also occurs alone.
    const failure = failures[i] && (await play(test, action.name));
    if (failure === undefined) continue;
    dropped.add(action);
    drafting.note(action.request.operation, failure);
  }
  const kept = tests.map((test) => ({ ...test, actions: test.actions.filter((action) => !dropped.has(action)) }));
  return kept.filter(({ actions }) => actions.length > 0);
}

async function playAction(
  { setup, actions, read }: WrittenTest,
  action: string,
  api: Api,
  roundId: string,
): Promise<void> {
  const id = valueAt(await setup?.(api, roundId), ['id']) ?? roundId;
  const before = await read(api, id);
  await actions[action]?.(api, id, 1);
  const variation = new Variation();
  if (isDeepStrictEqual(variation.mask(before), variation.mask(await read(api, id))))
    throw new Setback('unsteady', 'it changed nothing');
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
