/** Keeps secrets out of standard output and standard error. */
import { isUtf8 } from 'node:buffer';
import { jsonOf, parseJson } from '../../src/history/json.js';
import { hide, hideInRecord, maskedBytes } from '../../src/secrets/hide.js';
import { knownSecrets } from '../../src/secrets/known.js';

/** Hides the secrets in what a command prints. A JSON document remains one. */
export function hideInOutput(text: string): string {
  const document = documentIn(text);
  if (document === undefined) return hide(text);
  const hidden = hideInRecord(document);
  return hidden === document ? text : `${jsonOf(hidden)}\n`;
}

function documentIn(text: string): unknown {
  if (!/^[[{]/.test(text)) return undefined;
  try {
    return parseJson(text);
  } catch {
    return undefined;
  }
}

/** Hides the secrets in what users' modules and their drivers write to a stream. Returns its unfiltered `write`. */
export function filterWrites(stream: NodeJS.WriteStream): (chunk: string | Uint8Array) => void {
  const write = stream.write.bind(stream) as (chunk: unknown, ...rest: unknown[]) => boolean;
  stream.write = (chunk: unknown, ...rest: unknown[]): boolean => {
    knownSecrets().addEnvironment();
    if (typeof chunk === 'string') return write(hide(chunk), ...rest);
    if (!(chunk instanceof Uint8Array)) return write(chunk, ...rest);
    const bytes = Buffer.from(chunk);
    return write(isUtf8(bytes) ? Buffer.from(hide(bytes.toString())) : (maskedBytes(bytes) ?? bytes), ...rest);
  };
  return write;
}
