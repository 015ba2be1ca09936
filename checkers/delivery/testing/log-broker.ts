/** A simulated log with partitions and consumer groups, correct except for the bugs that it is given. */
import { Refusal, type Broker, type Call, type Conditions, type Dice, type Script } from './simulation.js';

export type LogBug =
  | 'invents'
  | 'keeps-refused'
  | 'loses'
  | 'deletes'
  | 'overwrites'
  | 'skips'
  | 'rewinds'
  | 'skips-for-a-group'
  | 'repeats'
  | 'reorders-a-producer'
  | 'reorders-producers';

export interface LogOptions extends Conditions<LogBug> {
  /** Jepsen names partitions by numbers. */
  readonly partitions: readonly (string | number)[];
  /** Which answers have offsets. Default: all. */
  readonly offsets?: 'all' | 'polls' | 'none';
  readonly firstOffset?: number;
  /** Groups commit by an operation of their own. Otherwise a poll does it. */
  readonly hasCommits?: boolean;
  /** Default: sometimes. An assigned reader may commit for a group without a name, which excuses a skip. */
  readonly namesGroups?: true;
  /** Readers take all partitions and never seek. */
  readonly isSteady?: boolean;
}

interface Entry {
  readonly value: number;
  readonly producer: number;
  /** Sent once and accepted. */
  readonly isPlain: boolean;
  isRead?: true;
  readBy?: Set<Group>;
  hiddenFrom?: Group;
}

interface Partition {
  readonly name: string | number;
  /** By offset, counted from the first. A gap is a control record, which no reader sees. */
  readonly entries: (Entry | undefined)[];
  readonly toRetry: number[];
  /** No reader has been beyond this place. */
  passed: number;
}

/** The place of the next record to read, and of the last one that was read since the reader was put there. */
interface Position {
  next: number;
  last?: number;
}

interface Group {
  readonly name: string | undefined;
  readonly members: Set<Reader>;
  readonly committed: Map<Partition, number>;
}

interface Reader {
  readonly positions: Map<Partition, Position>;
  group?: Group | undefined;
}

/** A part of a `send`, `poll` or `txn`. */
interface Step {
  readonly asked: readonly unknown[];
  readonly effect: (isRefused: boolean) => readonly unknown[];
  readonly onDoubt?: () => void;
}

