import { OUTCOME, showTime, type Op, type Operation } from '../../../src/internal.js';
import { showProcess, showValue } from '../../shared/words.js';
import { operationOf, PENDING, type ObjectHistory, type Quick } from '../object-history.js';
import { about, argumentId, invalid, nameOf, NONE, notApplicable } from './shared.js';

/**
 * Finds the first time that a lock with owners was held twice, in O(n), and describes it in lock terms. All other cases
 * are left to the search.
 *
 * Once a successful acquire has ended, its owner definitely holds the lock until that owner begins a release (ignoring
 * releases that ended before the acquire began). Nothing else can take the lock away. Another owner's grant or release
 * within this interval took effect while the lock was held. If two such intervals overlap, the lock was held twice at
 * some moment.
 */
export function ownerMutexQuick(history: ObjectHistory): Quick {
  const { events, f, ret } = history;
  const acquire = nameOf(history, 'acquire');
  const ends = certainEnds(history);
  // For each operation, the acquire whose definite hold lasts longest among those that ended before it began.
  const before = new Int32Array(history.size).fill(NONE);
  let longest = NONE;
  for (let position = 0; position < events.length; position++) {
    const event = events[position] as number;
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

/** For each acquire, finds the position up to which its owner definitely holds the lock. PENDING means forever. */
function certainEnds(history: ObjectHistory): Int32Array {
  const { size, f, inv, ret } = history;
  const release = nameOf(history, 'release');
  // Each owner's releases, latest first.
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
  const first = operationOf(history, holder);
  const second = operationOf(history, other);
  const released = end === PENDING ? undefined : operationOf(history, (history.events[end] as number) >> 1);
  const until =
    released === undefined
      ? `never released it${refusal(history, holder)}`
      : `did not begin to release it before ${at(released.invoke)}`;
  const did =
    second.invoke.f === 'acquire' ? 'granted the lock {on key} to' : 'accepted a release of the lock {on key} by';
  const head =
    first.invoke.process === second.invoke.process
      ? `${history.key ?? 'The lock'} was granted twice with no release in between`
      : `Two clients held ${history.key ?? 'the lock'} at once`;
  return invalid(
    'double-grant',
    about(history, other, `{node} ${did} {argument} while {0} held it.`, first.invoke.value),
    `${head}: ${gotIt(first)} and ${until}; ${gotIt(second)}.`,
    [holder, other],
  );
}

/** Returns a clause saying that the owner's release was refused as `not-held`, or an empty string. */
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
function gotIt(operation: Operation): string {
  const { invoke, completion = invoke } = operation;
  return `${showProcess(operation)} ${invoke.f}d it as ${showValue(invoke.value)} at ${at(completion)}`;
}

function at({ index, time }: Op): string {
  return `#${index} (${showTime(time)})`;
}
