/** Tells what went wrong in a violation, in sentences about values. */
import { andList, showCount } from '../../src/internal.js';
import type { Dependency } from './decision.js';
import type { Scene } from './explain-scene.js';

/** `brief` completes "Lost update: " and names no transaction. `message` calls them T1, T2 and so on. */
export interface Story {
  readonly brief: string;
  /** A brief that says less, for long names and values. */
  readonly terse?: string;
  readonly message: string;
}

export function storyOf(scene: Scene): Story {
  return readStory(scene) ?? lostUpdate(scene) ?? writeSkew(scene) ?? cycleStory(scene);
}

/** The violations that single reads show. */
function readStory(s: Scene): Story | undefined {
  const { kind, steps, version } = s.violation;
  const [read = 0, second = 0, third = 0] = steps;
  const element = version === undefined || version < 0 ? 'that' : s.version(version);
  switch (kind) {
    case 'never-written':
      return aboutRead(s, read, `, but no transaction wrote ${element} there.`);
    case 'duplicate':
      return aboutRead(s, read, `, which has ${element} twice.`);
    case 'future-read':
      return aboutRead(s, read, ` before it wrote ${s.value(second)} itself.`);
    case 'aborted-read':
      return abortedRead(s, read, second);
    case 'dirty-update':
      return dirtyUpdate(s, read, second, third);
    case 'incompatible-order':
      return incompatibleOrder(s, read, second);
    case 'torn-transaction':
      return tornTransaction(s, read, second, third);
    case 'internal':
      if (s.transactions.isWrite[second] === 1) return missedOwnWrite(s, read, second);
      return nonRepeatableRead(s, read, second);
    default:
      return undefined;
  }
}

/** A story that begins with what a read returned. The brief and the message each go on with their own words. */
function aboutRead(s: Scene, read: number, briefEnd: string, messageEnd = briefEnd): Story {
  return { brief: `a transaction ${s.did(read)}${briefEnd}`, message: `${s.who(read)} ${s.did(read)}${messageEnd}` };
}

function abortedRead(s: Scene, read: number, failedWrite: number): Story {
  const written = s.value(failedWrite);
  return aboutRead(
    s,
    read,
    `, but the transaction that wrote ${written} failed.`,
    `, but ${written} was written by ${s.who(failedWrite)}, which failed and so should have had no effect.`,
  );
}

function dirtyUpdate(s: Scene, read: number, failedAppend: number, committedAppend: number): Story {
  const failed = s.value(failedAppend);
  const committed = s.value(committedAppend);
  return aboutRead(
    s,
    read,
    `: the committed ${committed} follows ${failed}, whose transaction failed.`,
    `. ${s.who(failedAppend)} appended ${failed} but failed, ` +
      `and ${s.who(committedAppend)} committed ${committed} on top of it.`,
  );
}

function incompatibleOrder(s: Scene, read: number, otherRead: number): Story {
  const [one, other] = (s.fork() ?? []).map((version) => s.version(version));
  const otherVersions = s.versions(otherRead);
  const place = s.versions(read).findIndex((version, i) => version !== otherVersions[i]) + 1;
  const otherList = s.value(otherRead);
  return {
    brief: `${s.key(read)} was read as ${s.value(read)} and as ${otherList}; neither can grow into the other.`,
    message:
      `${s.who(read)} ${s.did(read)}, and ${s.who(otherRead)} read ${otherList}. Element ${place} is ${one} in one ` +
      `list and ${other} in the other, so an append was lost or moved, or was read without being committed.`,
  };
}

/** The read shows `seenWrite`. It lacks the same transaction's `otherWrite`, or has the two in the wrong order. */
function tornTransaction(s: Scene, read: number, seenWrite: number, otherWrite: number): Story {
  const seen = s.value(seenWrite);
  const first = s.value(Math.min(seenWrite, otherWrite));
  const second = s.value(Math.max(seenWrite, otherWrite));
  const lead = `. ${s.who(seenWrite)} wrote ${first} and then ${second} to it in one transaction, but the read shows`;
  if (shows(s, read, otherWrite)) {
    const swapped = `, though one writer appended ${first} before ${second}.`;
    return aboutRead(s, read, swapped, `${lead} them in the wrong order.`);
  }
  const partly = s.transactions.hasLists
    ? `, with ${seen} but not the same writer's ${s.value(otherWrite)}.`
    : `, which its writer replaced by ${second} before committing.`;
  return aboutRead(s, read, partly, `${lead} only ${seen}.`);
}

