import { html } from '../../report/html/escape.js';
import { pageHtml } from './layout.js';

/** A page that only says something. */
export function messagePage(title: string, message: string): string {
  return pageHtml({ title, body: html`<h1>${title}</h1><p>${message}</p><p><a href="/">All runs</a></p>` });
}
