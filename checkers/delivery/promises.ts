/** What a queue or a log can promise: how often a message is delivered, and in which order. */
import { FaultlineError, orList } from '../../src/internal.js';

const DELIVERIES = {
  'exactly-once': 'No confirmed message is lost, and none is delivered twice.',
  'at-least-once': 'No confirmed message is lost. A message may be delivered twice.',
  'at-most-once': 'No message is delivered twice. A message may be lost.',
} as const;
const ORDERS = {
  fifo: 'A message that was confirmed before another was sent is delivered first.',
  'fifo-per-producer': 'The messages of each producer keep their order.',
} as const;

export type Order = keyof typeof ORDERS | 'any';

/** A promise, taken apart. An order alone says nothing about losses and duplicates. */
export interface Delivery {
  /** In its usual spelling. */
  readonly name: string;
  readonly losesNothing: boolean;
  readonly repeatsNothing: boolean;
  readonly order: Order;
}

const DEFAULT_DELIVERY = 'at-least-once';

/** The single promises, each with its sentence. */
export const DELIVERY_PARTS: Readonly<Record<string, string>> = { ...DELIVERIES, ...ORDERS };

/** Every promise in its usual spelling, the strongest first. */
export const DELIVERY_PROMISES: Readonly<Record<string, string>> = Object.fromEntries([
  ...Object.entries(DELIVERIES).flatMap(([delivery, often]) => [
    ...Object.entries(ORDERS).map(([order, when]) => [`${delivery}+${order}`, `${often} ${when}`] as const),
    [delivery, often] as const,
  ]),
  ...Object.entries(ORDERS),
]);

export const DELIVERY_CHOICES =
  `Choose a delivery (${orList(Object.keys(DELIVERIES))}), an order (${orList(Object.keys(ORDERS))}), ` +
  'or one of each, as in at-least-once+fifo.';

/** Puts the delivery before the order. Any other name stays as it is. */
export function usualDelivery(name: string): string {
  const turned = name.split('+').reverse().join('+');
  return Object.hasOwn(DELIVERY_PROMISES, turned) ? turned : name;
}

/** Throws FaultlineError `unknown-promise` (usage) for a name that is unknown or contradicts itself. */
export function parseDelivery(text: string = DEFAULT_DELIVERY): Delivery {
  const name = usualDelivery(text);
  const parts = name.split('+');
  if (!Object.hasOwn(DELIVERY_PROMISES, name))
    throw new FaultlineError('unknown-promise', objection(text, parts), { kind: 'usage', hint: DELIVERY_CHOICES });
  return {
    name,
    losesNothing: parts.includes('at-least-once') || parts.includes('exactly-once'),
    repeatsNothing: parts.includes('at-most-once') || parts.includes('exactly-once'),
    order: parts.find(isOrder) ?? 'any',
  };
}

function isOrder(part: string): part is keyof typeof ORDERS {
  return Object.hasOwn(ORDERS, part);
}

function objection(text: string, parts: readonly string[]): string {
  if (!parts.every((part) => Object.hasOwn(DELIVERY_PARTS, part))) return `unknown promise "${text}"`;
  const deliveries = parts.filter((part) => Object.hasOwn(DELIVERIES, part));
  const isBoth = deliveries.includes('at-least-once') && deliveries.includes('at-most-once');
  const part = deliveries.length > 1 ? 'delivery' : 'order';
  return `the promise "${text}" names more than one ${part}${isBoth ? '; both together are exactly-once' : ''}`;
}

/** What a history that keeps the promise shows. `noun` is "message" or "record". */
export function keptSentence({ losesNothing, repeatsNothing, order }: Delivery, noun: string): string {
  const faults = [
    ...(losesNothing ? ['lost'] : []),
    ...(repeatsNothing ? ['duplicated'] : []),
    ...(order === 'any' ? [] : [order === 'fifo' ? 'reordered' : 'reordered within its producer']),
    'made up',
  ];
  return `No ${noun} was ${orList(faults)}.`;
}
