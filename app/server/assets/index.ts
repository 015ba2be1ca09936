import { createHash } from 'node:crypto';
import { SCRIPT_LIST } from './script-list.js';
import { SCRIPT_RUN } from './script-run.js';
import { STYLE } from './style.js';

/** What the pages load from this server, by URL. A URL changes with its text, so that it may be kept for ever. */
export interface Asset {
  readonly type: string;
  readonly text: string;
}

/** Closures, so that they leave no global names. */
const SCRIPT = [SCRIPT_LIST, SCRIPT_RUN].map((text) => `(() => {\n'use strict';${text}})();\n`).join('');

export const STYLE_URL = urlOf('style.css', STYLE);
export const SCRIPT_URL = urlOf('script.js', SCRIPT);

export const ASSETS: ReadonlyMap<string, Asset> = new Map([
  [STYLE_URL, { type: 'text/css; charset=utf-8', text: STYLE }],
  [SCRIPT_URL, { type: 'text/javascript; charset=utf-8', text: SCRIPT }],
]);

function urlOf(name: string, text: string): string {
  return `/assets/${createHash('sha256').update(text).digest('hex').slice(0, 12)}/${name}`;
}