function missedOwnWrite(s: Scene, read: number, write: number): Story {
  if (!shows(s, read, write)) return aboutRead(s, read, ` and missed its own earlier ${s.write(write)}.`);
  return aboutRead(s, read, `, which should end with its own appends, in order, such as ${s.value(write)}.`);
}

function nonRepeatableRead(s: Scene, read: number, otherRead: number): Story {
  const twice = `${s.did(Math.min(read, otherRead))} and then ${s.value(Math.max(read, otherRead))}`;
  return {
    brief: `a transaction ${twice}, a non-repeatable read.`,
    message: `${s.who(read)} ${twice}. Its own writes do not explain the change: this is a non-repeatable read.`,
  };
}

function shows(s: Scene, read: number, write: number): boolean {
  return s.versions(write).some((version) => s.versions(read).includes(version));
}

function lostUpdate(s: Scene): Story | undefined {
  const [read = 0, write = 0, other] = s.violation.steps;
  if (s.violation.kind !== 'lost-update' || other === undefined) return undefined;
  const harm = 'A balance computed this way would lose an update.';
  if (s.rivalRead() === undefined) {
    return {
      brief: `a transaction ${s.did(read)} and then wrote it, but another's ${s.value(other)} came in between.`,
      message:
        `${s.who(read)} ${s.did(read)} and then ${s.did(write)}, but ${s.who(other)}'s ${s.value(other)} came in ` +
        `between, and both committed. ${harm}`,
    };
  }
  const names = andList([write, other].map((step) => s.who(step)).sort());
  const wrote = s.transactions.hasLists ? 'appended to it' : 'overwrote it';
  return {
    brief: `two transactions both ${s.did(read)}, both ${wrote}, and both committed.`,
    message:
      `${names} both ${s.did(read)}, ${wrote} and committed, so the second write rests on an outdated read. ` + harm,
  };
}

function writeSkew(s: Scene): Story | undefined {
  if (s.cycle.length !== 2 || s.cycle.some(({ why }) => why !== 'rw')) return undefined;
  const [x, y] = s.cycle.map(({ fromStep = 0 }) => s.key(fromStep));
  const [one, other] = s.cycle.map(({ from }) => s.name(from));
  return {
    brief: `one transaction read ${x} and wrote ${y}, another did the reverse; neither saw the other's write.`,
    terse: `two transactions wrote ${x} and ${y}, and each missed the other's write.`,
    message:
      `${one} read ${x} and wrote ${y}, while ${other} read ${y} and wrote ${x}, and both committed. Whichever ran ` +
      'second should have seen the write of the first. This can break a rule that spans both keys.',
  };
}

function cycleStory(s: Scene): Story {
  const { cycle } = s;
  const misses = cycle.filter(({ why }) => why === 'rw');
  const [miss] = misses;
  const keys = andList([...new Set(cycle.flatMap(({ toStep }) => (toStep === undefined ? [] : s.key(toStep))))], 3);
  const actors = [...new Set(cycle.map(({ from }) => s.name(from)))];
  const names = andList(actors, 6);
  const count = actors.length;
  const circle = {
    brief: `no order of ${showCount(count)} transactions explains what they read and wrote in ${keys}.`,
    terse: `no order of ${showCount(count)} transactions explains what they read and wrote.`,
    message: circleOf(actors),
  };
  // A brief has no room to say that an order is only supposed.
  const isSupposed = s.supposed().length > 0;
  const story = miss !== undefined && misses.length === 1 ? missedWrite(s, miss) : shapeStory(s, keys, names);
  return { ...circle, ...story, ...(isSupposed && { brief: circle.brief, terse: circle.terse }) };
}

/** Says that the transactions of these names form a cycle. */
export function circleOf(actors: readonly string[]): string {
  const names = andList(actors, 6);
  return actors.length === 2
    ? `${names} must each come before the other, so no order fits.`
    : `Each of ${names} must come before the next, and the last before the first, so no order fits.`;
}

