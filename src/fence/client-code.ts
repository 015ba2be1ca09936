/** Puts the sockets, programs, threads and native modules of a client inside the fence, from its import on. */
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { isRecord } from '../history/is-record.js';
import { asClient, builtFile, callerOf, noteUserFile, servesClient, type Hook } from './callers.js';
import { canStart, gateChildren, type ChildGate } from './child-gate.js';
import { clientFence, overhear } from './client-fence.js';
import { gateDatagrams } from './datagram-gate.js';
import { declaredIn } from './declared.js';
import { Deputy } from './deputy.js';
import { KernelFence, supervisorOf, type Argv } from './kernel-fence.js';
import { watchOwnServers } from './listeners.js';
import { holdThisProcess } from './process-fence.js';
import { gateSockets, type Choose, type SocketGate } from './socket-gate.js';
import { answerThreads } from './threads.js';

type Module = Readonly<Record<string, unknown>>;

/** `provider` is a plug-in with a cluster. Any other module has no role. */
export type Role = 'client' | 'provider' | undefined;

/** It is set in the private network of a run with packets, from which no connection leads out. */
const IS_ENCLOSED = process.env['FAULTLINE_INSIDE'] !== undefined;
/** How soon native modules may reach a node at its new address. */
const BRIEFING_MS = 100;

let isInstalled = false;
let kernel: KernelFence | undefined;
let deputy: Deputy | undefined;
let answersThreads = false;
/** Set once a native module has put this whole process inside the kernel's fence. */
let isHeld = false;
let mayStartApplication = false;

/** Imports a user's module inside the fence. Throws a usage error if its top-level code turns to a server. */
export async function importFenced(path: string, load: () => Promise<Module>, roleOf: (module: Module) => Role) {
  const module = await loadFenced(readFileSync(path, 'utf8'), load);
  const role = roleOf(module);
  if (role !== undefined) noteUserFile(path, role);
  const { default: inner, mayReach = isRecord(inner) ? inner['mayReach'] : [] } = module;
  allowExport(mayReach);
  return module;
}

/** Call it before a test file is imported. */
export function expectApplication(): void {
  mayStartApplication = true;
}

/** Runs the first start of a client. Its exports are not known yet, so `mayReach` is taken from its source. */
export async function loadFenced<T>(source: string, load: () => Promise<T>): Promise<T> {
  clientFence.allow(declaredIn(source));
  const breach = Promise.withResolvers<never>();
  using _listener = clientFence.onBreach(breach.reject);
  const loading = withinFence(load).finally(() => deputy?.debrief());
  return await Promise.race([breach.promise, loading]);
}

/** Takes the value of the export `mayReach`. Whoever reads the other exports refuses one that is malformed. */
export function allowExport(mayReach: unknown): void {
  clientFence.allow([mayReach].flat().filter((entry) => typeof entry === 'string'));
}

/** Holds `work`, and all that it starts, to the rule. */
export function withinFence<T>(work: () => T): T {
  if (!isInstalled) {
    isInstalled = true;
    watchOwnServers();
    gateSockets(socketGate);
    gateDatagrams((hook) =>
      !clientFence.isOpen && servesClient(hook) && callerOf(hook) !== 'control' ? choose : undefined,
    );
    gateChildren(childGate);
    gateNativeModules();
  }
  return asClient(work);
}

/** The command that runs a client's program inside the fence. Throws a usage error if this machine has none. */
export function fencedCommand(argv: Argv, folder?: string): Argv {
  return canStart(argv[0], folder) && mustFence(programName(argv[0])) ? [...supervisor(), ...argv] : argv;
}

const socketGate: SocketGate = (socket, hook, isUnix) => {
  const caller = clientFence.isOpen || !servesClient(hook) ? 'control' : callerOf(hook);
  if (caller === 'control' || (caller === 'own' && isUnix)) return isHeld ? vouchFor : undefined;
  if (clientFence.expectsMembers) overhear(socket, hear);
  return choose;
};

const choose: Choose = (candidates) => vouchFor(clientFence.choose(candidates));
const hear = (text: string): void => clientFence.hear(text);

/** The kernel cannot tell the connections of Node.js from those of a native module. */
const vouchFor: Choose = (places) => {
  if (isHeld) deputy?.vouchFor(places);
  return places;
};

const childGate: ChildGate = {
  program: (file, hook) => (isByClient(hook) && mustFence(programName(file)) ? supervisor() : undefined),
  blockingProgram(file, hook) {
    if (!isByClient(hook) || !mustFence(programName(file))) return undefined;
    const judge = (deputy ??= new Deputy(clientFence));
    judge.brief();
    return { words: supervisorOf(judge, { standsIn: true }), [Symbol.dispose]: () => judge.debrief() };
  },
  thread(hook) {
    if (!isByClient(hook) || clientFence.isOpen) return undefined;
    if (!answersThreads)
      answerThreads({ choose, hear }, KernelFence.obstacle() === undefined ? supervisor() : undefined);
    answersThreads = true;
    return builtFile('fence-thread.js');
  },
};

function gateNativeModules(): void {
  const load = process.dlopen.bind(process);
  process.dlopen = function hook(...args) {
    const what = `the native module ${basename(args[1])}`;
    if (!isHeld && !IS_ENCLOSED && isByClient(hook) && mustFence(what)) hold(what);
    load(...args);
  };
}

function hold(what: string): void {
  const judge = (deputy ??= new Deputy(clientFence));
  judge.isFenced = true;
  judge.brief();
  const obstacle = holdThisProcess(judge, mayStartApplication);
  if (obstacle !== undefined) throw clientFence.refuseUnfenced(what, obstacle);
  isHeld = true;
  clientFence.onChange = () => judge.brief();
  setInterval(clientFence.onChange, BRIEFING_MS).unref();
}

function isByClient(hook: Hook): boolean {
  return servesClient(hook) && callerOf(hook) === 'other';
}

function programName(file: string): string {
  return `the program ${basename(file)}`;
}

function mustFence(what: string): boolean {
  if (clientFence.isOpen) return false;
  const obstacle = KernelFence.obstacle();
  if (obstacle === undefined || IS_ENCLOSED) return obstacle === undefined;
  throw clientFence.refuseUnfenced(what, obstacle);
}

function supervisor(): Argv {
  kernel ??= new KernelFence((attempt) => clientFence.permits(attempt));
  return supervisorOf(kernel, { standsIn: true });
}
