import { isNumber, plural } from '../../../src/internal.js';
import { PENDING, type ObjectHistory, type Quick, type BuiltInViolation } from '../object-history.js';
import { fillSlots, goesBack, type CounterEvents } from './counter-slots.js';
import { about, argumentId, invalidIfAny, nameOf, NONE, notApplicable, resultId, showOp } from './shared.js';

/** How many of a double's 17 significant digits remain reliable after a few additions. */
export const DIGITS = 15;
/** The maximum number of violations reported for one counter. Later ones are consequences of these. */
const MAX_REPORTED = 5;
/** The maximum number of acknowledged additions that one violation cites. */
const MAX_WITNESSES = 20;

/** The totals that an operation may see. */
interface Bounds {
  /** The number of additions acknowledged before it began. `certain` is the total after those and its own amount. */
  readonly acknowledged: number;
  readonly certain: number;
  readonly low: number;
  readonly high: number;
}

/**
 * Checks an integer counter in O(n log n). Every total must lie between the sum that must have been added by then and
 * the sum that may have been. Without subtractions, totals must also never decrease. These conditions are necessary but
 * not sufficient. If all amounts are equal and positive, fillSlots gives an exact verdict. Additions of 0 can take
 * effect anywhere.
 */
export function counterQuick(history: ObjectHistory, initial: unknown): Quick {
  const events = counterEvents(history, isNumber(initial) ? Number(initial) : 0);
  if (events === undefined) return notApplicable('totals that are not exact');
  const { amounts } = events;
  const subtracts = amounts.some((amount) => amount < 0);
  const outside = outOfBounds(history, events);
  // A total that goes down takes only two operations to show.
  const stale = subtracts || outside.some(({ operations }) => operations.length <= 2) ? [] : goingDown(history, events);
  const found = invalidIfAny(outside.length === 0 ? stale : [...outside, ...stale.slice(0, 1)]);
  if (found !== undefined) return found;
  if (subtracts) return notApplicable('something is subtracted');
  const step = amounts.find((amount) => amount > 0) ?? 1;
  return amounts.every((amount) => amount === 0 || amount === step)
    ? fillSlots(history, events, step)
    : notApplicable('additions of different amounts');
}

/** Returns undefined unless all sums are safe integers, which makes them independent of the order of addition. */
function counterEvents(history: ObjectHistory, initial: number): CounterEvents | undefined {
  const { size, values, ret } = history;
  const add = nameOf(history, 'add');
  const amounts = new Float64Array(size);
  const seen = new Float64Array(size).fill(NaN);
  let sum = Math.abs(initial);
  for (let op = 0; op < size; op++) {
    const adds = history.f[op] === add;
    const result = resultId(history, op);
    if (ret[op] !== PENDING && result !== NONE && (!adds || isNumber(values.value(result)))) {
      const total = Number(values.value(result) ?? 0);
      seen[op] = Number.isInteger(total) ? total : Number(total.toPrecision(DIGITS));
    }
    if (!adds) continue;
    const amount = values.value(argumentId(history, op)) as number;
    if (!Number.isInteger(amount)) return undefined;
    sum += Math.abs(amount);
    amounts[op] = amount;
  }
  return Number.isInteger(initial) && Number.isSafeInteger(sum) ? { initial, amounts, seen } : undefined;
}

/**
 * Finds totals that are out of bounds. An addition must count if it was acknowledged before an operation began, and may
 * count if it was invoked before that operation ended. Makes one chronological pass, summing positive and negative
 * amounts separately.
 */
