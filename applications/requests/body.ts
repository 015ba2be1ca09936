/** Encodes the bodies of requests, and decodes those of responses. */
import type { IncomingHttpHeaders } from 'node:http';
import { MIMEType } from 'node:util';
import zlib from 'node:zlib';
import { ExactNumber } from '../../src/history/exact-number.js';
import { isRecord } from '../../src/history/is-record.js';
import { mistake } from '../../targets/client-file/mistake.js';
import { parseKeepingIntegers, stringifyKeepingIntegers } from './large-integers.js';

/** This also limits what a compressed response may grow to. */
export const MAX_RESPONSE_BYTES = 8 * 1024 ** 2;

const JSON_TYPE = 'application/json';
const BYTES_TYPE = 'application/octet-stream';
const FORM_TYPE = 'application/x-www-form-urlencoded';
const BODIES = 'Send plain data, a URLSearchParams, a FormData, a Blob, bytes, or a string with a content-type header.';

export interface Encoded {
  readonly content: Uint8Array;
  readonly type: string;
}

/** The content types that the test has named: for this request, and for all requests of its user. */
export interface NamedTypes {
  readonly own: string | undefined;
  readonly shared: string | undefined;
}

/** Throws a usage error for a body that would not arrive as it is meant. */
export async function encoded(body: unknown, { own, shared }: NamedTypes): Promise<Encoded> {
  if (body instanceof FormData) return await multipart(body);
  if (body instanceof URLSearchParams) return { content: Buffer.from(String(body)), type: own ?? FORM_TYPE };
  const named = own ?? shared;
  if (body instanceof Blob) {
    const usual = body.type === '' ? (shared ?? BYTES_TYPE) : body.type;
    return { content: Buffer.from(await body.arrayBuffer()), type: own ?? usual };
  }
  const bytes = bytesOf(body);
  if (bytes !== undefined) return { content: bytes, type: named ?? BYTES_TYPE };
  const type = named ?? JSON_TYPE;
  const isRaw = typeof body === 'string' && (own !== undefined || !/json/i.test(type) || isJsonFor(shared, body));
  if (isRaw) return { content: Buffer.from(body), type };
  if (/urlencoded|multipart/i.test(type) && Object.keys(body ?? {}).length > 0)
    throw mistake(`an object would be sent as JSON, although its content-type is ${type}`, BODIES);
  return { content: Buffer.from(stringifyKeepingIntegers(body, asJsonPart)), type };
}

/** With a JSON type for all requests, a test may send finished JSON as well as a string that has yet to be quoted. */
function isJsonFor(shared: string | undefined, text: string): boolean {
  return shared !== undefined && typeof parsed(text) === 'object' && text !== '';
}

/** The type contains the boundary, so it replaces any that the test has named. */
async function multipart(form: FormData): Promise<Encoded> {
  const message = new Response(form);
  return { content: Buffer.from(await message.arrayBuffer()), type: String(message.headers.get('content-type')) };
}

function bytesOf(body: unknown): Uint8Array | undefined {
  if (body instanceof ArrayBuffer) return new Uint8Array(body);
  return ArrayBuffer.isView(body) ? new Uint8Array(body.buffer, body.byteOffset, body.byteLength) : undefined;
}

function asJsonPart(part: unknown): unknown {
  if (typeof part === 'bigint') return new ExactNumber(String(part));
  if (part instanceof Promise) throw mistake('the body of a request has a promise in it', 'Add an await.');
  const kind = isRecord(part) ? kindThatJsonLoses(part) : undefined;
  if (kind !== undefined) throw mistake(`JSON cannot hold the content of a ${kind}`, BODIES);
  return part;
}

/** Built-in objects such as a Map or a File keep their content where JSON does not look. */
function kindThatJsonLoses(part: Readonly<Record<string, unknown>>): string | undefined {
  if (typeof part['pipe'] === 'function') return 'stream';
  const kind = Object.prototype.toString.call(part).slice('[object '.length, -1);
  return kind !== 'Object' && Object.keys(part).length === 0 ? kind : undefined;
}

/** The data in a response, or its text if that is not JSON. Throws if it cannot be decompressed. */
export function decoded(content: Buffer, headers: IncomingHttpHeaders): unknown {
  if (content.length === 0) return null;
  const codings = headers['content-encoding']?.toLowerCase().match(/[\w-]+/g) ?? [];
  return parsed(decoderFor(headers['content-type']).decode(codings.reduceRight(decompressed, content)));
}

function decompressed(content: Buffer, coding: string): Buffer {
  const limit = { maxOutputLength: MAX_RESPONSE_BYTES };
  if (coding === 'gzip' || coding === 'x-gzip') return zlib.gunzipSync(content, limit);
  if (coding === 'br') return zlib.brotliDecompressSync(content, limit);
  if (coding === 'deflate')
    return hasZlibHeader(content) ? zlib.inflateSync(content, limit) : zlib.inflateRawSync(content, limit);
  if (coding === 'zstd') throw mistake('a response is compressed with zstd', 'Remove zstd from accept-encoding.');
  // Browsers ignore other words, such as a misplaced utf-8.
  return content;
}

/** Some servers leave it out. Its first byte names the method 8 (RFC 1950, 2.2). */
function hasZlibHeader([first = 0]: Buffer): boolean {
  return first % 16 === 8;
}

function decoderFor(type = ''): InstanceType<typeof TextDecoder> {
  try {
    // JSON is UTF-8, whatever its header says.
    return new TextDecoder(/json/i.test(type) ? undefined : (new MIMEType(type).params.get('charset') ?? undefined));
  } catch {
    return new TextDecoder();
  }
}

/** The data in a body, or its text if that is not JSON. */
export function parsed(text: string): unknown {
  if (text === '') return null;
  try {
    return parseKeepingIntegers(text);
  } catch {
    return text;
  }
}
