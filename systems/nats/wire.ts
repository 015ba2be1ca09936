import { isRecord } from '../../src/internal.js';
import { StreamParser, type Read } from '../shared/stream-parser.js';

/** A protocol line from the server. */
export type ServerLine =
  | { readonly kind: 'message'; readonly message: Message }
  | { readonly kind: 'info'; readonly serverName: string | undefined }
  | { readonly kind: 'ping' }
  | { readonly kind: 'pong' }
  | { readonly kind: 'error'; readonly text: string }
  | { readonly kind: 'other' };

/** A message that was published. */
export interface Message {
  /** The subject it was published to. A consumer delivers stream messages under their original subject. */
  readonly subject: string;
  /** The name of the subscription that received it. */
  readonly subscription: string;
  /** The reply subject. For stream messages, the server encodes metadata in it. */
  readonly reply: string | undefined;
  /** The status code in the headers, if any. 503 means that the subject has no responders. */
  readonly status: number | undefined;
  /** The lines of its headers. */
  readonly head: string;
  readonly body: string;
}

export function headerOf({ head }: Message, name: string): string | undefined {
  const line = head.split('\r\n').find((each) => each.startsWith(`${name}:`));
  return line?.slice(name.length + 1).trim();
}

/** Encodes a publish command with headers. */
export function encodeMessage(
  subject: string,
  reply: string,
  body: string,
  headers: Readonly<Record<string, string>> = {},
): string {
  const head = `NATS/1.0\r\n${Object.entries(headers)
    .map(([name, value]) => `${name}: ${value}\r\n`)
    .join('')}\r\n`;
  const length = Buffer.byteLength(head);
  return `HPUB ${subject} ${reply} ${length} ${length + Buffer.byteLength(body)}\r\n${head}${body}\r\n`;
}

/** Parses a byte stream into lines and messages, however it is split. Throws a TypeError on a protocol violation. */
export const lineParser = (): StreamParser<ServerLine> => new StreamParser(lineAt);

function lineAt(bytes: Buffer, start: number): Read<ServerLine> {
  const lineEnd = bytes.indexOf('\r\n', start);
  if (lineEnd < 0) return undefined;
  const text = bytes.toString('utf8', start, lineEnd);
  const [word = '', ...rest] = text.split(/[ \t]+/);
  const end = lineEnd + 2;
  switch (word.toUpperCase()) {
    case 'MSG':
      return messageAt(bytes, end, rest, 0, rest.at(-1));
    case 'HMSG':
      return messageAt(bytes, end, rest.slice(0, -1), lengthIn(rest.at(-2)), rest.at(-1));
    case 'PING':
      return { item: { kind: 'ping' }, end };
    case 'PONG':
      return { item: { kind: 'pong' }, end };
    case '-ERR':
      return { item: { kind: 'error', text: text.slice(5) }, end };
    case 'INFO':
      return { item: { kind: 'info', serverName: serverNameIn(text.slice(word.length)) }, end };
    case '+OK':
      return { item: { kind: 'other' }, end };
    default:
      throw new TypeError(`unknown NATS protocol operation ${JSON.stringify(word.slice(0, 20))}`);
  }
}

/** `words` holds the subject, the subscription name, an optional reply subject, and a length. */
function messageAt(
  bytes: Buffer,
  start: number,
  words: readonly string[],
  headLength: number,
  total: string | undefined,
): Read<ServerLine> {
  const end = start + lengthIn(total);
  if (bytes.length < end + 2) return undefined;
  const head = bytes.toString('latin1', start, start + headLength);
  const status = /^NATS\/1\.0 +(\d+)/.exec(head)?.[1];
  const [subject = '', subscription = ''] = words;
  const message = {
    subject,
    subscription,
    reply: words.length > 3 ? words[2] : undefined,
    status: status === undefined ? undefined : Number(status),
    head,
    body: bytes.toString('utf8', start + headLength, end),
  };
  return { item: { kind: 'message', message }, end: end + 2 };
}

function serverNameIn(json: string): string | undefined {
  const info = JSON.parse(json) as unknown;
  return isRecord(info) && typeof info['server_name'] === 'string' ? info['server_name'] : undefined;
}

function lengthIn(word: string | undefined): number {
  if (word === undefined || !/^\d+$/.test(word)) throw new TypeError(`${JSON.stringify(word)} is not a valid length`);
  return Number(word);
}
