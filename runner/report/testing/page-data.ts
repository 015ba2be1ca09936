import { inflateSync } from 'node:zlib';
import type { RunData } from '../browser/viewer/format.js';

/** The data that a page embeds for its timeline. */
export function dataOf(page: string): RunData {
  const packed = /<script type="text\/plain" id="data">([A-Za-z0-9+/=]+)<\/script>/.exec(page)?.[1];
  if (packed === undefined) throw new Error('the page has no data');
  return JSON.parse(inflateSync(Buffer.from(packed, 'base64')).toString()) as RunData;
}
