/** Drafts the tests of the resources that the draft can create. */
import { type Drafting, mapSideBySide } from '../drafting.js';
import { requestOf, restOf } from '../guess/requests.js';
import type { Request, Step, Test } from '../plan/plan.js';
import { orSetback, Setback } from '../plan/setback.js';
import { hasMethod, literalsOf, wordOf } from '../routes.js';
import { camelCase, Names } from '../words.js';
import { Bench } from './bench.js';
import { creationTest } from './creation-test.js';
import { actionsFor, type Found, type Move, scopeOf } from './moves.js';
import { type Topic, topicsOf } from './topics.js';

const MAX_ACTIONS = 60;
const MAX_ENABLERS = 2;
/** An action cannot have the name of another function of its test. */
const NO_ACTIONS = ['read', 'setup', 'login', 'then', 'constructor', 'toString', 'valueOf'];

export async function draftAll(drafting: Drafting): Promise<readonly Test[]> {
  const jobs = drafting.knowledge.resources.flatMap((resource, order) => [
    ...topicsOf(drafting, resource).map((topic) => ({
      order,
      isOfPart: topic.part !== undefined,
      work: () => testsOf(drafting, topic),
    })),
    { order, isOfPart: false, work: () => creationTest(drafting, resource) },
  ]);
  // If the time runs out, each resource should at least have its own test.
  const urgentFirst = jobs.toSorted((a, b) => Number(a.isOfPart) - Number(b.isOfPart));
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
      if (['refused', 'unseen', 'foreign'].includes(actions.reason)) failed.push(move);
    } else found.push(...actions);
  }
  const sequels = await sequelsOf(drafting, bench, found, failed);
  // A sequel in which all the first actions work too makes the first test needless.
  const whole = sequels.find(({ actions }) => found.every((action) => actions.includes(action)));
  const others = sequels.filter((sequel) => sequel !== whole);
  return [
    testOf(name, whole?.bench ?? bench, whole?.actions ?? found),
    ...others.map((sequel) => testOf(camelCase(name, 'after', sequel.enabler.name), sequel.bench, sequel.actions)),
  ].filter(({ actions }) => actions.length > 0);
}

/** A test whose setup ends with an action, so that there is something to remove or to reopen. */
interface Sequel {
  readonly enabler: Found;
  readonly bench: Bench;
  readonly actions: Found[];
}

async function sequelsOf(drafting: Drafting, first: Bench, found: readonly Found[], failed: readonly Move[]) {
  const sequels = new Map<Found, Sequel>();
  for (const move of failed) {
    for (const enabler of enablersOf(move, found)) {
      const sequel = sequels.get(enabler) ?? { enabler, bench: first.after(stepOf(enabler)), actions: [] };
      sequels.set(enabler, sequel);
      const actions = await orSetback(() => actionsFor(drafting, sequel.bench, move));
      if (actions instanceof Setback) continue;
      sequel.actions.push(...actions);
      break;
    }
  }
  const useful = [...sequels.values()].filter(({ actions }) => actions.length > 0);
  for (const { enabler, bench, actions } of useful) {
    const companions = found.filter(({ move }) => areSiblings(move, enabler.move));
    for (const companion of companions.toReversed())
      if (await works(bench, companion.request)) actions.unshift(companion);
  }
  return useful;
}

async function works(bench: Bench, request: Request): Promise<boolean> {
  return !((await orSetback(() => bench.probe(request))) instanceof Setback);
}

/** The actions after which a move may work: those on the same part, or else others such as `close` for `reopen`. */
function enablersOf(move: Move, found: readonly Found[]): readonly Found[] {
  if (partOf(move) === undefined) return [];
  const adding = found.filter((other) => partOf(other.move) !== undefined && !hasMethod(other.move.route, 'DELETE'));
  const siblings = adding.filter((other) => areSiblings(other.move, move));
  const isLikely = ({ move: other }: Found): boolean => partOf(move)?.endsWith(partOf(other) ?? '') === true;
  const others = hasMethod(move.route, 'DELETE') ? [] : [...adding.filter(isLikely), ...adding];
  return [...new Set(siblings.length > 0 ? siblings : others)].slice(0, MAX_ENABLERS);
}

function partOf({ route, subject }: Move): string | undefined {
  return literalsOf(restOf(route, subject.resource))[0];
}

function areSiblings(a: Move, b: Move): boolean {
  return partOf(a) === partOf(b);
}

function stepOf({ move, choice }: Found): Step {
  const value = requestOf(move.route, choice, scopeOf(move, 'setup'));
  return { kind: 'step', name: 'the prelude', isShared: false, value };
}

function nameOf({ subject: { resource }, part }: Topic): string {
  if (part !== undefined) return camelCase(wordOf(part), 'of', resource.name);
  const word = wordOf(resource.item ?? resource.producer);
  const isQualified = resource.name.length > camelCase(word).length + 1;
  return isQualified ? camelCase(resource.parent?.name ?? '', word) : camelCase(word);
}

function testOf(name: string, { read, prelude }: Bench, found: readonly Found[]): Test {
  const names = new Names(NO_ACTIONS);
  const isDelete = ({ move }: Found): number => Number(hasMethod(move.route, 'DELETE'));
  const actions = found.toSorted((a, b) => isDelete(a) - isDelete(b)).slice(0, MAX_ACTIONS);
  return { name, prelude, read, actions: actions.map((action) => ({ ...action, name: names.take(action.name) })) };
}
