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
const OWN_FOLDERS = /^(dist|src|runner|clusters|systems|nemeses|targets|applications|commands)\//;
const LIBRARY = /\/node_modules\//;
/** With these, faultline controls nodes and compiles TypeScript, also on behalf of a client. */
const OWN_LIBRARY = /\/node_modules\/(docker-modem|ssh2|esbuild)\//;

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
  const index = urls.findIndex((url) => isOwn(url) || providerFiles.has(url) || !LIBRARY.test(url));
  const url = urls[index];
  if (url !== undefined && !isOwn(url)) return providerFiles.has(url) ? 'control' : 'other';
  // These libraries call back into faultline before they connect, as with the engine's agent.
  const foreign = urls.findIndex((one) => !isOwn(one) && !LIBRARY.test(one));
  if (urls.slice(0, foreign < 0 ? undefined : foreign).some((one) => OWN_LIBRARY.test(one))) return 'control';
  return url === undefined || urls.slice(0, index).some((one) => clientFiles.has(one)) ? 'other' : 'own';
}

function callersOf(hook: Hook): readonly string[] {
  const { stackTraceLimit, prepareStackTrace } = Error as { stackTraceLimit: number; prepareStackTrace: unknown };
  const trace: { stack?: NodeJS.CallSite[] } = {};
  Object.assign(Error, { stackTraceLimit: MAX_FRAMES, prepareStackTrace: (_: Error, sites: unknown) => sites });
  Error.captureStackTrace(trace, hook);
  const { stack = [] } = trace;
  Object.assign(Error, { stackTraceLimit, prepareStackTrace });
  // The trap of a proxy around the hook only passes the call on.
  const calls = stack.filter((site) => !site.isAsync() && site.getFunctionName() !== 'apply');
  const names = calls.flatMap((site) => site.getFileName() ?? []);
  return names.filter((name) => !name.startsWith('node:')).map(urlOf);
}

function urlOf(name: string): string {
  return name.startsWith('file:') ? name.replace(/\?.*/, '') : pathToFileURL(name).href;
}

function isOwn(url: string): boolean {
  return url.startsWith(HOME) && OWN_FOLDERS.test(url.slice(HOME.length));
}
