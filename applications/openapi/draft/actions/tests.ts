/** Drafts the tests of the resources that the draft can create. */
import { type Drafting, mapSideBySide } from '../drafting.js';
import type { Action, Test } from '../plan/plan.js';
import { orSetback, Setback } from '../plan/setback.js';
import { hasMethod, wordOf } from '../routes.js';
import { camelCase, Names, wordsOf } from '../words.js';
import { actionsFor } from './actions.js';
import { Bench } from './bench.js';
import { creationTest, getOrCreateActions, loosePosts, loosePostTest } from './creation-test.js';
import type { Found, Move } from './move.js';
import { titleOf } from './names.js';
import { type Sequel, sequelsOf } from './sequels.js';
import { type Topic, topicsOf } from './topics.js';

const MAX_ACTIONS = 60;
/** An action cannot have the name of another function of its test. */
const NO_ACTIONS = ['read', 'setup', 'login', 'then', 'constructor', 'toString', 'valueOf', 'getOrCreate'];

export async function draftAll(drafting: Drafting): Promise<readonly Test[]> {
  const jobs = drafting.knowledge.resources.flatMap((resource, order) => [
    ...topicsOf(drafting, resource).map((topic) => ({
      order,
      isOfPart: topic.part !== undefined,
      work: () => testsOf(drafting, topic),
    })),
    { order, isOfPart: false, work: () => creationTest(drafting, resource) },
  ]);
  const loose = loosePosts(drafting).map((route) => ({
    order: drafting.knowledge.resources.length,
    isOfPart: true,
    work: () => loosePostTest(drafting, route),
  }));
  // If the time runs out, each resource should at least have its own test.
  const urgentFirst = [...jobs, ...loose].toSorted((a, b) => Number(a.isOfPart) - Number(b.isOfPart));
  const done = await mapSideBySide(urgentFirst, async ({ order, work }) => ({ order, tests: await work() }));
  const names = new Names(NO_ACTIONS);
  const tests = done.toSorted((a, b) => a.order - b.order).flatMap((job) => job.tests);
  return tests.map((test) => ({ ...test, name: names.take(test.name) }));
}

async function testsOf(drafting: Drafting, topic: Topic): Promise<readonly Test[]> {
  const name = nameOf(topic);
  drafting.progress(`trying the actions of ${name}`);
  const bench = new Bench(drafting, topic.read);
  const found: Found[] = [];
  const failed: Move[] = [];
  for (const move of topic.moves) {
    const actions = await orSetback(() => actionsFor(drafting, bench, move));
    if (actions instanceof Setback) {
      drafting.note(move.route.operation, actions);
      if (['refused', 'unseen'].includes(actions.reason)) failed.push(move);
    } else found.push(...actions);
  }
  const sequels = await sequelsOf(drafting, bench, found, failed);
  // A sequel in which all the first actions work too makes the first test needless.
  const whole = sequels.find(({ actions }) => found.every((action) => actions.includes(action)));
  const others = sequels.filter((sequel) => sequel !== whole);
  const main = testOf(name, whole?.bench ?? bench, whole?.actions ?? found);
  const creations = topic.part === undefined ? await getOrCreateActions(drafting, topic.subject.resource) : [];
  return [
    { ...main, actions: [...main.actions, ...creations].slice(0, MAX_ACTIONS) },
    ...others.map((sequel) => testOf(nameOfSequel(topic, sequel), sequel.bench, sequel.actions)),
  ].filter(({ actions }) => actions.length > 0);
}

function nameOf({ subject: { resource }, part }: Topic): string {
  if (part !== undefined) return camelCase(wordOf(part), 'of', titleOf(resource));
  const word = wordOf(resource.item ?? resource.producer);
  const isQualified = resource.name.length > camelCase(word).length + 1;
  return isQualified ? camelCase(resource.parent?.name ?? '', word) : camelCase(word);
}

/** Such as `issuesAfterLock` or `membersOfTeamAfterAdd`. */
function nameOfSequel(topic: Topic, { enabler }: Sequel): string {
  const words = wordsOf(enabler.name);
  return camelCase(nameOf(topic), 'after', ...(topic.part === undefined ? words : words.slice(0, 1)));
}

function testOf(name: string, { read, prelude }: Bench, found: readonly Found[]): Test {
  const names = new Names(NO_ACTIONS);
  const isDelete = ({ move }: Found): number => Number(hasMethod(move.route, 'DELETE'));
  const actions = found.toSorted((a, b) => isDelete(a) - isDelete(b)).slice(0, MAX_ACTIONS);
  const named = ({ name: wish, request, move }: Found): Action => {
    return { name: names.take(wish), request, isOnCollection: move.isOnCollection === true };
  };
  return { name, prelude, read, actions: actions.map(named) };
}
