import { html, type Markup } from '../../../runner/report/html/escape.js';
import { link } from '../../../runner/report/html/parts.js';

/** The items on one page of a list, or on its last page if it has fewer, and links to the pages next to it. */
export function paged<T>(
  items: readonly T[],
  size: number,
  asked: number,
  urlOf: (page: number) => string,
): { readonly shown: readonly T[]; readonly links: Markup | false } {
  const pages = Math.max(1, Math.ceil(items.length / size));
  const page = Math.min(asked, pages);
  const to = (other: number, words: string): Markup =>
    other < 1 || other > pages ? html`<span class="meta">${words}</span>` : link(urlOf(other), words);
  const links = html`<nav class="pages" aria-label="Pages">
    ${to(page - 1, 'Previous')} <span>Page ${page} of ${pages}</span> ${to(page + 1, 'Next')}</nav>`;
  return { shown: items.slice((page - 1) * size, page * size), links: pages > 1 && links };
}
