import { NS_PER_S, OUTCOME, type Op, type Operation } from '../../../src/index.js';
import { showValue } from '../../shared/words.js';
import { operationOf, PENDING, type ObjectHistory, type Quick } from '../object-history.js';
import { about, argumentId, invalid, nameOf, NONE, notApplicable } from './shared.js';

/**
 * Finds the first time that a lock with owners was held twice at once, in O(n), and says so in the words of locks.
 * Everything else is for a search.
 *
 * From the end of an acquire that succeeded the lock is certainly held by its owner until a release of that owner
 * begins which did not end before the acquire began: nothing else can take it away. Whatever is granted or released by
 * somebody else within such a time took effect while the lock was held, and two such times that overlap have a moment
 * at which it was held twice.
 */
export function ownerMutexQuick(history: ObjectHistory): Quick {
  const { events, f, ret } = history;
  const acquire = nameOf(history, 'acquire');
  const ends = certainEnds(history);
  // By operation: of the acquires that had ended when it began, the one whose owner certainly holds the lock for
  // longest.
  const before = new Int32Array(history.size).fill(NONE);
  let longest = NONE;
  for (const event of events) {
    const op = event >> 1;
    if ((event & 1) === 0) {
      before[op] = longest;
      continue;
    }
    const now = ret[op] as number;
    const holds = f[op] === acquire && (ends[op] as number) > now;
    const holder = holds ? longest : (before[op] as number);
    if (holder !== NONE && (ends[holder] as number) > now)
      return heldTwice(history, holder, op, ends[holder] as number);
    if (holds) longest = op;
  }
  return notApplicable('the lock was not certainly held twice at once');
}

/** By acquire: the position up to which its owner certainly holds the lock once it has ended; PENDING: for ever. */
function certainEnds(history: ObjectHistory): Int32Array {
  const { size, f, inv, ret } = history;
  const release = nameOf(history, 'release');
  // By owner, the one that began first at the end.
  const releases = new Map<number, number[]>();
  for (let op = size - 1; op >= 0; op--) {
    if (f[op] !== release) continue;
    const owner = argumentId(history, op);
    const ownerReleases = releases.get(owner);
    if (ownerReleases === undefined) releases.set(owner, [op]);
    else ownerReleases.push(op);
  }
  const ends = new Int32Array(size).fill(PENDING);
  for (let op = 0; op < size; op++) {
    const ownerReleases = f[op] === release ? undefined : releases.get(argumentId(history, op));
    while (
      ownerReleases !== undefined &&
      ownerReleases.length > 0 &&
      (ret[ownerReleases.at(-1) as number] as number) < (inv[op] as number)
    )
      ownerReleases.pop();
    const next = ownerReleases?.at(-1);
    if (next !== undefined) ends[op] = inv[next] as number;
  }
  return ends;
}

function heldTwice(history: ObjectHistory, holder: number, other: number, end: number): Quick {
  const [first, second] = [operationOf(history, holder), operationOf(history, other)];
  const released = end === PENDING ? undefined : operationOf(history, (history.events[end] as number) >> 1);
  const until =
    released === undefined
      ? `never released it${refusal(history, holder)}`
      : `did not begin to release it before ${at(released.invoke)}`;
  const did =
    second.invoke.f === 'acquire' ? 'granted the lock {on key} to' : 'accepted a release of the lock {on key} by';
  const head =
    first.invoke.process === second.invoke.process
      ? `${history.key ?? 'The lock'} was granted twice with no release between`
      : `Two clients held ${history.key ?? 'the lock'} at once`;
  return invalid(
    'double-grant',
    about(history, other, `{node} ${did} {argument} while {0} held it.`, first.invoke.value),
    `${head}: ${gotIt(first)} and ${until}; ${gotIt(second)}.`,
    [holder, other],
  );
}

/**
 * That the owner tried to release the lock after all, and was told that it has it no more; nothing if it did not try.
 */
function refusal({ table, key, argument, row }: ObjectHistory, holder: number): string {
  const holderRow = row[holder] as number;
  for (let other = holderRow + 1; other < table.size; other++) {
    const isByHolder =
      table.outcome[other] === OUTCOME.fail &&
      table.argument[other] === argument[holder] &&
      table.keys[table.key[other] as number] === key;
    if (!isByHolder || table.names[table.f[other] as number] !== 'release') continue;
    const { completion } = table.operation(other);
    if (completion?.error?.code === 'not-held') return `: its release was refused at ${at(completion)}`;
  }
  return '';
}

/** `process 2 at n1 acquired it as 7 at #11 (1.203 s)`. */
function gotIt({ invoke, completion = invoke }: Operation): string {
  const node = completion.node ?? invoke.node;
  return (
    `process ${invoke.process}${node === undefined ? '' : ` at ${node}`} ${invoke.f}d it as ` +
    `${showValue(invoke.value)} at ${at(completion)}`
  );
}

function at({ index, time }: Op): string {
  return `#${index} (${(time / NS_PER_S).toFixed(3)} s)`;
}
