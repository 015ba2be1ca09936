/** Tells what happened to a message or a record, moment by moment. */
import {
  answeredBy,
  canonical,
  capitalized,
  plural,
  shorten,
  showCount,
  showTime,
  type AnomalyMoment,
  type CheckContext,
  type FaultScene,
  type Operation,
  type OpTable,
} from '../../src/internal.js';
import { cutOff } from '../lost/blame.js';
import { lossesOf, type Loss } from '../lost/losses.js';
import type { LostElement } from '../lost/lost-element.js';
import { successorWords } from '../lost/successor.js';
import { brief } from '../shared/brief.js';
import { listOf } from '../shared/words.js';
import { clockOf, sceneOf } from './scene.js';

/** More faults would push the end of a story off the screen. */
const MAX_FAULTS = 2;

/** A moment that has a time, even if no clock gave it. */
export type Beat = AnomalyMoment & { readonly time: number };
type Sentence = (client: string, node: string) => string;

/** A client hands `what` to the broker. */
export function sent(operation: Operation, what: string, sentence: Sentence): Beat {
  return { ...beat(operation, sentence), time: operation.invoke.time, sent: what };
}

/** A client gets `what` from the broker. */
export function received(operation: Operation, what: string, sentence: Sentence): Beat {
  return { ...beat(operation, sentence), time: (operation.completion ?? operation.invoke).time, received: what };
}

/** A value that fits on an arrow. */
export function short(value: unknown): string {
  return shorten(canonical(value), 24);
}

/** The headline of a loss. `where` is a template of `brief` for the queue or the partition. */
export function lossSentence({ elements, example, node }: Loss, noun: string, where: string, fate: string): string {
  const which = example === elements[0] ? 'starting with' : 'including';
  const object =
    elements.length === 1
      ? `${noun} {argument} ${where}, but it was ${fate}`
      : `${plural(elements.length, noun)} that were ${fate}, ${which} {argument} ${where}`;
  return brief(example.add, `${node === undefined ? 'The broker' : '{node}'} confirmed ${object}.`).brief;
}

export function wrong(moment: Beat): Beat {
  return { ...moment, wrong: true };
}

/** Ends the sentence about a request with its outcome. */
export function answerTo({ completion }: Operation, node: string): string {
  if (completion?.type === 'ok') return `and ${node} confirmed it`;
  return completion?.type === 'fail' ? 'but that failed' : 'but got no answer';
}

function beat(operation: Operation, sentence: Sentence): AnomalyMoment {
  const node = answeredBy(operation);
  const client = `process ${operation.invoke.process}`;
  const text = sentence(client, node ?? 'the broker').replace(/^(at|the|process) /, capitalized);
  return { text, event: operation.invoke.index, client, ...(node !== undefined && { node }) };
}

export type StoryContext = Pick<CheckContext, 'nemesisTraits' | 'tiers'>;

/** Puts the moments of a finding in order, with the faults between them. */
export class Narrator {
  readonly #table: OpTable;
  readonly #context: StoryContext;
  #scene: ReturnType<typeof sceneOf> | undefined;

  constructor(table: OpTable, context: StoryContext) {
    this.#table = table;
    this.#context = context;
  }

  get scene(): ReturnType<typeof sceneOf> {
    return (this.#scene ??= sceneOf(this.#table, this.#context.nemesisTraits));
  }

  get isTimed(): boolean {
    return clockOf(this.#table) !== undefined || this.scene.faults.length > 0;
  }

  /** Groups lost elements by the fault that is to blame. */
  lossesOf(elements: readonly LostElement[]): readonly Loss[] {
    const { faults, history } = this.scene;
    return lossesOf(elements, faults, history, this.#context.tiers);
  }

  /** Adds the faults from `since`, when all looked well, to the last moment. If there are none, the earlier ones. */
  tell(beats: readonly Beat[], since = -Infinity): readonly AnomalyMoment[] {
    const times = beats.map(({ time }) => time);
    const all = this.scene.faults.filter(({ from, to }) => from <= Math.max(...times) && to >= Math.min(...times));
    const faults = all.some(({ to }) => to >= since) ? all.filter(({ to }) => to >= since) : all;
    const shown = faults.slice(0, MAX_FAULTS).map((fault) => faultBeat(fault, beats));
    const next = faults[MAX_FAULTS];
    const more = next && { time: next.from, text: `${plural(faults.length - MAX_FAULTS, 'more fault')} followed.` };
    return this.#inOrder([...beats, ...shown, ...(more ? [more] : [])]);
  }

  /**
   * Adds the fault that is blamed for a loss, or else the next one, and the change of leader that came with it. `total`
   * also counts what was lost to other faults.
   */
  tellLoss(send: Beat, proof: Beat, loss: Loss, total: number): readonly AnomalyMoment[] {
    const { fault, successor, elements } = loss;
    const beats = [send, proof];
    const cause = fault ?? this.scene.faults.find(({ from }) => from > send.time);
    // A new leader of the record's own group belongs in the story, even if it came after the fault had ended.
    const isOwn = successor?.group !== undefined && successor.group === loss.example.key;
    const latest = isOwn ? Infinity : (cause?.to ?? Infinity);
    const isNear = successor !== undefined && successor.time > send.time && successor.time < latest;
    const around = [
      ...(cause ? [faultBeat(cause, beats)] : []),
      ...(isNear && cause ? [{ time: successor.time, text: `${successorWords(successor)}.` }] : []),
    ];
    const others = [
      ...(elements.length > 1 ? [`${showCount(elements.length - 1)} more${this.#span(loss)}`] : []),
      ...(total > elements.length ? [`${showCount(total - elements.length)} from other times`] : []),
    ];
    return [
      ...this.#inOrder([...beats, ...around.filter(({ time }) => time <= proof.time)]),
      ...(others.length === 0 ? [] : [{ text: `Also lost: ${others.join(', and ')}.` }]),
    ];
  }

  #span({ elements, example }: Loss): string {
    if (!this.isTimed) return '';
    const others = elements.filter((one) => one !== example);
    const [from, to] = [others[0], others.at(-1)].map((one) => showTime(one?.add.completion?.time ?? 0, 1));
    return `, confirmed ${from === to ? `at ${from}` : `between ${from} and ${to}`}`;
  }

  #inOrder(beats: readonly Beat[]): readonly AnomalyMoment[] {
    const sorted = beats.toSorted((a, b) => a.time - b.time);
    return clockOf(this.#table) === undefined ? sorted.map(({ time: _, ...moment }) => moment) : sorted;
  }
}

function faultBeat(fault: FaultScene, beats: readonly Beat[]): Beat {
  const { nemesis, kind, targets, down = targets, harm, from, ending, effect, grudge = {} } = fault;
  const nodes = [...targets, ...beats.flatMap(({ node }) => node ?? []), ...Object.keys(grudge)];
  const cut = nodes.map((node) => cutOff(node, fault, node)).find((words) => words !== undefined);
  const state = harm.stateLabel ?? harm.state;
  // Of a nemesis that a file does not describe, only its own evidence says what it did.
  const seen = state === 'disturbed' && effect?.observed === true ? shorten(effect.evidence, 80) : undefined;
  const stateOfTargets = down.length === 0 ? undefined : `${listOf(down)} ${state}`;
  const detail = fault.scene?.text ?? cut ?? seen ?? stateOfTargets;
  const until = ending === Infinity ? '' : `, until ${showTime(ending, 1)}`;
  return { time: from, text: `Fault (${nemesis} ${kind})${detail === undefined ? '' : `: ${detail}`}${until}.` };
}
