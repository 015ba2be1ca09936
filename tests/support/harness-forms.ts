/** One history of a key-value store, as various test harnesses would write it, each with the map that reads it. */
import { lines } from './command.js';

interface Call {
  readonly client: number;
  readonly f: 'put' | 'get';
  /** What was written, or read. */
  readonly value: string;
  readonly start: number;
  readonly end: number;
}

/** Two puts, each followed by a get. If `isStale`, the last get misses the second put. */
export function callsOf(isStale: boolean): readonly Call[] {
  return [
    { client: 0, f: 'put', value: 'a', start: 10, end: 15 },
    { client: 1, f: 'get', value: 'a', start: 20, end: 25 },
    { client: 0, f: 'put', value: 'b', start: 30, end: 35 },
    { client: 1, f: 'get', value: isStale ? 'a' : 'b', start: 40, end: 45 },
  ];
}

interface HarnessForm {
  readonly text: (calls: readonly Call[]) => string;
  readonly map: string;
  /** Where the answer of the last get is. */
  readonly lastPlace: string;
  /** Whether the draft guesses every field. */
  readonly isGuessed: boolean;
}

export const ndjson = (records: readonly unknown[]): string => lines(...records.map((one) => JSON.stringify(one)));
const sent = ({ f, value }: Call) => (f === 'put' ? value : undefined);
const got = ({ f, value }: Call) => (f === 'get' ? value : undefined);
/** All these times are the same as doubles. */
const epoch = (time: number): bigint => 1_766_900_000_000_000_000n + BigInt(time);
const date = (time: number): string => new Date(1_766_900_000_000 + time).toISOString();
const flat = (c: Call) => ({ who: c.client, verb: c.f, key: 'x', arg: sent(c), got: got(c), t0: c.start, t1: c.end });
export const FLAT_MAP =
  '(r) => ({ process: r.who, f: r.verb, key: r.key, value: r.arg, result: r.got, start: r.t0, end: r.t1 })';
export const flatText = (isStale: boolean): string => ndjson(callsOf(isStale).map(flat));

export const HARNESS_FORMS: Readonly<Record<string, HarnessForm>> = {
  'names of its own': { text: (calls) => ndjson(calls.map(flat)), map: FLAT_MAP, lastPlace: 'line 4', isGuessed: true },
  'an array on one line': {
    text: (calls) => JSON.stringify(calls.map(flat)),
    map: FLAT_MAP,
    lastPlace: 'line 1 column 179',
    isGuessed: true,
  },
  'an object around the records': {
    text: (calls) => JSON.stringify({ meta: { note: '[{', nodes: ['a'] }, ops: calls.map(flat) }, null, 1),
    map: FLAT_MAP,
    lastPlace: 'line 33',
    isGuessed: true,
  },
  'a list for each client': {
    text: (calls) => {
      const of = (client: number) => JSON.stringify(calls.filter((c) => c.client === client).map(flat));
      return lines(`{"writer": ${of(0)},`, `"reader": ${of(1)}}`);
    },
    map: `(r, { list }) => ({ ...(${FLAT_MAP})(r), process: list })`,
    lastPlace: 'line 2 column 71',
    isGuessed: true,
  },
  'nanoseconds since 1970 and a duration': {
    text: (calls) =>
      lines(
        ...calls.map((c) => `{"tid":${c.client},"cmd":"${c.f}","data":"${c.value}","ts":${epoch(c.start)},"took":5}`),
      ),
    map: '(r) => ({ process: r.tid, f: r.cmd, value: r.data, start: r.ts, end: r.ts + BigInt(r.took) })',
    lastPlace: 'line 4',
    isGuessed: true,
  },
  'requests and responses with IDs': {
    text: (calls) =>
      ndjson(
        calls.flatMap((c) => [
          { event: 'request', id: c.start, method: c.f, key: 'x', payload: sent(c) },
          { event: 'response', id: c.start, reply: got(c) },
        ]),
      ),
    map: `(r) => r.event === 'request'
      ? { type: 'invoke', process: r.id, f: r.method, key: r.key, value: r.payload }
      : { type: 'ok', process: r.id, value: r.reply }`,
    lastPlace: 'line 8',
    isGuessed: true,
  },
  "Rust's enums": {
    text: (calls) =>
      ndjson(
        calls.flatMap((c) => [
          { event: { Start: c.f === 'put' ? { Put: c.value } : 'Get' }, client_id: c.client },
          { event: { Finish: c.f === 'put' ? 'Done' : { Found: c.value } }, client_id: c.client },
        ]),
      ),
    map: `({ event: { Start, Finish }, client_id: process }) => Start
      ? { type: 'invoke', process, f: Start.Put ? 'put' : 'get', value: Start.Put }
      : { type: 'ok', process, value: Finish.Found }`,
    lastPlace: 'line 8',
    isGuessed: false,
  },
  'HTTP calls with dates': {
    text: (calls) =>
      ndjson(
        calls.map((c) => ({
          request: { method: c.f.toUpperCase(), path: '/kv/x', body: sent(c) },
          response: { status: 200, body: JSON.stringify({ value: got(c) }) },
          sentAt: date(c.start),
          receivedAt: date(c.end),
        })),
      ),
    map: `({ request, response, sentAt, receivedAt }) => ({ f: request.method, key: request.path, value: request.body,
      result: JSON.parse(response.body).value, start: new Date(sentAt), end: new Date(receivedAt) })`,
    lastPlace: 'line 4',
    isGuessed: true,
  },
  'an array on each line': {
    text: (calls) => ndjson(calls.map((c) => [c.start, c.end, c.client, c.f, 'x', c.value])),
    map: '([call, ret, client, op, key, value]) => ({ client, op, key, value, call, return: ret })',
    lastPlace: 'line 4',
    isGuessed: true,
  },
  'a table': {
    text: (calls) =>
      lines(
        'Thread;Op;Key;Value;Start ns;End ns',
        ...calls.map((c) => `${c.client};${c.f};"x;""y""";${c.value};${epoch(c.start)};${epoch(c.end)}`),
      ),
    map: "(r) => ({ process: r.Thread, f: r.Op, key: r.Key, value: r.Value, start: r['Start ns'], end: r['End ns'] })",
    lastPlace: 'line 5',
    isGuessed: true,
  },
  'a log': {
    text: (calls) =>
      lines('[main] starting', ...calls.map((c) => `[c${c.client}] ${c.f} ${c.value} ${c.start}..${c.end}`)),
    map: String.raw`(line) =>
      /\[(?<process>\w+)] (?<f>\w+) (?<value>\w+) (?<start>\d+)..(?<end>\d+)/.exec(line)?.groups`,
    lastPlace: 'line 5',
    isGuessed: false,
  },
  'EDN, as two events for each record': {
    text: (calls) =>
      lines(...calls.map((c) => `{:actor ${c.client} :action :${c.f} :data "${c.value}" :span [${c.start} ${c.end}]}`)),
    map: `(r) => ['invoke', 'ok'].map((type, i) =>
      ({ type, process: r.actor, f: r.action, value: r.data, time: r.span[i] }))`,
    lastPlace: 'line 4',
    isGuessed: false,
  },
  "Jepsen's text with other names": {
    text: (calls) =>
      lines(...calls.flatMap((c) => ['invoke', 'ok'].map((type) => `${c.client}\t:${type}\t:kv-${c.f}\t"${c.value}"`))),
    map: '(event) => ({ ...event, f: event.f.slice(3) })',
    lastPlace: 'line 8',
    isGuessed: true,
  },
};
