/** Tells the work of clients from faultline's own, which shares their thread. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { realpathSync } from 'node:fs';
import { fileURLToPath, pathToFileURL } from 'node:url';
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
const LIBRARY = /\/node_modules\//;
/** With these, faultline controls nodes and compiles TypeScript, also on behalf of a client. */
const OWN_LIBRARY = /\/node_modules\/(docker-modem|ssh2|esbuild)\//;
/** What faultline calls to use those, or to start a program. Work that begins in another package is a client's. */
const OWN_TOOL = /\/node_modules\/(dockerode|docker-modem|ssh2|esbuild|execa)\//;

/** Everything that an import or a run has started keeps its reach, however long that lives. */
const scope = new AsyncLocalStorage<Reach>();
const clientFiles = new Set<string>();
/** The plug-ins with a cluster. They reach its machines as faultline does. */
const providerFiles = new Set<string>();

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

export function noteUserFile(path: string, role: 'client' | 'provider'): void {
  (role === 'client' ? clientFiles : providerFiles).add(pathToFileURL(realpathSync(path)).href);
}

/** Whether a user's client has been loaded. */
export function hasClientFiles(): boolean {
  return clientFiles.size > 0;
}

/** The reach of the client that the current call serves, if there is one. It may still be faultline that makes it. */
export function reachServed(hook: Hook): Reach | undefined {
  if (reachInScope() !== undefined || !hasClientFiles()) return reachInScope();
  const url = callersOf(hook).findLast((one) => clientFiles.has(one));
  return url === undefined ? undefined : reachOfFile(fileURLToPath(url));
}

/** Who has made the current call, apart from libraries. `own` is the rest of faultline, such as its drivers. */
export function callerOf(hook: Hook): 'control' | 'own' | 'other' {
  const urls = callersOf(hook);
  const index = urls.findIndex((url) => isOwn(url) || !isLibrary(url));
  const url = urls[index];
  if (url !== undefined && !isOwn(url)) return providerFiles.has(url) ? 'control' : 'other';
  // A stack does not show whether a package works for a provider or for a client.
  if (providerFiles.size === 0 && isForeignWork(index < 0 ? urls : urls.slice(0, index), index >= 0)) return 'other';
  // These libraries call back into faultline before they connect, as with the engine's agent.
  const foreign = urls.findIndex((one) => !isOwn(one) && !isLibrary(one));
  if (urls.slice(0, foreign < 0 ? undefined : foreign).some((one) => OWN_LIBRARY.test(one))) return 'control';
  return url === undefined ? 'other' : 'own';
}

/** Whether these frames of libraries are not faultline's work, even if it `isCaller` of the last. */
function isForeignWork(libraries: readonly string[], isCaller: boolean): boolean {
  const outermost = libraries.at(-1);
  if (outermost === undefined) return false;
  // faultline's own requests to an engine pass its agent.
  return !OWN_TOOL.test(outermost) || (!isCaller && libraries[0]?.includes('/docker-modem/') === true);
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

function isLibrary(url: string): boolean {
  return LIBRARY.test(url) && !clientFiles.has(url) && !providerFiles.has(url);
}

function isOwn(url: string): boolean {
  return url.startsWith(HOME) && OWN_FOLDERS.test(url.slice(HOME.length));
}
