import { createHash } from 'node:crypto';
import { html, type Markup } from '../../../runner/report/html/escape.js';
import { asset, htmlDocument, type Asset } from '../../../runner/report/html/page.js';
import { COPY_BUTTON } from '../../../runner/report/html/parts.js';
import { navigation, type RunContext, type Tab } from './navigation.js';
import { runnableCommand } from '../../../runner/shared/invocation.js';

export interface Page {
  readonly title: string;
  readonly tab?: Tab;
  /** The run that the page is about. */
  readonly run?: RunContext;
  readonly body: Markup;
  /** Extra content for `<head>`, used only as a fallback when scripts are disabled. */
  readonly head?: Markup | undefined;
}

/** A whole page with its navigation. */
export function pageHtml({ title, tab, run, body, head }: Page): string {
  const links = html`<link rel="icon" href="data:,"><link rel="stylesheet" href="${assetUrl('results.css')}">
    <script src="${assetUrl('results.js')}" defer></script>${head}`;
  const content = html`<a class="skip" href="#content">Skip to the content</a>${navigation(tab, run)}
    <main id="content">${body}</main>`;
  return htmlDocument(`${title} – faultline`, links, content);
}

/** Where an asset is served. The URL changes with the content, so browsers can cache it forever. */
export function assetUrl(name: Asset): string {
  return `/assets/${createHash('sha256').update(asset(name).text).digest('hex').slice(0, 12)}/${name}`;
}

/** The link to the obvious next step, which looks like a button. */
export function action(url: string, words: string): Markup {
  return html`<a class="action" href="${url}">${words}</a>`;
}

/** A command to copy. */
export function command(text: string): Markup {
  return html`<div class="command"><pre><code>${runnableCommand(text)}</code></pre>${COPY_BUTTON}</div>`;
}

/** A page with just a message. */
export function messagePage(title: string, message: string): string {
  return pageHtml({ title, body: html`<h1>${title}</h1><p>${message}</p><p><a href="/">All runs</a></p>` });
}
