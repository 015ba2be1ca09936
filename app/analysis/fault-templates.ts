import type { Harm } from '../../src/history/harm.js';

/** What the built-in faults do. The first match of `nemesis/kind` counts, and `@` stands for the targets. */
const PHRASES: readonly (readonly [RegExp, string])[] = [
  [/^partition\/flapping/, '@ repeatedly cut off and reconnected'],
  [/^partition\/majorities-ring/, 'Each node connected to a different majority'],
  [/^partition\/bridge/, 'Cluster split in two, with only @ reaching both sides,'],
  [/^partition\/one-way/, '@ unable to hear the majority'],
  [/^partition\/.*-deaf/, '@ able to send but not receive'],
  [/^partition\/.*-mute/, '@ able to receive but not send'],
  [/^partition\/moving/, 'One minority after another cut off'],
  [/^partition\/leader-after/, 'One leader after another cut off'],
  [/^partition\/node-after/, 'One node after another cut off'],
  [/^partition\/swizzle/, 'Links cut and restored one by one'],
  [/^partition\/.*-from-group/, '@ cut off from the rest of its group'],
  [/^partition\/one-from-two/, '@ cut off from two other nodes'],
  [/^partition\//, '@ cut off'],
  [/^jam\/side/, '@ cut off'],
  [/^slow\/to-/, 'Messages to @ delayed'],
  [/^slow\/one-way/, 'One direction of every link delayed'],
  [/^slow\/.*-bandwidth/, 'Bandwidth of @ limited'],
  [/^slow\//, 'Messages to and from @ delayed'],
  [/^packet\/one-way-loss/, 'Some packets dropped in one direction of every link'],
  [/^packet\/one-way-reorder/, 'Some packets reordered in one direction of every link'],
  [/^packet\/.*-loss/, 'Some packets to and from @ dropped'],
  [/^packet\/.*-duplicate/, 'Some packets to and from @ duplicated'],
  [/^packet\/.*-reorder/, 'Some packets to and from @ reordered'],
  [/^request\/cut/, 'Single requests and replies of @ cut'],
  [/^request\/hold/, 'Single requests and replies of @ held back'],
  [/^clock\/strobe/, 'Clock of @ jumping back and forth'],
  [/^clock\/drift/, 'Clock of @ running at the wrong speed'],
  [/^clock\//, 'Time set wrong on @'],
  [/^disk\/bit-flip/, '@ left with a flipped bit in a file'],
  [/^disk\/truncate/, '@ left with a truncated file'],
  [/^disk\/lost-directory/, '@ left without its files'],
  [/^disk\/misdirected-write/, '@ left with one chunk of a file copied over another'],
  [/^disk\/lost-write/, '@ left with an older version of a chunk of a file'],
  [/^disk\/full-disk/, 'Disk of @ full'],
  [/^disk\/slow-fsync/, 'Every fsync on @ delayed'],
  [/^disk\/fsync-error/, 'Every fsync on @ failing'],
  [/^members\/remove/, '@ removed from the cluster'],
];

/** Faults whose length says nothing. They happen at one moment, or do their work before they count as begun. */
const EVENTS: Readonly<Record<string, string>> = {
  'disk/torn-tail': '@ restarted with a torn write in its log',
  'jam/outgoing': 'Messages from @ held back',
  'jam/incoming': 'Messages to @ held back',
  'jam/to-peers': 'Messages from @ to some nodes held back',
  'members/replace': '@ wiped and replaced',
};

/** What the fault `nemesis/kind` does, with `@` for its targets. `length` follows if the fault has one. */
export function faultTemplate(name: string, harm: Harm, length = ''): string {
  return EVENTS[name] ?? lastingPhrase(name, harm) + length;
}

function lastingPhrase(name: string, harm: Harm): string {
  const isStopped = harm.state === 'killed' || harm.state === 'paused';
  const state = harm.stateLabel ?? (isStopped ? harm.state : `hit by ${name}`);
  const phrase = PHRASES.find(([pattern]) => pattern.test(name))?.[1] ?? `@ ${state}`;
  return state === 'killed' ? phrase.replace('killed', 'killed and down') : phrase;
}
