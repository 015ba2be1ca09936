import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ReportedBatch } from '../../runner/report/batch.js';
import { replaceFile } from '../../runner/store/replace-file.js';
import { RunCatalog } from '../server/catalog.js';
import { nightOfBatch } from '../server/night.js';
import { STORED_MARK, storedNightPage } from '../server/pages/night.js';
import { storedSite } from '../server/site.js';

/** `index.html` in a results folder: the page of the latest batch, which opens without a server. */
export class NightPage {
  readonly path: string;
  readonly #catalog: RunCatalog;

  constructor(root: string) {
    this.path = join(root, 'index.html');
    this.#catalog = new RunCatalog(root);
  }

  /** Replaces the page of an earlier batch. Throws if the file is the user's own, or cannot be written. */
  write(batch: ReportedBatch): void {
    if (existsSync(this.path) && !readFileSync(this.path, 'utf8').includes(STORED_MARK.text))
      throw new Error('a file of this name exists, and faultline did not write it');
    const { root } = this.#catalog;
    const night = nightOfBatch(batch, root, this.#catalog.list().history);
    replaceFile(this.path, storedNightPage(night, storedSite(root)));
  }
}
