import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { FaultlineError } from '../../../src/errors.js';
import { html, Markup } from './escape.js';

type Script = `${'report' | 'explain' | 'walk' | 'messages' | 'results'}.js`;
type StyleSheet = `${'base' | 'report' | 'explain' | 'messages' | 'message-diagram' | 'results' | 'navigation'}.css`;

/** A file that scripts/build-browser.js makes from runner/report/browser. */
export type Asset = Script | StyleSheet;

interface StandalonePage {
  readonly title: string;
  readonly body: Markup;
  readonly script?: Script;
  readonly styles: readonly StyleSheet[];
}

/** The folder of the assets, relative to this module when it is bundled, compiled or run from source. */
const ASSET_FOLDERS = ['./browser/', '../../../bundle/browser/', '../../../dist/bundle/browser/'];
/** Text that can end the `<script>` or `<style>` element around it. */
const ENDS_ELEMENT = /<\/(script|style)|<!--/i;
const assets = new Map<Asset, Markup>();

/** An HTML file that needs no network. Its content security policy allows only the named assets, by their hashes. */
export function standalonePage({ title, body, script, styles }: StandalonePage): string {
  const hash = (name: Asset): string => `'sha256-${createHash('sha256').update(asset(name).text).digest('base64')}'`;
  const policy =
    `default-src 'none'; style-src ${styles.map(hash).join(' ')}; script-src ${script ? hash(script) : "'none'"}; ` +
    `base-uri 'none'; form-action 'none'`;
  const head = html`<meta http-equiv="Content-Security-Policy" content="${new Markup(policy)}">
    <meta name="referrer" content="no-referrer">${styles.map((name) => html`<style>${asset(name)}</style>`)}`;
  return htmlDocument(title, head, html`${body}${script && html`<script>${asset(script)}</script>`}`);
}

/** The frame of every page, stored or served. */
export function htmlDocument(title: string, head: Markup, body: Markup): string {
  const root = html`<html lang="en">
    <head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
      <meta name="color-scheme" content="light dark"><title>${title}</title>${head}</head>
    <body>${body}</body></html>`;
  return `<!doctype html>\n${root.text}\n`;
}

/** A built script or style sheet, safe to inline. Throws FaultlineError `no-viewer` if the build is incomplete. */
export function asset(name: Asset): Markup {
  const cached = assets.get(name);
  if (cached !== undefined) return cached;
  const file = ASSET_FOLDERS.map((folder) => new URL(folder + name, import.meta.url)).find((url) => existsSync(url));
  if (file === undefined) throw new FaultlineError('no-viewer', `${name} is missing`, { hint: 'Run npm run build.' });
  const content = new Markup(readFileSync(file, 'utf8').trim());
  if (ENDS_ELEMENT.test(content.text)) throw new FaultlineError('no-viewer', `${name} could end its own element`);
  assets.set(name, content);
  return content;
}
