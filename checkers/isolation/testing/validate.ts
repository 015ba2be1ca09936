/** Checks what the checker says about its violations against the history itself. */
import type { Transactions } from '../../../src/internal.js';
import type { Decision, Dependency, Violation } from '../decision.js';
import { implies, isMinor, ISOLATION_LEVELS, type IsolationLevel } from '../levels.js';
import { codesOf, Cycle, FITS, forbids } from './cycle-rules.js';
import { demand, Facts, type Located } from './facts.js';
import { startsWith, writesTo, type Name, type Sample, type Txn } from './steps.js';

/** The claim that one version of a key comes before another. Undefined is the initial state. */
interface Before {
  readonly key: Name;
  readonly earlier: number | undefined;
  readonly later: Located;
}

/** Throws if a violation is not true of the history, is misnamed, or does not break the promise. */
export function validate(
  sample: Sample,
  transactions: Pick<Transactions, 'versionValue'>,
  promise: IsolationLevel,
  { levels, groups }: Decision,
): void {
  demand((levels[promise] === false) === groups.length > 0, 'there are violations exactly if the promise is broken');
  demand(new Set(groups.map(({ kind }) => kind)).size === groups.length, 'each kind has one group');
  if (groups.length === 0) return;
  const facts = new Facts(sample);
  for (const { kind, examples, count, keys, firstRow } of groups) {
    demand(examples.length >= 1 && examples.length <= Math.min(10, count), `${kind} has 1 to 10 of its examples`);
    demand(keys >= 1 && facts.txns[firstRow] !== undefined, `${kind} has keys and a first row`);
    for (const violation of examples)
      try {
        demand(violation.kind === kind, 'an example has the kind of its group');
        const value = violation.version === undefined ? undefined : transactions.versionValue(violation.version);
        if (violation.cycle.length > 0) checkNamedCycle(facts, promise, violation, levels);
        else checkReadFault(facts, promise, violation, value as number | undefined);
      } catch (error) {
        throw new Error(`${(error as Error).message}\nin ${JSON.stringify(violation)}`, { cause: error });
      }
  }
}

function checkReadFault(facts: Facts, promise: IsolationLevel, violation: Violation, value: number | undefined): void {
  const { kind, steps, code } = violation;
  const read = facts.read(steps[0]);
  const { key, values, txn } = read;
  const place = (write: Located): number => values.indexOf(write.values[0] as number);
  const write = (i: number): Located => facts.write(steps[i], key);
  let breaksAll = kind === 'never-written' || kind === 'duplicate';
  switch (kind) {
    case 'never-written':
      demand(values.includes(value as number) && facts.writeOf(key, value) === undefined, 'the value is unwritten');
      break;
    case 'duplicate':
      demand(values.filter((element) => element === value).length > 1, 'the list has the element twice');
      break;
    case 'incompatible-order': {
      const other = facts.read(steps[1], key).values;
      demand(facts.hasLists && !startsWith(values, other) && !startsWith(other, values), 'neither is a prefix');
      break;
    }
    case 'dirty-update':
      demand(place(write(2)) > place(write(1)) && facts.isCommitted(write(2).txn), 'a committed append follows');
      demand(place(write(1)) >= 0 && write(1).txn.outcome === 'fail', 'the read shows a failed append');
      break;
    case 'aborted-read':
      demand(place(write(1)) >= 0 && write(1).txn.outcome === 'fail', 'the read shows a failed write');
      break;
    case 'torn-transaction': {
      const [shown, other] = [write(1), write(2)];
      demand(place(shown) >= 0 && shown.txn === other.txn && shown !== other, 'it shows one of two writes');
      const isReversed = place(other) >= 0 && place(other) < place(shown) !== other.at < shown.at;
      const isMissing = place(other) < 0 && (other.at > shown.at ? shown.txn !== txn : facts.hasLists);
      demand(isReversed || isMissing, 'the other write is missing or out of order');
      breaksAll = isReversed || other.at < shown.at;
      break;
    }
    case 'future-read':
      demand(place(write(1)) >= 0 && write(1).txn === txn && write(1).at > read.at, 'it shows its own later write');
      break;
    case 'internal': {
      const before = writesTo(txn, key, read.at);
      const mine = facts.hasLists ? before : before.slice(-1);
      demand(write(1).txn === txn && write(1).at < read.at, 'the transaction wrote the key before');
      demand(!startsWith(values.slice(-mine.length), mine), 'the read does not end with its own writes');
      break;
    }
    default:
      demand(false, `${kind} has a cycle`);
  }
  demand(breaksAll || implies(promise, 'read-committed'), `${promise} forbids it`);
  if (kind === 'aborted-read') demand(code === 'G1a', 'the code is G1a');
  if (kind === 'torn-transaction' && !breaksAll) demand(code === 'G1b', 'the code is G1b');
}