function outOfBounds(history: ObjectHistory, events: CounterEvents): readonly BuiltInViolation[] {
  const { seen, amounts, initial } = events;
  const add = nameOf(history, 'add');
  const begun = { plus: 0, minus: 0 };
  const ended = { plus: 0, minus: 0 };
  // The value of `ended` when each operation was invoked.
  const before = { plus: new Float64Array(history.size), minus: new Float64Array(history.size) };
  const violations: BuiltInViolation[] = [];
  for (let position = 0; position < history.events.length; position++) {
    const event = history.events[position] as number;
    const op = event >> 1;
    const amount = amounts[op] as number;
    const sums = (event & 1) === 0 ? begun : ended;
    if (amount > 0) sums.plus += amount;
    else sums.minus += amount;
    if (sums === begun) {
      before.plus[op] = ended.plus;
      before.minus[op] = ended.minus;
      continue;
    }
    const total = seen[op] as number;
    const plus = (before.plus[op] as number) + Math.max(amount, 0);
    const minus = (before.minus[op] as number) + Math.min(amount, 0);
    const low = initial + plus + begun.minus;
    const high = initial + minus + begun.plus;
    if (Number.isNaN(total) || (low <= total && total <= high)) continue;
    let acknowledged = 0;
    for (let other = 0; other < op; other++)
      if (history.f[other] === add && (history.ret[other] as number) < (history.inv[op] as number)) acknowledged++;
    violations.push(boundViolation(history, events, op, { acknowledged, certain: initial + plus + minus, low, high }));
    if (violations.length === MAX_REPORTED) break;
  }
  return violations;
}

function boundViolation(
  history: ObjectHistory,
  { seen, amounts }: CounterEvents,
  op: number,
  bounds: Bounds,
): BuiltInViolation {
  const { acknowledged, certain, low, high } = bounds;
  const total = seen[op] as number;
  const operations = [...witnesses(history, amounts, op, (total < low ? low : high) - total), op];
  const sum = `${plural(acknowledged, 'addition')} had been acknowledged before it began, for a total of ${certain}`;
  if (total < low) {
    const open = low === certain ? '' : `, or ${low} with every subtraction that may have happened`;
    const message = `${showOp(history, op)} is too low by ${low - total}. ${sum}${open}.`;
    const brief = about(
      history,
      op,
      '{node} returned a total of {0} {for key}, although it had to be at least {1}.',
      total,
      low,
    );
    // Later totals may include the additions again.
    return { kind: 'lost-add', title: 'total too low', ...brief, message, operations };
  }
  const open =
    high === certain ? ', and no other was pending' : `, or ${high} with every addition that may have happened`;
  const excess = 'An addition was counted twice, or one that no client made';
  const brief = about(
    history,
    op,
    '{node} returned a total of {0} {for key}, although it could be at most {1}.',
    total,
    high,
  );
  return {
    kind: 'over-count',
    ...brief,
    repeat: {},
    message: `${showOp(history, op)} is too high by ${total - high}. ${sum}${open}. ${excess}.`,
    operations,
  };
}

/**
 * The latest acknowledged additions that suffice to put an operation's total out of bounds. `shortfall` is the bound
 * minus the total; if it is negative, the witnesses are subtractions.
 */
function witnesses({ inv, ret }: ObjectHistory, amounts: Float64Array, op: number, shortfall: number): number[] {
  const needed: number[] = [];
  let slack = Math.abs(shortfall);
  for (let other = 0; other < op; other++) {
    const amount = (amounts[other] as number) * Math.sign(shortfall);
    if (amount <= 0 || (ret[other] as number) > (inv[op] as number)) continue;
    slack -= amount;
    if (slack <= 0) needed.push(other);
  }
  return needed.slice(-MAX_WITNESSES);
}

/**
 * Finds totals that are smaller than one seen earlier, in one chronological pass. An addition that returns a total also
 * reveals the total before it, which is smaller by its amount.
 */
function goingDown(history: ObjectHistory, { seen, amounts }: CounterEvents): readonly BuiltInViolation[] {
  let greatest = NONE;
  const before = new Int32Array(history.size);
  const violations: BuiltInViolation[] = [];
  for (let position = 0; position < history.events.length; position++) {
    const event = history.events[position] as number;
    const op = event >> 1;
    const total = seen[op] as number;
    if ((event & 1) === 0) before[op] = greatest;
    else if (!Number.isNaN(total)) {
      const earlier = before[op] as number;
      if (earlier !== NONE && total - (amounts[op] as number) < (seen[earlier] as number))
        violations.push(goesBack(history, earlier, op));
      if (violations.length === MAX_REPORTED) break;
      if (greatest === NONE || total > (seen[greatest] as number)) greatest = op;
    }
  }
  return violations;
}
