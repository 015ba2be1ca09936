import { appendFileSync, existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { FaultlineError, messageOf } from '../../src/errors.js';
import { mapStrings } from '../../src/secrets/map-data.js';
import { notice, type CliContext } from '../shared/context.js';
import { storedLogs } from '../store/log-growth.js';
import { logFilesOf, readPrivateLogs } from '../store/node-logs.js';
import { createPrivateFolder, holdsData, removePrivateFolder } from '../store/private-folder.js';
import { publishLogs } from '../store/publish-logs.js';
import type { RunFolder } from '../store/run-folder.js';
import type { StoredPlan, StoredResults } from '../store/schema.js';

/** The data and logs of a run's nodes, from the creation of their private folder until the run ends. */
export class NodeFiles {
  readonly dir: string;
  /** The checkers read the logs as they were written, so that hiding secrets cannot change the verdict. */
  readonly originalLogs = {
    readLogs: () => readPrivateLogs(this.#folder, this.dir),
    nodeLogs: () => storedLogs(this.dir, 'private'),
  };
  readonly #folder: RunFolder;
  #hasUnpublished = false;

  constructor(folder: RunFolder, root: string, run: { readonly runId: string; readonly cluster: string }) {
    this.#folder = folder;
    this.dir = createPrivateFolder(root, { ...run, storedIn: folder.dir });
  }

  /** Appends to the log of a node whose programs run in this process. */
  appendLog(node: string, text: string): void {
    const folder = join(this.dir, 'nodes', node, 'log');
    mkdirSync(folder, { recursive: true });
    appendFileSync(join(folder, 'program.log'), text);
  }

  /** Filters the logs into the results. Returns whether they had any secret. */
  async publishLogs(context: CliContext): Promise<boolean> {
    const { hadSecrets, troubles } = await publishLogs(this.dir, this.#folder.dir);
    for (const trouble of troubles) notice(context, `faultline: ${trouble}`);
    this.#hasUnpublished = troubles.length > 0;
    return hadSecrets;
  }

  /** A node knows only where it writes its log. A reader needs the copy in the results, which stays. */
  withStoredPaths<T>(data: T): T {
    const logFolders = logFilesOf(this.#folder.dir).map(({ node }) => join('nodes', node, 'log'));
    const moved = (text: string, logs: string): string =>
      text.replaceAll(join(this.dir, logs), () => this.#folder.path(logs));
    return mapStrings(data, (text) => (text.includes(this.dir) ? logFolders.reduce(moved, text) : text));
  }

  withStoredPathsInError(error: unknown): unknown {
    if (!(error instanceof FaultlineError)) return error;
    return Object.assign(error, this.withStoredPaths({ message: error.message, hint: error.hint }));
  }

  /** Removes the private folder, unless it has data to keep or the only copy of a log. */
  close({ keepsData }: { readonly keepsData: boolean }, context?: CliContext): void {
    if (this.#hasUnpublished || (keepsData && holdsData(this.dir))) return;
    try {
      removePrivateFolder(this.dir);
    } catch (error) {
      if (context !== undefined) notice(context, `faultline: could not remove ${this.dir}: ${messageOf(error)}`);
    }
  }
}

export function keepsDataOf({ keepData }: StoredPlan, { verdict }: StoredResults): boolean {
  return keepData || verdict !== 'valid';
}

/** The folder with the files of a stored run's nodes, if this machine still has it. */
export function keptFilesOf(folder: RunFolder): string | undefined {
  try {
    const { privateDir } = folder.run();
    return privateDir !== undefined && existsSync(privateDir) ? join(privateDir, 'nodes') : undefined;
  } catch {
    // A run can be checked without its run.json.
    return undefined;
  }
}
