import { changesData } from '../../../src/history/changes.js';
import { groupBy } from '../../../src/history/group-by.js';
import type { Operation } from '../../../src/history/op.js';
import type { TracedMessage } from '../../../src/history/trace.js';
import type { ShownOperation } from './cast.js';
import { messagesBetween } from './causal.js';
import { arrived } from './input.js';
import { callText } from './operation-text.js';

/** The path of one of the finding's operations through the cluster. */
export interface Route {
  readonly operation: Operation;
  /** What the nodes sent to each other while it was in progress. */
  readonly traffic: readonly TracedMessage[];
  readonly requests: readonly TracedMessage[];
  /** The answer to the last request, if it arrived. */
  readonly answer: TracedMessage | undefined;
  /** The messages that may have carried it. */
  readonly carriers: ReadonlySet<TracedMessage>;
  /** The nodes that may have contributed to the answer, even by a heartbeat. */
  readonly involved: readonly string[];
}

/** Follows an operation through `messages`, which are in order of sending. */
export function routeOf(
  { operation, lane }: ShownOperation,
  messages: readonly TracedMessage[],
  nodes: readonly string[],
): Route {
  const fromNs = operation.invoke.time;
  const toNs = operation.completion?.time ?? Infinity;
  const isInternal = ({ from, to }: TracedMessage): boolean =>
    from !== to && nodes.includes(from) && nodes.includes(to);
  const during = messages
    .filter(({ sentNs }) => sentNs >= fromNs && sentNs <= toNs)
    .filter((message) => isInternal(message) || message.to === lane || message.from === lane);
  // A request at the moment of completion belongs to the client's next operation.
  const requests = during.filter(({ from, sentNs }) => from === lane && sentNs < toNs);
  const lastAttemptNs = requests.at(-1)?.sentNs ?? fromNs;
  const answer = during
    .filter(arrived)
    .findLast(({ to, sentNs, arrivedNs }) => to === lane && sentNs >= lastAttemptNs && arrivedNs <= toNs);
  // An earlier attempt at an update may have taken effect; an earlier attempt at a read leaves nothing behind.
  const stretch = { lane, fromNs: changesData(operation.invoke) ? fromNs : lastAttemptNs, toNs };
  const possible = [...messagesBetween(during, stretch)];
  const substantial = [
    ...messagesBetween(
      during.filter(({ routine }) => routine !== true),
      stretch,
    ),
  ];
  const senders = new Set([answer?.from, ...possible.filter(isInternal).map(({ from }) => from)]);
  return {
    operation,
    requests,
    answer,
    traffic: during.filter(isInternal),
    carriers: new Set([...requests, ...(substantial.some(isInternal) ? substantial : possible)]),
    involved: nodes.filter((node) => senders.has(node)),
  };
}

/** Messages between nodes that stand for one operation in a folded diagram. */
const MAX_STEPS = 8;

/**
 * The few messages that sum up a route: the first and last attempt, the answer, and each kind of message once per link.
 * Those that may have carried the operation come first, then lost ones and the other copies of a broadcast, which show
 * who missed it. For an operation that did not succeed, the rest shows what the nodes did instead.
 */
export function keyMessages({ operation, traffic, requests, answer, carriers }: Route): readonly TracedMessage[] {
  const request = requests.at(-1);
  const attempt = traffic.filter(({ sentNs }) => sentNs >= (request?.sentNs ?? 0));
  // Messages name no operation, but those that quote its key and value are the likeliest to be about it.
  const words = wordsOf(callText(operation));
  const likeness = ({ detail = '' }: TracedMessage): number =>
    Number(words.every((word) => wordsOf(detail).includes(word)));
  const latestFirst = attempt.filter((message) => carriers.has(message)).reverse();
  const carrying = withoutRepeats(latestFirst.sort((a, b) => likeness(b) - likeness(a)));
  const others = attempt.filter(({ routine }) => routine !== true);
  const steps = withoutRepeats([
    ...carrying,
    ...others.filter(({ from, sentNs, sort }) =>
      carrying.some((one) => one.from === from && one.sentNs === sentNs && one.sort === sort),
    ),
    ...others.filter((message) => !arrived(message) || operation.completion?.type !== 'ok'),
  ]);
  const first = requests.find((one) => arrived(one) && one.detail === request?.detail);
  return [...new Set([request, answer, first, ...steps.slice(0, MAX_STEPS)])].filter(
    (message) => message !== undefined,
  );
}

function wordsOf(text: string): readonly string[] {
  return text.match(/\w+/g) ?? [];
}

/** The first message of each kind on each link. */
function withoutRepeats(messages: readonly TracedMessage[]): readonly TracedMessage[] {
  return [...groupBy(messages, ({ from, to, sort }) => JSON.stringify([from, to, sort])).values()].map(
    ([first]) => first,
  );
}
