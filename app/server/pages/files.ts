import { html, type Markup } from '../../report/html/escape.js';
import { plural, showCount } from '../../shared/text.js';
import type { FileEntry } from '../run-files.js';
import { fileUrl } from '../urls.js';
import { pageHtml } from './layout.js';

/** So many files of one kind are listed; the zip has all. */
const MOST_LISTED = 100;

/** The files of a run: logs of its nodes first, since they are what people look for. */
export function filesSection(dir: string, entries: readonly FileEntry[]): Markup {
  const logs = entries.filter(({ name }) => /^nodes\/[^/]+\/log\//.test(name));
  const topLevel = entries.filter(({ name }) => !name.includes('/'));
  const others = entries.length - logs.length - topLevel.length;
  return html`<section class="pair"><div><h2>Files</h2>${table(dir, topLevel)}${others === 0 ? undefined : html`<p class="meta"><a href="${fileUrl(`${dir}/nodes`)}/">${plural(others, 'file')} more</a> below nodes/.</p>`}</div>
<div><h2>Logs of the nodes</h2>${logs.length === 0 ? html`<p class="meta">None.</p>` : table(dir, logs)}</div></section>`;
}

/** A folder's entries, for links that lead to a folder. Takes its names below the results folder. */
export function folderPage(names: readonly string[], folders: readonly string[], files: readonly FileEntry[]): string {
  const path = names.join('/');
  const link = (below: readonly string[], words: string): Markup =>
    html`<li><a href="${fileUrl(below.join('/'))}">${words}</a></li>`;
  const list = html`<ul class="plain">${names.length === 0 ? undefined : link(names.slice(0, -1), 'Up')}${folders.map((name) => link([...names, name], `${name}/`))}</ul>`;
  return pageHtml({
    title: path === '' ? 'Results' : path,
    part: 'runs',
    body: html`<h1>${path === '' ? 'Results' : path}</h1>${list}${files.length === 0 ? undefined : table(path, files)}`,
  });
}

function table(dir: string, entries: readonly FileEntry[]): Markup {
  const more =
    entries.length > MOST_LISTED
      ? html`<p class="meta">${plural(entries.length - MOST_LISTED, 'file')} more in the zip.</p>`
      : undefined;
  return html`<table><thead><tr><th scope="col">File</th><th scope="col" class="n">Size</th></tr></thead><tbody>${entries.slice(0, MOST_LISTED).map(({ name, bytes }) => html`<tr><td><a href="${fileUrl(dir === '' ? name : `${dir}/${name}`)}">${name}</a></td><td class="n">${showBytes(bytes)}</td></tr>`)}</tbody></table>${more}`;
}

function showBytes(bytes: number): string {
  if (bytes < 1000) return `${bytes} B`;
  return bytes < 1e6
    ? `${(bytes / 1000).toFixed(1)} kB`
    : bytes < 1e9
      ? `${(bytes / 1e6).toFixed(1)} MB`
      : `${showCount(bytes / 1e9)} GB`;
}
