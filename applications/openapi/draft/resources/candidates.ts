/** Guesses from the paths alone which resources an API has, and which operations may create their entities. */
import { groupBy } from '../../../../src/history/group-by.js';
import type { Link, Schema } from '../../document/types.js';
import {
  collectionOf,
  endsInParameter,
  hasMethod,
  isWithin,
  nounOf,
  parametersOf,
  type Route,
  shapeOf,
  wordOf,
} from '../routes.js';
import { anyOf, isPlural, keyOf } from '../words.js';

const MAX_PRODUCERS = 3;
const isCreatingWord = anyOf('new create add');

export interface Candidate {
  /** A route that has the path of an entity. Some collections only have a list. */
  readonly item: Route | undefined;
  readonly get: Route | undefined;
  /** The likeliest first. */
  readonly producers: readonly [Route, ...Route[]];
}

/** `collections` also has the routes that cannot be sent. */
export function candidatesIn(routes: readonly Route[], collections: readonly Route[]): readonly Candidate[] {
  const posts = routes.filter((route) => hasMethod(route, 'POST') && !endsInParameter(route));
  const items = [...groupBy(routes.filter(endsInParameter), ({ shape }) => shape).values()];
  const withItems = items.flatMap((group): readonly Candidate[] => {
    const get = group.find((route) => hasMethod(route, 'GET'));
    const item = get ?? group[0];
    // Only a GET can show that these have made something new.
    const unusual = get === undefined ? [] : [...putsFor(get, routes, collections), ...group.filter(createsAtItsPath)];
    const producers = [...postsFor(item, posts), ...unusual];
    const [first, ...others] = [...new Set(producers)].slice(0, MAX_PRODUCERS);
    return first === undefined ? [] : [{ item, get, producers: [first, ...others] }];
  });
  const used = new Set(withItems.flatMap(({ producers }) => producers));
  const others = posts.filter((post) => !used.has(post) && isListed(post, routes));
  return [...withItems, ...others.map((post): Candidate => ({ item: undefined, get: undefined, producers: [post] }))];
}

function postsFor(item: Route, allPosts: readonly Route[]): readonly Route[] {
  const collection = shapeOf(collectionOf(item));
  const posts = allPosts.filter((post) => !isWithin(post, item));
  const creates = (post: Route): boolean => isCreatingWord(keyOf(wordOf(post)));
  const answersAlike = posts.filter((post) => isSameSchema(post.operation.response, item.operation.response));
  const elsewhere = answersAlike.filter((post) => nounOf(post) === nounOf(item) || creates(post));
  // A shallow path, such as `/comments/{id}`, has its collection below a parent.
  const isShallow = parametersOf(collectionOf(item)).length === 0;
  return [
    ...posts.filter((post) => post.shape === collection),
    ...posts.filter((post) => creates(post) && shapeOf(post.segments.slice(0, -1)) === collection),
    ...posts.filter((post) => linkBetween(post, item) !== undefined && isAboutSameThing(post, item)),
    ...elsewhere.toSorted((a, b) => parametersOf(a.segments).length - parametersOf(b.segments).length),
    ...(isShallow ? posts.filter((post) => wordOf(post) === wordOf(item)) : []),
  ];
}

/** Beside a POST, the PUT of a collection is an update. */
function putsFor(item: Route, routes: readonly Route[], collections: readonly Route[]): readonly Route[] {
  const collection = shapeOf(collectionOf(item));
  const isOfCollection = ({ shape }: Route): boolean => shape === collection;
  const hasPost = [...routes, ...collections].filter(isOfCollection).some((route) => hasMethod(route, 'POST'));
  return hasPost ? [] : routes.filter(isOfCollection).filter((route) => hasMethod(route, 'PUT'));
}

function isSameSchema(a: Schema | undefined, b: Schema | undefined): boolean {
  return a !== undefined && (a === b || (a.name !== undefined && a.name === b?.name));
}

/** A link may also lead to something that the answer only mentions, such as its owner. */
function isAboutSameThing(post: Route, item: Route): boolean {
  return isSameSchema(post.operation.response, item.operation.response) || nounOf(post) === nounOf(item);
}

export function linkBetween(producer: Route, { operation }: Route): Link | undefined {
  const pointer = `#/paths/${operation.path.replaceAll('~', '~0').replaceAll('/', '~1')}/get`;
  const leadsThere = ({ operationId, operationRef }: Link): boolean =>
    operationRef === pointer || (operationId !== undefined && operationId === operation.operationId);
  return producer.operation.links.find(leadsThere);
}

function createsAtItsPath(route: Route): boolean {
  return hasMethod(route, 'POST', 'PUT');
}

/** Below a parent, such a POST is tried as an action of that parent. */
function isListed(post: Route, routes: readonly Route[]): boolean {
  const isAtTop = parametersOf(post.segments).length === 0;
  return isAtTop && isPlural(wordOf(post)) && getOf(post.shape, routes) !== undefined;
}

export function getOf(shape: string, routes: readonly Route[]): Route | undefined {
  return routes.find((route) => route.shape === shape && hasMethod(route, 'GET'));
}