/** The short cycles that have a simpler description than "each before the next". */
function shapeStory(s: Scene, keys: string, names: string): Story | undefined {
  const { cycle, violation } = s;
  const misses = cycle.filter(({ why }) => why === 'rw');
  if (violation.kind === 'long-fork') {
    const seen = (edge: Dependency): string => s.write(before(s, edge).fromStep ?? 0);
    const [a, b] = misses.map(seen);
    const views = misses.map((edge) => {
      const [writer, reader, other] = [before(s, edge).from, edge.from, edge.to].map((row) => s.name(row));
      return `${reader} saw ${writer}'s ${seen(edge)}, but not ${other}'s ${s.write(edge.toStep ?? 0)}.`;
    });
    return {
      brief: `two readers disagree on which came first, the ${a} or the ${b}.`,
      terse: `two readers disagree on the order of the writes to ${keys}.`,
      message: `${views.join(' ')} So the readers disagree on which of the writers committed first.`,
    };
  }
  if (cycle.length > 2) return undefined;
  if (cycle.every(({ why }) => why === 'ww')) {
    return {
      brief: `the writes of two transactions to ${keys} are interleaved.`,
      message: `The writes of ${names} to ${keys} are interleaved: neither transaction came wholly before the other.`,
    };
  }
  if (cycle.every(({ why }) => why === 'wr')) {
    return {
      brief: `two transactions each saw what the other wrote, in ${keys}.`,
      message: `${names} each saw a write of the other, so one of them read what was not yet committed.`,
    };
  }
  const order = cycle.find(({ why }) => why === 'so' || why === 'rt');
  if (order === undefined) return undefined;
  const { why, from, to, fromStep = 0, toStep = 0 } = before(s, order);
  const later = order.why === 'so' ? 'that its session ran later' : 'that began after it had finished';
  const did = s.did(toStep);
  const value = s.value(fromStep);
  const deed = why === 'ww' ? `${did} after ${value}, which was` : `${did}, but ${value} was`;
  return {
    brief: `a transaction ${deed} written by one ${later}.`,
    terse: `in ${keys}, a transaction came after one ${later}.`,
    message: `${s.name(to)} ${deed} written by ${s.name(from)}, a transaction ${later}.`,
  };
}

/** A cycle in which one read missed the write of a transaction that must come before its own. */
function missedWrite(s: Scene, miss: Dependency): Story {
  const { fromStep: read = 0, toStep: write = 0 } = miss;
  const last = before(s, miss);
  const first = before(s, last);
  const writer = s.name(miss.to);
  const isDirect = last.from === miss.to;
  const link = first.from === miss.to ? follows(s, first) : `must come after ${writer}`;
  const tail = whyItMustSee(s, miss);
  return {
    brief: `a transaction ${s.did(read)} and missed ${s.value(write)}, ${tail}.`,
    terse: `a reader of ${s.key(read)} missed ${s.value(write)}, ${tail}.`,
    message:
      `${s.name(miss.from)} ${s.did(read)} and so missed ${writer}'s ${s.value(write)}, although it ` +
      `${follows(s, last)}${isDirect ? '' : `, and ${s.name(last.from)} ${link}`}.`,
  };
}

/** The end of a brief: why a reader should have seen the write that it missed. */
function whyItMustSee(s: Scene, miss: Dependency): string {
  const last = before(s, miss);
  const { why, fromStep = 0, toStep = 0 } = last;
  const followsWriterDirectly = last.from === miss.to;
  if (followsWriterDirectly) {
    if (why === 'wr') return `but saw the same writer's ${s.write(fromStep)}`;
    if (why === 'ww') return `but wrote ${s.key(toStep)} after the same writer`;
    if (why === 'so') return 'which its own session had written';
    if (why === 'rt') return 'which was acknowledged before it began';
  }
  if (why === 'wr') return `but saw the later ${s.write(fromStep)}`;
  const secondLast = before(s, last);
  const predecessorSawWriter = secondLast.why === 'wr' && secondLast.from === miss.to;
  if (why === 'ww' || !predecessorSawWriter) return 'though it must come after its writer';
  return `though ${why === 'so' ? 'its session' : 'an earlier transaction'} had seen its writer's work`;
}

/** What puts the later transaction of a dependency after the earlier one, as the rest of a sentence about it. */
function follows(s: Scene, { why, from, fromStep = 0, toStep = 0 }: Dependency): string {
  const earlier = s.name(from);
  if (why === 'wr') return `saw ${earlier}'s ${s.write(fromStep)}`;
  if (why === 'ww') return `${s.did(toStep)} after ${earlier}'s ${s.value(fromStep)}`;
  return why === 'so' ? `ran after ${earlier} in the same session` : `began after ${earlier} had finished`;
}

/** The dependency that ends where this one begins. */
function before({ cycle }: Scene, edge: Dependency): Dependency {
  return cycle.at(cycle.indexOf(edge) - 1) as Dependency;
}
