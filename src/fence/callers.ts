/** Knows which client the current work serves. `own-work.ts` marks what faultline does for itself meanwhile. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { realpathSync } from 'node:fs';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { isExempt } from './own-work.js';
import { reachOfFile, type Reach } from './reach.js';

/** A function that stands in for one of Node.js, and that is running now. */
export type Hook = (...args: never[]) => unknown;

const MAX_FRAMES = 60;
/** The package's folder. This file is two levels below it as a source, and otherwise somewhere in `dist`. */
const HOME = import.meta.url.replace(/(dist\/(src\/fence|bundle|quick)|src\/fence)\/[^/]+$/, '');
/** The built command runs no sources, so any file beside them is a user's. */
const OWN_FOLDERS = /\/dist\/(bundle|quick)\/[^/]+$/.test(import.meta.url)
  ? /^dist\//
  : /^(dist|src|runner|clusters|systems|nemeses|targets|applications|commands)\//;

/** Everything that an import or a run has started keeps its reach, however long that lives. */
const scope = new AsyncLocalStorage<Reach>();
const clientFiles = new Set<string>();
let hasClients = false;

/** The path of a program in the package's bundle. */
export function builtFile(name: string): string {
  return fileURLToPath(`${HOME}dist/bundle/${name}`);
}

export function asClient<T>(reach: Reach, work: () => T): T {
  return scope.run(reach, work);
}

/** The reach of the import or the run that has started the current work, if one has. */
export function reachInScope(): Reach | undefined {
  return scope.getStore();
}

/** A file that also has a cluster counts as a client only during its import and in runs. */
export function noteClientFile(path: string, hasCluster = false): void {
  hasClients = true;
  if (!hasCluster) clientFiles.add(pathToFileURL(realpathSync(path)).href);
}

/** Whether a user's client has been loaded. */
export function hasClientFiles(): boolean {
  return hasClients;
}

/**
 * The reach that the current call is held to, if any. Outside every import and run, as in a listener for the exit of
 * the process, only the stack shows that a client is calling.
 */
export function reachServed(hook: Hook): Reach | undefined {
  if (isExempt()) return undefined;
  if (reachInScope() !== undefined || clientFiles.size === 0) return reachInScope();
  const url = callersOf(hook).findLast((one) => clientFiles.has(one));
  return url === undefined ? undefined : reachOfFile(fileURLToPath(url));
}

/** Whether faultline's own code has called the hook directly. The fence never relies on this. */
export function isCalledByFaultline(hook: Hook): boolean {
  const [url] = callersOf(hook);
  return url !== undefined && isOwn(url);
}

function callersOf(hook: Hook): readonly string[] {
  const { stackTraceLimit, prepareStackTrace } = Error as { stackTraceLimit: number; prepareStackTrace: unknown };
  const trace: { stack?: NodeJS.CallSite[] } = {};
  Object.assign(Error, { stackTraceLimit: MAX_FRAMES, prepareStackTrace: (_: Error, sites: unknown) => sites });
  Error.captureStackTrace(trace, hook);
  const { stack = [] } = trace;
  Object.assign(Error, { stackTraceLimit, prepareStackTrace });
  return stack.flatMap((site) => {
    const name = site.getFileName();
    if (site.isAsync() || !name || name.startsWith('node:')) return [];
    const url = urlOf(name);
    // The trap of faultline's proxy around the hook only passes the call on.
    return isOwn(url) && site.getFunctionName() === 'apply' ? [] : url;
  });
}

function urlOf(name: string): string {
  return name.startsWith('file:') ? name.replace(/\?.*/, '') : pathToFileURL(name).href;
}

function isOwn(url: string): boolean {
  return url.startsWith(HOME) && OWN_FOLDERS.test(url.slice(HOME.length));
}
