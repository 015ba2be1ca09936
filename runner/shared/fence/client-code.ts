/** Puts the sockets, programs, threads and native modules of a client inside the fence, from its import on. */
import { readFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import { basename } from 'node:path';
import { isRecord } from '../../../src/history/is-record.js';
import { clientCode } from '../../../src/control/native-clients.js';
import { asClient, builtFile, noteClientFile, reachInScope, reachServed } from '../../../src/fence/callers.js';
import { canStart, gateChildren, type ChildGate } from '../../../src/fence/child-gate.js';
import { clientFence, overhear } from '../../../src/fence/client-fence.js';
import { gateDatagrams, type DatagramGate } from '../../../src/fence/datagram-gate.js';
import { declaredIn } from './declared.js';
import { Deputy } from '../../../src/fence/deputy.js';
import { KernelFence, supervisorOf, type Argv } from '../../../src/fence/kernel-fence.js';
import { watchOwnServers } from '../../../src/fence/listeners.js';
import type { Connection } from '../../../src/fence/places.js';
import { holdThisProcess } from './process-fence.js';
import { isOpen, reachOfFile, reachOfRun, type Reach } from '../../../src/fence/reach.js';
import { gateSockets, type Choose, type SocketGate } from '../../../src/fence/socket-gate.js';
import { answerThreads, giveToNextThread, type ThreadSettings } from '../../../src/fence/threads.js';

type Module = Readonly<Record<string, unknown>>;

/** A module without a client has no role. */
export type Role = 'client' | 'client with cluster' | undefined;

/** It is set in the private network of a run with packets, from which no connection leads out. */
const IS_ENCLOSED = process.env['FAULTLINE_INSIDE'] !== undefined;
/** How soon native modules may reach a node at its new address. */
const BRIEFING_MS = 100;
/** The native modules of faultline's own ssh2, which only compute. */
const SSH_MODULE = /[/\\](sshcrypto|cpufeatures)\.node$/;

const choosers = new Map<Reach, Choose>();
const kernels = new Map<Reach, KernelFence>();
const threadSettings = new Map<Reach, ThreadSettings>();
let isInstalled = false;
let deputy: Deputy | undefined;
let lastLoaded = reachOfRun([]);
/** Set once a native module has put this whole process inside the kernel's fence. */
let isHeld = false;
/** A native module that a file without a fence has loaded. Other files can use it without loading it. */
let looseModule: string | undefined;
let mayStartApplication = false;

/** Imports a user's module inside the fence. Throws a usage error if its top-level code turns to a server. */
export async function importFenced(path: string, load: () => Promise<Module>, roleOf: (module: Module) => Role) {
  const module = await loadFenced(path, readFileSync(path, 'utf8'), load);
  const role = roleOf(module);
  if (role !== undefined) noteClientFile(path, role === 'client with cluster');
  const { default: inner, mayReach = isRecord(inner) ? inner['mayReach'] : [] } = module;
  allowExport(path, mayReach);
  return module;
}

/** Call it before a test file is imported. */
export function expectApplication(): void {
  mayStartApplication = true;
}

/** Runs the first start of a client. Its exports are not known yet, so `mayReach` is taken from its source. */
export async function loadFenced<T>(path: string, source: string, load: () => Promise<T>): Promise<T> {
  lastLoaded = reachOfFile(path);
  allowExport(path, declaredIn(source));
  const breach = Promise.withResolvers<never>();
  using _listener = clientFence.onBreach(breach.reject);
  const loading = withinFence(lastLoaded, load).finally(() => deputy?.debrief());
  return await Promise.race([breach.promise, loading]);
}

/** Takes the value of the export `mayReach`. Whoever reads the other exports refuses one that is malformed. */
export function allowExport(path: string, mayReach: unknown): void {
  reachOfFile(path).add([mayReach].flat().filter((entry) => typeof entry === 'string'));
  clientFence.onChange?.();
}

/** Holds `work`, and all that it starts, to the rule. */
export function withinFence<T>(reach: Reach, work: () => T): T {
  if (!isInstalled) {
    isInstalled = true;
    watchOwnServers();
    gateSockets(socketGate);
    gateDatagrams(datagramGate);
    gateChildren(childGate);
    gateNativeModules();
  }
  if (looseModule !== undefined && !isOpen(reach) && KernelFence.obstacle() === undefined) hold(looseModule);
  return asClient(reach, work);
}

/** The command that runs a client's program inside the fence. Throws a usage error if this machine has none. */
export function fencedCommand(argv: Argv, folder?: string): Argv {
  const reach = reachInScope() ?? currentReach();
  return canStart(argv[0], folder) && mustFence(programName(argv[0]), reach) ? [...supervisor(reach), ...argv] : argv;
}

/** Native modules get this one, because the kernel cannot tell whom they serve. */
function currentReach(): Reach {
  return clientFence.reachOfRun ?? lastLoaded;
}

const socketGate: SocketGate = (socket, hook) => {
  const reach = reachServed(hook);
  if (reach === undefined) return isHeld ? vouchFor : undefined;
  if (clientFence.expectsMembers) overhear(socket, hear);
  return (candidates) => {
    const chosen = chooserFor(reach)(candidates);
    // Node.js resets the method `write` when it starts to connect.
    if (chosen.some((place) => reach.cover(place))) socket.once('connect', () => keepFromOthers(socket, reach, chosen));
    return chosen;
  };
};

/** Files share some pools, such as that of `fetch`. A file that reuses a pooled connection needs permission too. */
function keepFromOthers(socket: Socket, owner: Reach, places: readonly Connection[]): void {
  const write = socket.write.bind(socket) as (...args: unknown[]) => boolean;
  socket.write = (...args: unknown[]) => {
    const reach = reachInScope() ?? owner;
    try {
      if (reach !== owner) clientFence.choose(places, reach);
    } catch (refusal) {
      socket.destroy(refusal as Error);
    }
    return write(...args);
  };
}

const datagramGate: DatagramGate = (hook) => {
  const reach = reachServed(hook);
  return reach === undefined ? undefined : () => chooserFor(reachInScope() ?? reach);
};

function chooserFor(reach: Reach): Choose {
  return choosers.getOrInsert(reach, (candidates) => vouchFor(clientFence.choose(candidates, reach)));
}

const hear = (text: string): void => clientFence.hear(text);

/** The kernel cannot tell the connections of Node.js from those of a native module. */
const vouchFor: Choose = (places) => {
  if (isHeld) deputy?.vouchFor(places);
  return places;
};

const childGate: ChildGate = {
  program(file, hook) {
    const reach = reachServed(hook);
    return reach !== undefined && mustFence(programName(file), reach) ? supervisor(reach) : undefined;
  },
  blockingProgram(file, hook) {
    const reach = reachServed(hook);
    if (reach === undefined || !mustFence(programName(file), reach)) return undefined;
    const judge = (deputy ??= new Deputy(clientFence));
    judge.brief(reach);
    return {
      words: supervisorOf(judge, { standsIn: true }),
      [Symbol.dispose]() {
        judge.debrief();
        clientFence.onChange?.();
      },
    };
  },
  thread(hook) {
    const reach = reachServed(hook);
    if (reach === undefined || isOpen(reach)) return undefined;
    const words = KernelFence.obstacle() === undefined ? supervisor(reach) : undefined;
    const judge = { choose: chooserFor(reach), hear };
    giveToNextThread(threadSettings.getOrInsertComputed(reach, () => answerThreads(judge, words)));
    return builtFile('fence-thread.js');
  },
};

function gateNativeModules(): void {
  const load = process.dlopen.bind(process);
  process.dlopen = function hook(...args) {
    const what = `the native module ${basename(args[1])}`;
    const served = SSH_MODULE.test(args[1]) ? undefined : reachServed(hook);
    clientCode.hasNativeModule ||= served !== undefined;
    const reach = isHeld || IS_ENCLOSED ? undefined : served;
    if (reach !== undefined && mustFence(what, reach)) hold(what);
    else if (reach !== undefined) looseModule = what;
    load(...args);
  };
}

function hold(what: string): void {
  looseModule = undefined;
  const judge = (deputy ??= new Deputy(clientFence));
  judge.isFenced = true;
  judge.brief(currentReach());
  const obstacle = holdThisProcess(judge, mayStartApplication);
  if (obstacle !== undefined) throw clientFence.refuseUnfenced(what, obstacle);
  isHeld = true;
  clientFence.onChange = () => judge.brief(currentReach());
  setInterval(clientFence.onChange, BRIEFING_MS).unref();
}

function programName(file: string): string {
  return `the program ${basename(file)}`;
}

function mustFence(what: string, reach: Reach): boolean {
  if (isOpen(reach)) return false;
  const obstacle = KernelFence.obstacle();
  if (obstacle === undefined || IS_ENCLOSED) return obstacle === undefined;
  throw clientFence.refuseUnfenced(what, obstacle);
}

function supervisor(reach: Reach): Argv {
  const open = (): KernelFence => new KernelFence((attempt) => clientFence.permits(attempt, reach));
  return supervisorOf(kernels.getOrInsertComputed(reach, open), { standsIn: true });
}
