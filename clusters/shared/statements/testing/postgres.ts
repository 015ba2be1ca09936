/** Builds messages of PostgreSQL's protocol. */

const string = (text: string): Buffer => Buffer.from(`${text}\0`);
const int16 = (n: number): Buffer => Buffer.of(n >> 8, n);
export const int32 = (n: number): Buffer => Buffer.of(n >> 24, n >> 16, n >> 8, n);
const list = (items: readonly Buffer[]): Buffer => Buffer.concat([int16(items.length), ...items]);

type Value = string | Buffer | null;
const value = (v: Value): Buffer =>
  v === null ? int32(-1) : Buffer.concat([int32(Buffer.byteLength(v)), Buffer.from(v)]);

export function message(type: string, ...fields: readonly Buffer[]): Buffer {
  const body = Buffer.concat(fields);
  return Buffer.concat([Buffer.from(type), int32(body.length + 4), body]);
}

export const STARTUP = message('', int32(0x3_0000), string('user'), string('shop'), string(''));
export const TLS_REQUEST = message('', int32(80877103));
export const GSS_REQUEST = message('', int32(80877104));
export const SYNC = message('S');
export const FLUSH = message('H');
export const query = (sql: string): Buffer => message('Q', string(sql));
export const parse = (name: string, sql: string): Buffer => message('P', string(name), string(sql), list([]));
export const describeStatement = (name: string): Buffer => message('D', string(`S${name}`));
export const DESCRIBE_PORTAL = message('D', string('P'));
export const EXECUTE = message('E', string(''), int32(0));

/** Binds the unnamed portal. The format holds for all parameters and columns. */
export function bind(name: string, values: readonly Value[] = [], format = 0): Buffer {
  const formats = list([int16(format)]);
  return message('B', string(''), string(name), formats, list(values.map(value)), formats);
}

export const LOGGED_IN = message('R', int32(0));
export const PARSED = message('1');
export const BOUND = message('2');
export const ready = (status = 'I'): Buffer => message('Z', Buffer.from(status));
export const parameters = (...types: readonly number[]): Buffer => message('t', list(types.map(int32)));
export const row = (...values: readonly Value[]): Buffer => message('D', list(values.map(value)));
export const complete = (tag: string): Buffer => message('C', string(tag));
export const error = (code: string, text: string): Buffer =>
  message('E', string('SERROR'), string(`C${code}`), string(`M${text}`), string(''));

export function columns(...types: readonly number[]): Buffer {
  const column = (type: number): Buffer =>
    Buffer.concat([string('column'), Buffer.alloc(6), int32(type), Buffer.alloc(8)]);
  return message('T', list(types.map(column)));
}
