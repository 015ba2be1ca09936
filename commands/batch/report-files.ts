import { appendFileSync, existsSync, readFileSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { hideInRecord } from '../../src/secrets/hide.js';
import type { ReportedBatch } from '../../runner/report/batch.js';
import { junitXml } from '../../runner/report/ci/junit.js';
import { stepSummary } from '../../runner/report/ci/step-summary.js';
import { shortPath } from '../../runner/run/report.js';
import type { CliContext } from '../../runner/shared/context.js';
import { reportUnwritten } from '../../runner/shared/failure.js';
import { writeRecord, type BatchRecord } from '../../runner/store/batch-record.js';
import { replaceFile } from '../../runner/store/replace-file.js';
import { isGithub } from './ci-environment.js';
import type { NightPage } from './night-page.js';

/** Keeps a batch's report files up to date. An unwritable file causes one warning and does not change the verdict. */
export class ReportFiles {
  readonly #junit: string | undefined;
  readonly #context: CliContext;
  readonly #warned = new Set<string>();
  /** The text that this command last wrote to GitHub's summary, which it shares with other commands of the step. */
  #section = '';

  constructor(junit: string | undefined, context: CliContext) {
    this.#junit = junit;
    this.#context = context;
  }

  writeRecord(root: string, record: BatchRecord): void {
    this.#orWarn(`the record of this batch in ${root}`, () => writeRecord(root, record));
  }

  /** Returns the batch with the path of its page, unless that could not be written. */
  writePage(page: NightPage, batch: ReportedBatch): ReportedBatch {
    const path = shortPath(resolve(page.path));
    const isWritten = this.#orWarn(path, () => page.write(hideInRecord(batch)));
    return isWritten ? { ...batch, page: path } : batch;
  }

  /** Writes GitHub's summary and the JUnit file. A pipe or device cannot be rewritten, and gets the final text only. */
  writeReport(batch: ReportedBatch, isFinal: boolean): void {
    const report = hideInRecord(batch);
    const write = (what: string, path: string, text: string, replace: typeof replaceFile): boolean =>
      this.#orWarn(what, () => {
        if (!isStream(path)) replace(path, text);
        else if (isFinal) appendFileSync(path, text);
      });
    const summary = this.#context.environment['GITHUB_STEP_SUMMARY'] ?? '';
    if (isGithub(this.#context) && summary !== '')
      write('the summary of the workflow step', summary, stepSummary(report), this.#replaceSection.bind(this));
    if (this.#junit !== undefined) write(`--junit ${this.#junit}`, this.#junit, junitXml(report), replaceFile);
  }

  #replaceSection(path: string, section: string): void {
    const text = existsSync(path) ? readFileSync(path, 'utf8') : '';
    const at = text.lastIndexOf(this.#section);
    const [before, after] = at < 0 ? [text, ''] : [text.slice(0, at), text.slice(at + this.#section.length)];
    replaceFile(path, `${before}${before === '' || before.endsWith('\n') ? '' : '\n'}${section}${after}`);
    // Keep the text as it will be read back: encoding replaces lone surrogates.
    this.#section = Buffer.from(section).toString();
  }

  /** Returns whether the file was written. */
  #orWarn(what: string, write: () => void): boolean {
    try {
      write();
      return true;
    } catch (error) {
      if (!this.#warned.has(what)) reportUnwritten(what, error, this.#context);
      this.#warned.add(what);
      return false;
    }
  }
}

/** Standard output counts even if it is redirected to a file. */
function isStream(path: string): boolean {
  return /^\/dev\/(std|fd\/)/.test(path) || statSync(path, { throwIfNoEntry: false })?.isFile() === false;
}
