import {
  closeSync,
  existsSync,
  fsyncSync,
  lstatSync,
  mkdirSync,
  openSync,
  readlinkSync,
  renameSync,
  rmSync,
  symlinkSync,
  unlinkSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { FaultlineError, messageOf } from '../../src/errors.js';
import { shellWord } from '../shared/text.js';
import { currentPlan, currentResults, planFileSchema, resultsFileSchema } from './migrate.js';
import { replaceFile } from './replace-file.js';
import { runSchema, type StoredPlan, type StoredResults, type StoredRun } from './schema.js';
import { readStored } from './stored-json.js';
import { returnToSudoUser } from './sudo.js';

/** Names of the files of a run. */
export const FILES = {
  run: 'run.json',
  plan: 'plan.json',
  history: 'history.ndjson',
  log: 'runner.log',
  results: 'results.json',
  report: 'report.html',
} as const;

export interface NewRun {
  /** The results folder. */
  readonly root: string;
  readonly suite: string;
  readonly seed: number;
  readonly started: Date;
  /** If false, the `latest` links stay as they are until `markLatest`. */
  readonly isLatest?: boolean | undefined;
}

/** The folder of one stored run. Its files never change once the run has ended, so they are migrated as read. */
export class RunFolder {
  readonly dir: string;

  private constructor(dir: string) {
    this.dir = dir;
  }

  /**
   * Creates `<root>/<suite>/<time>-<seed>/`, with a suffix if that exists, and points `latest` at it. Throws
   * FaultlineError `results-folder`.
   */
  static create({ root, suite, seed, started, isLatest = true }: NewRun): RunFolder {
    const name = `${started.toISOString().replace(/[-:]/g, '')}-${seed}`;
    try {
      mkdirSync(join(root, suite), { recursive: true });
      returnToSudoUser(root);
      const folder = new RunFolder(makeFresh(join(root, suite, name)));
      if (isLatest) folder.markLatest(root);
      return folder;
    } catch (error) {
      throw new FaultlineError('results-folder', `cannot create a folder for the run in ${root}: ${messageOf(error)}`, {
        kind: 'usage',
        hint: 'Set --results to a writable folder.',
        cause: error,
      });
    }
  }

  /** Opens a run's folder, such as `results/latest`. Throws FaultlineError (usage) if it is not a stored run. */
  static open(path: string): RunFolder {
    const dir = resolve(path);
    if (!isRunFolder(dir)) {
      throw new FaultlineError('no-run', `${path} is not the folder of a stored run: it has no ${FILES.plan}`, {
        kind: 'usage',
        hint: 'Pass the folder of a run, such as results/latest.',
      });
    }
    return new RunFolder(dir);
  }

  /** Points `latest` at this run, in the results folder and in that of its suite. */
  markLatest(root: string): void {
    pointLatest(root, this.dir);
    pointLatest(dirname(this.dir), this.dir);
  }

  /** Moves the folder into that of another life, where lists of runs do not show it. */
  moveInto(other: RunFolder, name: string): void {
    const path = other.path(name);
    mkdirSync(dirname(path), { recursive: true });
    renameSync(this.dir, path);
  }

  /** Adds what later lives have shown to the results. The report is removed, to be written again. */
  reviseResults(results: StoredResults): void {
    replaceFile(this.path(FILES.results), `${JSON.stringify(results, null, 2)}\n`);
    rmSync(this.path(FILES.report), { force: true });
  }

  path(name: string): string {
    return join(this.dir, name);
  }

  has(name: string): boolean {
    return existsSync(this.path(name));
  }

  /** Writes a new file atomically. Throws FaultlineError `file-exists` or `store-write`. */
  write(name: string, text: string): void {
    const path = this.path(name);
    if (existsSync(path)) throw new FaultlineError('file-exists', `${path} already exists and is never overwritten`);
    const temporary = `${path}.tmp`;
    try {
      writeFileSync(temporary, text);
      // Windows syncs only a file that is open for writing.
      const file = openSync(temporary, 'r+');
      fsyncSync(file);
      closeSync(file);
      renameSync(temporary, path);
    } catch (error) {
      if (existsSync(temporary)) rmSync(temporary);
      throw new FaultlineError('store-write', `cannot write ${path}: ${messageOf(error)}`, {
        cause: error,
        hint: 'Check that the folder exists and is writable.',
      });
    }
  }

  writeJson(name: string, value: unknown): void {
    this.write(name, `${JSON.stringify(value, null, 2)}\n`);
  }

  /** A run whose system did not start had no nodes and no faults, so its file says nothing about their properties. */
  writePlan(plan: StoredPlan): void {
    const { ownership: _ownership, nemesisTraits: _traits, ...placeholders } = plan;
    this.writeJson(FILES.plan, plan.unstarted === true ? placeholders : plan);
  }

  plan(): StoredPlan {
    const command = `faultline check ${shellWord(this.path(FILES.history))} --model MODEL`;
    const instead = `You can still check its history: ${command}`;
    return currentPlan(readStored(this.path(FILES.plan), planFileSchema, instead));
  }

  /** The plan, to check the run or repeat it alone. Throws FaultlineError (usage) if it has only placeholders. */
  fullPlan(): StoredPlan {
    const { parallel: _, ...plan } = this.plan();
    if (plan.unstarted !== true) return plan;
    throw new FaultlineError('no-run', `this run has no history, because its system did not start: see ${FILES.log}`, {
      kind: 'usage',
      hint: `To try again, run: ${plan.command}`,
    });
  }

  run(): StoredRun {
    return readStored(this.path(FILES.run), runSchema);
  }

  results(): StoredResults {
    const instead = 'faultline check can judge the run without this file.';
    return currentResults(readStored(this.path(FILES.results), resultsFileSchema, instead), () => this.plan());
  }
}

/** The findings of a run whose proofs are in the folders of other lives, as far as those still exist. */
export function otherFindingsOf(folder: RunFolder, { lives }: Partial<StoredResults>) {
  const all = (lives?.findings ?? []).map((finding) => ({
    ...finding,
    dir: resolve(folder.dir, '..', basename(finding.folder)),
  }));
  return all.filter(({ dir }) => basename(dir) !== basename(folder.dir) && isRunFolder(dir));
}

/** Whether a folder holds a run, even one that has lost its plan. */
export function isRunFolder(dir: string): boolean {
  const has = (name: string): boolean => existsSync(join(dir, name));
  return has(FILES.plan) || (has(FILES.history) && (has(FILES.run) || has(FILES.results)));
}

function makeFresh(path: string): string {
  for (let suffix = 0; ; suffix++) {
    const dir = suffix === 0 ? path : `${path}-${suffix}`;
    try {
      mkdirSync(dir);
      return resolve(dir);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST' || suffix > 1000) throw error;
    }
  }
}

/**
 * Updates the `latest` link. A file or folder with that name is left alone. If the file system has no links, there is
 * no `latest`.
 */
function pointLatest(folder: string, dir: string): void {
  const link = join(folder, 'latest');
  if (existsSync(link) && !lstatSync(link).isSymbolicLink()) return;
  try {
    if (process.platform === 'win32') replaceJunction(link, dir);
    else replaceLink(link, dir);
  } catch {
    // It must not go on pointing at an earlier run.
    if (isLink(link)) unlinkSync(link);
  }
}

/** Replaces the link atomically. Its target is relative, so that the results folder can be moved. */
function replaceLink(link: string, dir: string): void {
  const target = relative(dirname(link), dir);
  if (isLink(link) && readlinkSync(link) === target) return;
  const temporary = join(dirname(link), `.latest-${basename(dir)}-${basename(dirname(dir))}`);
  symlinkSync(target, temporary);
  renameSync(temporary, link);
}

/** Windows needs a privilege for a symbolic link, but not for a junction. */
function replaceJunction(link: string, dir: string): void {
  if (isLink(link)) unlinkSync(link);
  symlinkSync(dir, link, 'junction');
}

function isLink(path: string): boolean {
  return lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() === true;
}
