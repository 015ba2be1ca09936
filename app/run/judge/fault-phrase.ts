import type { RecordedFault } from '../../../src/history/faults.js';
import type { Harm } from '../../../src/history/harm.js';
import { namesNodes, splitKind } from '../../../src/history/node-groups.js';
import { isRace } from '../../../src/history/race-scenes.js';
import { andList, capitalized } from '../../shared/text.js';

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
  [/^slow\/to-/, 'Messages to @ delayed'],
  [/^slow\/one-way/, 'One direction of every link delayed'],
  [/^slow\/.*-bandwidth/, 'Bandwidth of @ limited'],
  [/^slow\//, 'Messages to and from @ delayed'],
  [/^packet\/one-way-loss/, 'Some packets dropped in one direction of every link'],
  [/^packet\/one-way-reorder/, 'Some packets reordered in one direction of every link'],
  [/^packet\/.*-loss/, 'Some packets to and from @ dropped'],
  [/^packet\/.*-duplicate/, 'Some packets to and from @ duplicated'],
  [/^packet\/.*-reorder/, 'Some packets to and from @ reordered'],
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

/** Faults that happen at one moment, so that their length says nothing. */
const EVENTS: Readonly<Record<string, string>> = {
  'disk/torn-tail': '@ restarted with a torn write in its log',
  'members/replace': '@ wiped and replaced',
};

const NODE_NAME_FIRST = /^n\d/;

/** "Leader n3 and follower n1 cut off for 3.2 s". `length` is the last part, with its leading space. */
export function faultPhrase(fault: RecordedFault, leader: string | undefined, nodes: number, length: string): string {
  const { nemesis, kind, targets, harm } = fault;
  const name = `${nemesis}/${kind}`;
  if (isRace(fault)) return `Elections steered (${kind})${length}`;
  if (targets.length === 0) return `The fault ${name} hit no particular node`;
  if (nemesis === 'partition' && namesNodes(kind)) return namedCut(kind) + length;
  if (nemesis === 'transfer') return `Leader ${targets[0]} asked to hand over to ${targets[1] ?? 'another node'}`;
  const phrase = EVENTS[name] ?? lastingPhrase(name, harm) + length;
  const filled = phrase.replace('@', whom(targets, leader, nodes));
  return NODE_NAME_FIRST.test(filled) ? filled : capitalized(filled);
}

/** For a phrase that continues a sentence. */
export function uncapitalized(text: string): string {
  return text.charAt(0).toLowerCase() + text.slice(1);
}

function lastingPhrase(name: string, harm: Harm): string {
  const isStopped = harm.state === 'killed' || harm.state === 'paused';
  const state = harm.stateLabel ?? (isStopped ? harm.state : `hit by ${name}`);
  const phrase = PHRASES.find(([pattern]) => pattern.test(name))?.[1] ?? `@ ${state}`;
  return state === 'killed' ? phrase.replace('killed', 'killed and down') : phrase;
}

function namedCut(text: string): string {
  const { kind, groups = [] } = splitKind(text);
  const sides = groups.map((group) => group.join(', '));
  if (kind === 'from-to') return `Messages from ${sides.join(' to ')} blocked`;
  return kind === 'split'
    ? `Cluster split into ${sides.join(' | ')}`
    : `Only the links between ${sides.join(' | ')} cut`;
}

function whom(targets: readonly string[], leader: string | undefined, nodes: number): string {
  if (targets.length === nodes) return 'all nodes';
  const others = targets.filter((node) => node !== leader).sort();
  if (others.length === targets.length) return andList(others);
  if (others.length === 0) return `leader ${leader}`;
  return `leader ${leader} and ${others.length === 1 ? 'follower' : 'followers'} ${andList(others)}`;
}
