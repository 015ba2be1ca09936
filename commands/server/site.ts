import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { html, type Markup, type Part } from '../../runner/report/html/escape.js';
import { link } from '../../runner/report/html/parts.js';
import { FILES } from '../../runner/store/run-folder.js';
import { pathOf, runUrl } from './urls.js';

/** Where the links of a view lead. The same views are served, and written to a file beside the runs. */
export interface Site {
  /** Only a server can filter, sort and compare runs. */
  readonly isServed: boolean;
  /** The address of the run in a folder. Undefined if there is nothing to open. */
  readonly runUrl: (dir: string) => string | undefined;
}

/** The server has a page even for a run that only the index remembers. */
export const SERVED: Site = { isServed: true, runUrl };

/** Links that are relative to the results folder. They lead to a run's report, or else to its log. */
export function storedSite(root: string): Site {
  return {
    isServed: false,
    runUrl(dir) {
      const file = [FILES.report, FILES.log].find((name) => existsSync(join(root, dir, name)));
      return file === undefined ? undefined : `./${pathOf(dir)}/${file}`;
    },
  };
}

/** A link to a run, or only its text if the run was not kept. */
export function runLink(site: Site, dir: string | undefined, content: Part): Markup {
  const url = dir === undefined ? undefined : site.runUrl(dir);
  return url === undefined ? html`${content}` : link(url, content);
}
