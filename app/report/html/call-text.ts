import { jsonOf } from '../../../src/history/json.js';
import type { Operation } from '../../../src/history/op.js';
import { clip, showValue } from '../../shared/text.js';

/** For these calls, unlike for a read, a null result carries no information. */
const LOCK_CALLS = ['acquire', 'release'];

/**
 * An operation in about `room` characters: `write 3`, `read → [1,…,34,…,90]`. A long list keeps the elements that
 * `sentence` mentions.
 */
export function callText({ invoke, completion }: Operation, room: number, sentence: string): string {
  const hasArgument = invoke.value !== null && invoke.value !== undefined;
  const result = completion?.type === 'ok' ? completion.value : undefined;
  const mayEcho = hasArgument || LOCK_CALLS.includes(invoke.f);
  const hasResult = result !== undefined && !(mayEcho && jsonOf(result) === jsonOf(invoke.value ?? null));
  const name = clip(invoke.f, Math.ceil(room / 2));
  const argumentRoom = Math.floor((room - name.length - 1) / (hasResult ? 2 : 1));
  if (name === 'cas' && !hasResult && Array.isArray(invoke.value) && invoke.value.length === 2) {
    const each = Math.max(3, Math.floor((argumentRoom - 3) / 2));
    return `cas ${invoke.value.map((value) => shorten(value, each, sentence)).join(' → ')}`;
  }
  const call = hasArgument ? `${name} ${shorten(invoke.value, argumentRoom, sentence)}` : name;
  return hasResult ? `${call} → ${shorten(result, Math.max(4, room - call.length - 3), sentence)}` : call;
}

function shorten(value: unknown, room: number, sentence: string): string {
  const text = jsonOf(value);
  if (text.length <= room) return text;
  if (Array.isArray(value) && room >= 10) return shortenList(value, room, sentence);
  // Long values often differ only at the end.
  const tail = Math.floor(room / 2);
  return clip(text, room - tail) + text.slice(text.length - tail);
}

function shortenList(list: readonly unknown[], room: number, sentence: string): string {
  const words = new Set(sentence.match(/[\w-]+/g));
  const items = list.map((item) => showValue(item, room - 6));
  const positions = [...items.keys()].reverse();
  const mentioned = positions.filter((i) => words.has(items[i]?.replaceAll('"', '') ?? ''));
  const show = (kept: readonly number[]): string => {
    const parts = kept.flatMap((i, n) => (i === (kept[n - 1] ?? -1) + 1 ? [items[i]] : ['…', items[i]]));
    return `[${parts.join(',')}${kept.at(-1) === items.length - 1 ? '' : ',…'}]`;
  };
  let kept: readonly number[] = [];
  for (const position of new Set([...mentioned, items.length - 1, 0, ...positions])) {
    const more = [...kept, position].sort((a, b) => a - b);
    if (show(more).length > room) break;
    kept = more;
  }
  return show(kept);
}
