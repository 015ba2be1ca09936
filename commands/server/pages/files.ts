import { html, type Markup } from '../../../runner/report/html/escape.js';
import { plural, showBytes } from '../../../runner/shared/text.js';
import type { FileEntry } from '../file-entries.js';
import { fileUrl } from '../urls.js';
import { pageHtml } from './layout.js';
import { paged } from './paged.js';
import { link } from '../../../runner/report/html/parts.js';
import { nodesText } from '../../../runner/store/deployed.js';
import type { StoredPlan } from '../../../runner/store/schema.js';

/** The maximum number of files per table. The zip has them all. */
const MAX_LISTED = 100;
/** The number of folders per page. */
const PAGE_FOLDERS = 1000;
/** The logs of the nodes and of other services: `nodes/n1/log/…` and `services/…`. */
const LOG_PATH = /^(nodes\/[^/]+\/log|services)\//;

/** Lists the files of a run. The logs of nodes and services get their own table: they are needed most often. */
export function filesSection(dir: string, entries: readonly FileEntry[], plan?: StoredPlan): Markup {
  const logs = entries.filter(({ name }) => LOG_PATH.test(name));
  const topLevel = entries.filter(({ name }) => !name.includes('/'));
  const others = entries.length - logs.length - topLevel.length;
  const more = link(`${fileUrl(`${dir}/nodes`)}/`, plural(others, 'more file'));
  return html`<section class="pair">
    <div><h2>Files</h2>${table(dir, topLevel)}${others > 0 && html`<p class="meta">${more} below nodes/.</p>`}</div>
    <div><h2>Node logs</h2>${plan?.deployed && html`<p class="meta">${nodesText(plan.deployed)}</p>`}
      ${logs.length === 0 ? html`<p class="meta">None.</p>` : table(dir, logs)}</div>
  </section>`;
}

/** Lists a folder. `names` are its path segments below the results folder. */
export function folderPage(
  names: readonly string[],
  folders: readonly string[],
  files: readonly FileEntry[],
  page: number,
): string {
  const path = names.join('/');
  const title = path === '' ? 'Results' : path;
  const item = (to: readonly string[], text: string): Markup => html`<li>${link(fileUrl(to.join('/')), text)}</li>`;
  const { shown, links } = paged(folders, PAGE_FOLDERS, page, (other) => `?page=${other}`);
  const body = html`<h1>${title}</h1>${links}<ul class="plain">
    ${names.length > 0 && item(names.slice(0, -1), 'Up')}${shown.map((name) => item([...names, name], `${name}/`))}
    </ul>${files.length > 0 && table(path, files)}`;
  return pageHtml({ title, tab: 'Runs', body });
}

function table(dir: string, entries: readonly FileEntry[]): Markup {
  const unlisted = entries.length - MAX_LISTED;
  const row = ({ name, bytes }: FileEntry): Markup => html`<tr>
    <td>${link(fileUrl(dir === '' ? name : `${dir}/${name}`), name)}</td><td class="n">${showBytes(bytes)}</td></tr>`;
  return html`<table class="file-list">
    <thead><tr><th scope="col">File</th><th scope="col" class="n">Size</th></tr></thead>
    <tbody>${entries.slice(0, MAX_LISTED).map(row)}</tbody></table>
    ${unlisted > 0 && html`<p class="meta">${plural(unlisted, 'more file')} in the zip.</p>`}`;
}
