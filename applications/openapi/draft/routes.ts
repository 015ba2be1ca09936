/** Splits the paths of operations, so that it is plain which of them lie below which. */
import type { ApiDocument, Operation, Schema } from '../document/types.js';
import { spelledOut } from './resource-names.js';
import { singularWords, wordsOf } from './words.js';

/** A literal has the slash or colon before it. A parameter fills a whole segment. */
export type Segment = { readonly literal: string } | { readonly parameter: string };

export interface Route {
  readonly operation: Operation;
  /** The document's base path. */
  readonly base: string;
  readonly segments: readonly Segment[];
  /** A trailing slash or `.json`, which only the end of a path has. */
  readonly tail: string;
  /** The path without its tail and the names of its parameters, such as `/repos/{}/{}/labels`. */
  readonly shape: string;
}

export function routesOf({ operations, basePath }: ApiDocument): readonly Route[] {
  return operations.map((described) => {
    const { path, parameters } = spelledOut(described);
    // Messages show the path as the document writes it.
    const operation = { ...described, parameters };
    const tail = /(\/|\.json)$/.exec(path)?.[0] ?? '';
    const pieces = path.slice(0, path.length - tail.length).split(/(?=\/|(?<=\}):)/);
    const segments = pieces.filter((piece) => piece !== '').map(segmentOf);
    return { operation, base: basePath, segments, tail, shape: shapeOf(segments) };
  });
}

function segmentOf(piece: string): Segment {
  const parameter = /^\/\{([^{}]+)\}$/.exec(piece)?.[1];
  return parameter === undefined ? { literal: piece } : { parameter };
}

export function shapeOf(segments: readonly Segment[]): string {
  return segments.map((segment) => ('literal' in segment ? segment.literal : '/{}')).join('');
}

export function literalsOf(segments: readonly Segment[]): readonly string[] {
  return segments.flatMap((segment) => ('literal' in segment ? [segment.literal.slice(1)] : []));
}

export function parametersOf(segments: readonly Segment[]): readonly string[] {
  return segments.flatMap((segment) => ('parameter' in segment ? [segment.parameter] : []));
}

export interface OpenParameter {
  readonly name: string;
  readonly schema: Schema;
  /** The literal before it, such as `labels`. */
  readonly collection: string;
  /** Whether the path ends with it. */
  readonly isLast: boolean;
}

/** The parameters in `rest`, which is the end of the route. */
export function openParameters({ operation }: Route, rest: readonly Segment[]): readonly OpenParameter[] {
  return rest.flatMap((segment, i) => {
    const name = 'parameter' in segment ? segment.parameter : undefined;
    const parameter = operation.parameters.find((each) => each.in === 'path' && each.name === name);
    const collection = literalsOf(rest.slice(0, i)).at(-1) ?? '';
    return parameter === undefined ? [] : [{ ...parameter, collection, isLast: i === rest.length - 1 }];
  });
}

/** Whether the route has the path of `outer`, or one below it. */
export function isWithin(route: Route, outer: Route): boolean {
  return route.shape.startsWith(outer.shape) && /^([/:]|$)/.test(route.shape.slice(outer.shape.length));
}

export function endsInParameter({ shape }: Route): boolean {
  return shape.endsWith('/{}');
}

/** The segments before the parameters at the end of the path. */
export function collectionOf({ segments }: Route): readonly Segment[] {
  return segments.slice(0, segments.findLastIndex((segment) => 'literal' in segment) + 1);
}

/** The last literal of the path, such as `labels`. */
export function wordOf({ segments }: Route): string {
  return literalsOf(segments).at(-1) ?? 'items';
}

/** What the path is about, as one word in the singular, such as `pullrequest`. */
export function nounOf(route: Route): string {
  return singularWords(wordOf(route)).join('');
}

/** The word in which a path ends, unless it ends in a parameter. */
export function lastWordOf(segments: readonly Segment[]): string | undefined {
  return literalsOf(segments.slice(-1)).flatMap(wordsOf).at(-1);
}

/** Whether it is a POST that only reads, such as `POST /notes/search`. */
export function isSearch(route: Route): boolean {
  return hasMethod(route, 'POST') && /^(filter|search|query|count|paginate)$/.test(lastWordOf(route.segments) ?? '');
}

/** Whether it is a read whose path has no parameter. */
export function isPlainGet(route: Route): boolean {
  return hasMethod(route, 'GET') && route.operation.problem === undefined && parametersOf(route.segments).length === 0;
}

/** Why no request can be written for the route, if there is a reason. */
export function obstacleIn({ operation: { problem, body }, segments }: Route): string | undefined {
  if (problem !== undefined) return problem;
  if (literalsOf(segments).some((literal) => /[{}]/.test(literal))) return 'a parameter is only a part of a segment';
  return body?.kind === 'unsupported' ? body.mediaType : undefined;
}

export function hasMethod({ operation }: Route, ...methods: readonly Operation['method'][]): boolean {
  return methods.includes(operation.method);
}
