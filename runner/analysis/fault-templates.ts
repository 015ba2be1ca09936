import type { Harm } from '../../src/history/harm.js';
import { capitalized } from '../shared/text.js';

/**
 * What the built-in faults do. The first match of `nemesis/kind` counts, and `@` stands for the targets. Only a whole
 * sentence has the words in brackets.
 */
const PHRASES: readonly (readonly [RegExp, string])[] = [
  [/^partition\/flapping/, '@ repeatedly cut off and reconnected'],
  [/^partition\/majorities-ring/, 'Each node [was] connected to a different majority'],
  [/^partition\/bridge/, '[The] cluster [was] split in two, with only @ reaching both sides,'],
  [/^partition\/one-way/, '@ unable to hear the majority'],
  [/^partition\/.*-deaf/, '@ able to send but not receive'],
  [/^partition\/.*-mute/, '@ able to receive but not send'],
  [/^partition\/moving/, 'One minority after another [was] cut off'],
  [/^partition\/leader-after/, 'One leader after another [was] cut off'],
  [/^partition\/node-after/, 'One node after another [was] cut off'],
  [/^partition\/swizzle/, 'Links [were] cut and restored one by one'],
  [/^partition\/.*-from-group/, '@ cut off from the rest of its group'],
  [/^partition\/one-from-two/, '@ cut off from two other nodes'],
  [/^partition\//, '@ cut off'],
  [/^jam\/side/, '@ cut off'],
  [/^slow\/to-/, 'Messages to @ [were] delayed'],
  [/^slow\/one-way/, 'One direction of every link [was] delayed'],
  [/^slow\/.*-bandwidth/, '[The] bandwidth of @ [was] limited'],
  [/^slow\//, 'Messages to and from @ [were] delayed'],
  [/^packet\/one-way-loss/, 'Some packets [were] dropped in one direction of every link'],
  [/^packet\/one-way-reorder/, 'Some packets [were] reordered in one direction of every link'],
  [/^packet\/.*-loss/, 'Some packets to and from @ [were] dropped'],
  [/^packet\/.*-duplicate/, 'Some packets to and from @ [were] duplicated'],
  [/^packet\/.*-reorder/, 'Some packets to and from @ [were] reordered'],
  [/^request\/cut/, 'Single requests and replies of @ [were] cut'],
  [/^request\/hold/, 'Single requests and replies of @ [were] held back'],
  [/^connection\/lost-reply/, 'Some replies of @ to clients [were] lost'],
  [/^connection\/reset/, 'Some connections of clients to @ [were] reset'],
  [/^connection\/held-request/, 'Some requests of clients to @ [were] delayed'],
  [/^clock\/strobe/, '[The] clock of @ [was] jumping back and forth'],
  [/^clock\/drift/, '[The] clock of @ [was] running at the wrong speed'],
  [/^clock\//, '[The] time [was] set wrong on @'],
  [/^disk\/bit-flip/, '@ left with a flipped bit in a file'],
  [/^disk\/truncate/, '@ left with a truncated file'],
  [/^disk\/lost-directory/, '@ left without its files'],
  [/^disk\/misdirected-write/, '@ left with one chunk of a file copied over another'],
  [/^disk\/lost-write/, '@ left with an older version of a chunk of a file'],
  [/^disk\/full-disk/, '[The] disk of @ [was] full'],
  [/^disk\/hang/, '[The] disk of @ [was] hanging'],
  [/^disk\/slow-fsync/, 'Every fsync on @ [was] delayed'],
  [/^disk\/fsync-error/, 'Every fsync on @ [was] failing'],
  [/^members\/remove/, '@ removed from the cluster'],
];

/** Faults whose length says nothing. They happen at one moment, or do their work before they count as begun. */
const EVENTS: Readonly<Record<string, string>> = {
  'disk/torn-tail': '@ restarted with a torn write in its log',
  'disk/file-error': '@ restarted after a failed file operation',
  'jam/outgoing': 'Messages from @ [were] held back',
  'jam/incoming': 'Messages to @ [were] held back',
  'jam/to-peers': 'Messages from @ to some nodes [were] held back',
  'members/replace': '@ wiped and replaced',
};

const SENTENCE_WORD = /\[(\w+)\] /g;

/** What the fault `nemesis/kind` does, with `@` for its targets. `length` follows if the fault has one. */
export function faultTemplate(name: string, harm: Harm, length = ''): string {
  const phrase = EVENTS[name] ?? lastingPhrase(name, harm).replace(/^@ killed$/, '@ killed and down') + length;
  return capitalized(phrase.replace(SENTENCE_WORD, ''));
}

/** The same as a clause with a verb, which begins in lower case: "the clock of @ was running at the wrong speed". */
export function clauseTemplate(name: string, harm: Harm, isPlural: boolean): string {
  return (EVENTS[name] ?? lastingPhrase(name, harm))
    .replace(SENTENCE_WORD, '$1 ')
    .replace(/^@/, isPlural ? '@ were' : '@ was')
    .replace(/\w+ without power$/, 'lost power')
    .replace(/^./, (letter) => letter.toLowerCase());
}

/** Whether the length of the fault `nemesis/kind` says nothing. */
export function isMomentary(name: string): boolean {
  return name in EVENTS;
}

function lastingPhrase(name: string, harm: Harm): string {
  const isStopped = harm.state === 'killed' || harm.state === 'paused';
  const state = harm.stateLabel ?? (isStopped ? harm.state : `hit by ${name}`);
  return PHRASES.find(([pattern]) => pattern.test(name))?.[1] ?? `@ ${state}`;
}