function checkNamedCycle(
  facts: Facts,
  promise: IsolationLevel,
  violation: Violation,
  levels: Decision['levels'],
): void {
  const { steps, code } = violation;
  const kind = violation.kind as keyof typeof FITS;
  const cycle = checkCycle(facts, promise, violation.cycle, []);
  // A cycle with an inferred order is one of several cases, which may have no name in common.
  const isInferred = violation.cycle.some(({ order }) => order?.by === 'inference');
  if (isInferred && kind === 'dependency-cycle' && code === undefined) return;
  demand(kind in FITS && FITS[kind](cycle), `${cycle.shape} is ${kind}`);
  demand(codesOf(kind, cycle).includes(code), `the code of ${cycle.shape} is ${code}`);
  const needsCommit = violation.cycle.some(({ from }) => facts.txns[from]?.outcome !== 'ok');
  const applies = (level: IsolationLevel): boolean => !needsCommit || implies(level, 'read-committed');
  demand(applies(promise), `under ${promise}, a read shows that its writer committed`);
  const binding = ISOLATION_LEVELS.filter((level) => !isMinor(level) && applies(level));
  const kept = binding.find((level) => levels[level] === true && forbids(level, cycle));
  demand(kept === undefined, `a history that keeps ${kept} has ${kind}`);
  if (kind !== 'internal' && kind !== 'lost-update') return;
  const read = facts.read(steps[0]);
  if (kind === 'internal') {
    const again = facts.read(steps[1], read.key);
    demand(again.txn === read.txn && facts.versionOf(again) !== facts.versionOf(read), 'two reads differ');
  } else {
    const [write, other] = [facts.write(steps[1], read.key), facts.write(steps[2], read.key)];
    demand(write.txn === read.txn && write.at > read.at, 'the reader writes the key later');
    demand(other.txn !== read.txn && facts.isCommitted(other.txn), 'another transaction wrote it too');
  }
}

/** `denied` are the orders whose opposite the cycle may assume. */
function checkCycle(
  facts: Facts,
  promise: IsolationLevel,
  edges: readonly Dependency[],
  denied: readonly Before[],
): Cycle {
  edges.forEach((edge, i) => {
    demand(edge.to === edges[(i + 1) % edges.length]?.from, 'the cycle closes');
    checkDependency(facts, promise, edge, denied);
  });
  demand(edges.length > 1 && new Set(edges.map(({ from }) => from)).size === edges.length, 'the cycle is simple');
  const cycle = new Cycle(facts, edges);
  demand(forbids(promise, cycle), `${promise} forbids ${cycle.shape}`);
  return cycle;
}

function checkDependency(facts: Facts, promise: IsolationLevel, edge: Dependency, denied: readonly Before[]): void {
  const { why, order } = edge;
  const [from, to] = [facts.txns[edge.from] as Txn, facts.txns[edge.to] as Txn];
  demand(facts.isCommitted(from) && facts.isCommitted(to), 'the transactions committed');
  if (why === 'so' || why === 'rt') {
    demand(from.completed < to.invoked && (why === 'rt' || from.process === to.process), `${why} holds`);
    return;
  }
  const first = why === 'rw' ? facts.read(edge.fromStep) : facts.write(edge.fromStep);
  const { key } = first;
  const second = why === 'wr' ? facts.read(edge.toStep, key) : facts.write(edge.toStep, key);
  demand(first.txn === from && second.txn === to, 'the steps belong to the transactions');
  if (why === 'wr') return demand(facts.versionOf(second) === first.values[0], 'the read shows the write');

  const earlier = why === 'rw' ? facts.versionOf(first) : first.values[0];
  const later = second.values[0] as number;
  const writer = facts.writeOf(key, earlier)?.txn;
  demand(!first.values.includes(later) && writer !== to, 'the later write is missed');
  switch (order?.by) {
    case 'initial':
      return demand(earlier === undefined, 'the read shows the initial state');
    case 'list': {
      const { values } = facts.read(order.step, key);
      const place = earlier === undefined ? -1 : values.indexOf(earlier);
      return demand((earlier === undefined || place >= 0) && values.indexOf(later) > place, 'the list shows the order');
    }
    case 'unread': {
      const { values } = facts.read(order.step, key);
      demand(facts.hasLists && !facts.isRead(key, later), 'no read shows the later element');
      // The appends of one transaction are neighbors in the list, or else there is a dirty write.
      const isShown = writer === undefined || writesTo(writer, key).some((value) => values.includes(value));
      return demand(isShown, 'the list shows the earlier transaction');
    }
    case 'overwrite': {
      const read = facts.read(order.step, key);
      demand(read.txn === to && read.at < second.at, 'the later writer read the key first');
      return demand(stemsFrom(facts, read, earlier), 'what it read stems from the earlier version');
    }
    case 'assumption': {
      // If no update may be lost, nothing comes between a version and the write of a transaction that read it.
      const runOf = (txn?: Txn): Txn | undefined =>
        implies(promise, 'cursor-stability') ? facts.runOf(txn, key) : txn;
      const isSame = (a?: Txn, b?: Txn): boolean => a === b || runOf(a) === runOf(b);
      const isOpposite = (claim: Before): boolean =>
        claim.key === key && isSame(claim.later.txn, writer) && isSame(facts.writeOf(key, claim.earlier)?.txn, to);
      return demand(denied.some(isOpposite), 'the assumption is the opposite of an inferred order');
    }
    case 'inference':
      if (order.otherwise !== undefined)
        checkCycle(facts, promise, order.otherwise, [...denied, { key, earlier, later: second }]);
      return;
    default:
      demand(false, `${why} says how the order is known`);
  }
}

/** Whether a read shows a version, or one whose writer had read it, and so on. */
function stemsFrom(facts: Facts, start: Located, version: number | undefined): boolean {
  const reads = new Set([start]);
  for (const read of reads) {
    const value = facts.versionOf(read);
    if (value === version || read.values.includes(version as number)) return true;
    const writer = facts.writeOf(read.key, value)?.txn;
    for (const other of facts.readsOf(read.key)) if (other.txn === writer) reads.add(other);
  }
  return false;
}