export function logBroker(options: LogOptions, dice: Dice<LogBug>): Broker {
  const { offsets = 'all', firstOffset = 0, hasCommits = false, isSteady = false, doubt = 0 } = options;
  const partitions = options.partitions.map((name): Partition => ({ name, entries: [], toRetry: [], passed: 0 }));
  const groups = (dice.chance(0.5) && !options.namesGroups ? [undefined] : ['g1', 'g2']).map((name): Group => ({
    name,
    members: new Set(),
    committed: new Map(),
  }));
  const readers = new Map<number, Reader>();
  const start = ({ entries }: Partition): number => (!isSteady && dice.chance(0.6) ? 0 : entries.length);
  let serial = 0;

  function append({ entries, passed }: Partition, entry: Entry): number {
    const [end, last] = [entries.length, entries.at(-1)];
    if (entry.isPlain && last?.isPlain === true) {
      const hasRoom = end - 2 >= passed && entries[end - 2] === undefined;
      const bug = last.producer === entry.producer ? 'reorders-a-producer' : 'reorders-producers';
      const at = hasRoom && dice.strikes(bug) ? end - 2 : dice.strikes('overwrites') ? end - 1 : undefined;
      if (at !== undefined) {
        entries[at] = entry;
        return at;
      }
      if (last.isRead && dice.strikes('deletes')) entries[end - 1] = undefined;
    }
    if (dice.chance(isSteady ? 0.02 : 0.3)) entries.push(undefined);
    if (entry.isPlain && dice.strikes('repeats')) entries.push({ ...entry, isPlain: false });
    return entries.push(entry.isPlain && dice.strikes('loses') ? undefined : entry) - 1;
  }

  function send(partition: Partition, producer: number, isMarker = false): Step {
    const retried = isMarker ? undefined : partition.toRetry.pop();
    const value = retried ?? serial++;
    const retry = (): unknown => dice.chance(0.5) && partition.toRetry.push(value);
    const effect = (isRefused: boolean): readonly unknown[] => {
      if (isRefused && (retried !== undefined || !dice.strikes('keeps-refused'))) return [retry()];
      const at = append(partition, { value, producer, isPlain: !isRefused && !isMarker && retried === undefined });
      return ['send', partition.name, [offsets === 'all' ? firstOffset + at : null, value]];
    };
    return { asked: ['send', partition.name, value], effect, onDoubt: retry };
  }

  function read({ group }: Reader, partition: Partition, position: Position, most: number): readonly unknown[] {
    const { entries } = partition;
    const pairs: unknown[] = [];
    const mayErr = options.bugs !== undefined && most < 10 && position.last !== undefined;
    if (mayErr && group === undefined && entries[position.last ?? 0] !== undefined && dice.strikes('rewinds'))
      position.next = position.last ?? 0;
    for (; position.next < entries.length && pairs.length < most; position.next++) {
      const entry = entries[position.next];
      if (entry === undefined || (group !== undefined && entry.hiddenFrom === group)) continue;
      const following = entries[position.next + 1];
      if (mayErr && following !== undefined && following.hiddenFrom === undefined) {
        if (group === undefined && dice.strikes('skips')) continue;
        const isNew = group !== undefined && entry.readBy?.has(group) !== true && entry.hiddenFrom === undefined;
        if (isNew && dice.strikes('skips-for-a-group')) {
          entry.hiddenFrom = group;
          continue;
        }
      }
      entry.isRead = true;
      if (group !== undefined && options.bugs !== undefined) (entry.readBy ??= new Set()).add(group);
      position.last = position.next;
      pairs.push([offsets === 'none' ? null : firstOffset + position.next, entry.value]);
    }
    partition.passed = Math.max(partition.passed, position.next);
    return pairs;
  }

  function poll(reader: Reader, most: number, commitsItself = !hasCommits): Step {
    const effect = (isRefused: boolean): readonly unknown[] => {
      // A poll that fails may still move its reader on. A member that commits by itself would then skip records.
      if (isRefused && (doubt === 0 || (reader.group !== undefined && hasCommits))) return [];
      if (reader.group !== undefined && dice.chance(isSteady ? 0.001 : 0.1)) rebalance(reader.group);
      const found: Record<string, readonly unknown[]> = {};
      for (const [partition, position] of reader.positions) {
        const pairs = read(reader, partition, position, most);
        if (pairs.length > 0 || dice.chance(0.2)) found[partition.name] = pairs;
      }
      if (commitsItself) commit(reader);
      return ['poll', found];
    };
    return { asked: ['poll'], effect };
  }

  function callOf(steps: readonly Step[], mayFail = true): Call {
    const f = steps.length > 1 ? 'txn' : (steps[0]?.asked[0] as string);
    const effect = (): unknown => {
      // A failed poll excuses a skip, so only histories with doubts have them.
      const isRefused = mayFail && (doubt > 0 || f === 'send') && dice.chance(0.05);
      // The polls of a transaction must not see its sends.
      const polls = steps.map((step) => (step.asked[0] === 'poll' ? step.effect(isRefused) : undefined));
      const results = steps.map((step, n) => polls[n] ?? step.effect(isRefused));
      return isRefused ? new Refusal('refused') : results;
    };
    const onDoubt = (): void => steps.forEach((step) => step.onDoubt?.());
    return { f, value: steps.map(({ asked }) => asked), effect, onDoubt };
  }

  function commit({ group, positions }: Reader): void {
    for (const [partition, { next }] of positions) group?.committed.set(partition, next);
  }

  /** Rebalances the group. Every member goes back to the last commit. */
  function rebalance({ members, committed }: Group): void {
    for (const { positions } of members) positions.clear();
    for (const partition of members.size > 0 ? partitions : []) {
      const next = committed.get(partition) ?? start(partition);
      committed.set(partition, next);
      dice.random.pick([...members]).positions.set(partition, { next });
    }
  }

  function leave(reader: Reader): void {
    const { group } = reader;
    if (group === undefined) return;
    group.members.delete(reader);
    reader.group = undefined;
    reader.positions.clear();
    rebalance(group);
  }

  function control(f: string, value: unknown, change: () => void, mayFail = true): Call {
    const effect = (): unknown => {
      if (mayFail && doubt > 0 && dice.chance(0.05)) return new Refusal('refused');
      change();
      return value;
    };
    return { f, value, effect };
  }

  function assign(reader: Reader, chosen: readonly Partition[], fromBeginning: boolean, mayFail = true): Call {
    const keys = chosen.map(({ name }) => name);
    const change = (): void => {
      leave(reader);
      const before = new Map(reader.positions);
      reader.positions.clear();
      for (const one of chosen)
        reader.positions.set(one, fromBeginning ? { next: 0 } : (before.get(one) ?? { next: start(one) }));
    };
    return control('assign', fromBeginning ? { keys, seek: 'beginning' } : keys, change, mayFail);
  }

  function subscribe(reader: Reader): Call {
    const [group, keys] = [dice.random.pick(groups), options.partitions];
    return control('subscribe', group.name === undefined ? keys : { keys, group: group.name }, () => {
      leave(reader);
      reader.group = group;
      group.members.add(reader);
      rebalance(group);
    });
  }

  function seek({ positions }: Reader): Call {
    const partition = dice.random.pick(partitions);
    const next = dice.random.int(partition.entries.length + 1);
    const call = control('seek', { [partition.name]: firstOffset + next }, () => {
      partition.passed = Math.max(partition.passed, next);
      positions.set(partition, { next });
    });
    return { ...call, effect: () => (positions.has(partition) ? call.effect() : new Refusal('not-assigned')) };
  }

  function join(reader: Reader, prefersGroup: boolean): Call {
    // A consumer that also assigns may commit for its group, which excuses a skip as a doubt does.
    if (prefersGroup === (isSteady || doubt === 0 || dice.chance(0.85))) return subscribe(reader);
    const chosen = isSteady ? partitions : dice.random.shuffle(partitions).slice(dice.random.int(partitions.length));
    return assign(reader, chosen, !isSteady && dice.chance(0.4));
  }

  function* load(process: number, client: number): Script {
    const reader: Reader = { positions: new Map() };
    readers.set(process, reader);
    const sendOne = (): Step => send(dice.random.pick(partitions), process);
    const pollSome = (): Step => poll(reader, 1 + dice.random.int(4));
    const pollAndCommit = (): Step => poll(reader, 1 + dice.random.int(4), true);
    while (client % 4 < 2) yield callOf(dice.chance(0.15) ? [sendOne(), sendOne()] : [sendOne()]);
    while ((yield join(reader, client % 4 === 3)) instanceof Refusal);
    while (!dice.chance(isSteady ? 0.001 : 0.03)) {
      const maySeek = !isSteady && offsets !== 'none' && (reader.group === undefined || doubt > 0);
      if (!isSteady && dice.chance(0.08)) yield join(reader, client % 4 === 3);
      else if (maySeek && dice.chance(0.08)) yield seek(reader);
      else if (hasCommits && reader.group !== undefined && dice.chance(0.3))
        yield control('commit', null, () => commit(reader));
      else if (dice.chance(0.1)) yield callOf(dice.random.shuffle([sendOne(), pollAndCommit(), pollAndCommit()]));
      else yield callOf([pollSome()]);
    }
  }

  /** Sends a marker to each partition, and reads from the beginning to the end. */
  function* readAll(process: number): Script {
    const reader: Reader = { positions: new Map() };
    for (const { entries } of partitions)
      if (dice.strikes('invents')) entries.push({ value: -1 - serial++, producer: -1, isPlain: false });
    for (const partition of partitions) yield callOf([send(partition, process, true)], false);
    yield assign(reader, partitions, true, false);
    while ([...reader.positions].some(([{ entries }, { next }]) => next < entries.length))
      yield callOf([poll(reader, isSteady ? 500 : 10)], false);
  }

  return {
    phases: [
      { name: 'load', clients: options.operations > 1000 ? 12 : 4 + 4 * dice.random.int(2), script: load },
      { name: 'final', clients: options.isRun === true ? 2 : 1, script: readAll },
    ],
    disconnect: (process) => {
      const reader = readers.get(process);
      if (reader !== undefined) leave(reader);
      readers.delete(process);
    },
  };
}
