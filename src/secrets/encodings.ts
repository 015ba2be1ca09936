/** The forms in which a program may print a secret. */
import { escape } from 'node:querystring';

/** The secret itself, and as it stands in JSON, in a form, in a URL, in a URL within another, and in a binary log. */
export function escapedForms(secret: string): string[] {
  const inUrl = escape(Buffer.from(secret).toString());
  const inForm = String(new URLSearchParams({ '': secret })).slice('='.length);
  return [
    secret,
    JSON.stringify(secret).slice(1, -1),
    inForm,
    inUrl,
    escape(inUrl),
    Buffer.from(secret).toString('latin1'),
  ];
}

/** The secret in hexadecimal digits of either case. */
export function hexForms(secret: string): string[] {
  const hex = Buffer.from(secret).toString('hex');
  return [hex, hex.toUpperCase()];
}

/** The secret as a list of bytes, as programs print a buffer, and with every character escaped. */
export function byteForms(secret: string): string[] {
  const pairs = hexForms(secret).map((hex) => hex.match(/../g) ?? []);
  return [
    ...pairs.flatMap((bytes) => ['', ' ', ':', ', 0x', '%', '\\x', '\\u00'].map((between) => bytes.join(between))),
    ...[',', ', ', ' '].map((between) => Buffer.from(secret).join(between)),
  ];
}

/** The secret in both alphabets of Base64, alone and as part of a longer text such as `user:password`. */
export function base64Forms(secret: string): string[] {
  const bytes = Buffer.from(secret);
  const padded = bytes.toString('base64');
  const forms = [padded, padded.replace(/=+$/, ''), ...[0, 1, 2].map((offset) => embedded(bytes, offset))];
  return forms.flatMap((form) => [form, escape(form), form.replaceAll('+', '-').replaceAll('/', '_')]);
}

/** The characters of Base64 that depend only on these bytes, if they begin at this offset in a group of three. */
function embedded(bytes: Buffer, offset: number): string {
  const text = Buffer.concat([Buffer.alloc(offset), bytes]).toString('base64');
  const positionOf = (byte: number): number => (8 * byte) / 6;
  return text.slice(Math.ceil(positionOf(offset)), Math.floor(positionOf(offset + bytes.length)));
}
