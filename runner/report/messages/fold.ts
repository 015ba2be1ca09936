import type { TracedMessage } from '../../../src/history/trace.js';
import type { FaultSpan } from '../../analysis/spans.js';
import { nearest } from './nearest.js';
import { keyMessages, type Route } from './route.js';
import { sceneOf } from './scene.js';
import type { Story } from './story.js';

/** A story with at most this many messages is short enough to keep all that its nodes sent to each other. */
const SHORT = 24;
const MAX_OPERATIONS = 6;
const MAX_MESSAGES_EACH = 11;
const MAX_CHANGES = 6;
const MAX_FAULTS = 4;
const MAX_NOTES = 8;

/**
 * Reduces a story to the operations of its finding and their key messages, without retries and other clients. It keeps
 * as much as lets the operation at fault fit into a frame of this many pixels.
 */
export function fold(story: Story, width: number, height: number): Story {
  const fits = (folded: Story): boolean =>
    sceneOf(folded, width).boxes.every(({ operation, y1, y2 }) => operation !== story.culprit || y2 - y1 <= height);
  for (const share of [1, 0.7, 0.5, 0.3]) {
    const folded = reduce(story, share);
    if (fits(folded)) return folded;
  }
  return reduce(story, 0);
}

/** `share`, from 0 to 1, scales all limits. */
function reduce(story: Story, share: number): Story {
  const limit = (most: number, least = 0): number => Math.max(least, Math.round(most * share));
  // The operations of a stuck client are retries themselves.
  const maxRoutes = story.anomaly?.kind === 'stuck' ? 1 : limit(MAX_OPERATIONS, 2);
  const routes = nearest(story.routes, maxRoutes, (route) => routeCost(route, story));
  const operations = story.operations.filter((shown) => routes.some(({ operation }) => operation === shown.operation));
  const isShort = share === 1 && story.messages.length <= SHORT;
  const keepsTraffic = isShort || story.culprit === undefined;
  const kept = new Set([
    ...routes.flatMap((route) => keyMessages(route).slice(0, limit(MAX_MESSAGES_EACH, 2))),
    ...(keepsTraffic ? betweenNodes(story).slice(-SHORT) : []),
  ]);
  const notes = story.notes.filter(({ atNs }) => overlapsRoute(atNs, atNs, routes, story));
  const changes = story.changes.filter(({ major }) => major || isShort);
  return {
    ...story,
    folded: true,
    operations,
    lanes: story.lanes.filter(({ id, kind }) => kind === 'node' || operations.some(({ lane }) => lane === id)),
    messages: story.messages.filter(({ message }) => kept.has(message)),
    notes: nearest(notes, limit(MAX_NOTES), ({ atNs }) => distanceToCulprit(atNs, story)),
    changes: nearest(changes, limit(MAX_CHANGES), ({ fromNs }) => distanceToCause(fromNs, story)),
    faults: nearest(story.faults, limit(MAX_FAULTS), (fault) => faultCost(fault, routes, story)),
  };
}

/** The operation at fault is kept first, then the first one, and then those near the wrong answer. */
function routeCost({ operation }: Route, story: Story): number {
  if (operation === story.culprit) return -2;
  if (operation === story.routes[0]?.operation) return -1;
  return distanceToCulprit(operation.invoke.time, story);
}

/** Keeps the faults around a lost write, or else the latest of those during the operations that are shown. */
function faultCost({ from, to }: FaultSpan, routes: readonly Route[], story: Story): number {
  if (story.lost === undefined) return overlapsRoute(from, to, routes, story) ? -to : distanceToCulprit(to, story);
  const written = story.lost.invoke.time;
  return from <= written && written <= to ? 0 : distanceToCause(from, story);
}

function betweenNodes({ messages, nodes }: Story): readonly TracedMessage[] {
  return messages.map(({ message }) => message).filter(({ from, to }) => nodes.includes(from) && nodes.includes(to));
}

function overlapsRoute(fromNs: number, toNs: number, routes: readonly Route[], { window }: Story): boolean {
  return routes.some(
    ({ operation: { invoke, completion } }) => invoke.time <= toNs && (completion?.time ?? window.toNs) >= fromNs,
  );
}

function distanceToCulprit(ns: number, { culprit, window }: Story): number {
  return Math.abs(ns - (culprit?.completion?.time ?? window.toNs));
}

/** The cause of a lost write lies at its acknowledgment, and that of any other finding at the wrong answer. */
function distanceToCause(ns: number, story: Story): number {
  const acknowledgment = story.lost?.completion;
  return acknowledgment ? Math.abs(ns - acknowledgment.time) : distanceToCulprit(ns, story);
}
