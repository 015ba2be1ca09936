/**
 * The thread that watches the main one. If that falls silent, it is followed with the debugger. A long computation of
 * faultline's own leaves the user's code again and again. A call that stays there is ended.
 */
import { writeSync } from 'node:fs';
import { Session, type Debugger } from 'node:inspector';
import { parentPort, workerData } from 'node:worker_threads';
import { foreignCall, type Frame } from '../../runner/shared/stalls/frames.js';
import { BEAT_MS, type Beat, type Block, type Watched } from '../../runner/shared/stalls/protocol.js';
import { replaceProcess } from '../../runner/shared/stalls/replace-process.js';
import { LAST_WORDS_FD, type Affairs } from '../../runner/shared/stalls/succession.js';

/** The part of the limit that a call gets to return, once it has been found. */
const LAST_CHANCE = 1 / 6;

const { start, called } = workerData as Watched;
let limits: Omit<Beat, 'affairs'> = { limitMs: Infinity, fatalMs: Infinity, fatalInCallMs: Infinity };
let affairs: Affairs = {};
/** Counted in ticks, so that it leaves out the time in which the whole process stood still. */
let silentMs = 0;
let probe: Probe | undefined;

class Probe {
  readonly #session = new Session();
  readonly #scripts = new Map<string, string>();
  /** When the main thread was first found in the user's code. */
  #foundAtMs = Infinity;
  #isDue = false;

  constructor(private readonly onEnd: () => void) {
    this.#session.connectToMainThread();
    this.#session.on('Debugger.scriptParsed', ({ params }) => this.#scripts.set(params.scriptId, params.url));
    this.#session.on('Debugger.paused', ({ params }) => this.#onPause(params.callFrames));
    this.#session.post('Debugger.enable');
    this.#session.post('Debugger.pause');
  }

  /** A thread in a native call never does. */
  get hasPaused(): boolean {
    return this.#foundAtMs !== Infinity;
  }

  tick(): void {
    if (this.#isDue || silentMs < this.#foundAtMs + LAST_CHANCE * limits.limitMs) return;
    this.#isDue = true;
    this.#session.post('Debugger.pause');
  }

  /** A thread that is paused goes on. */
  close(): void {
    this.#session.disconnect();
  }

  #onPause(callFrames: readonly Debugger.CallFrame[]): void {
    const blockedBy = foreignCall(callFrames.map((frame) => this.#frameOf(frame)));
    if (blockedBy === undefined) return this.onEnd();
    this.#foundAtMs = Math.min(this.#foundAtMs, silentMs);
    if (!this.#isDue) return this.#session.post('Debugger.stepOut');
    // This is Node's own path for an uncaught exception. It also forgets the callbacks that are about to be unwound.
    const expression = `process._fatalException(${JSON.stringify({ blockedBy } satisfies Block)})`;
    this.#session.post('Runtime.evaluate', { expression });
    this.#session.post('Debugger.resume', { terminateOnResume: true }, this.onEnd);
  }

  #frameOf({ functionName, location }: Debugger.CallFrame): Frame {
    const { scriptId, lineNumber, columnNumber = 0 } = location;
    const scriptName = this.#scripts.get(scriptId) ?? '';
    return { functionName, scriptName, lineNumber: lineNumber + 1, columnNumber: columnNumber + 1 };
  }
}

function reset(): void {
  probe?.close();
  probe = undefined;
  silentMs = 0;
}

/** Only a thread that runs JavaScript can be interrupted, and only the main thread can end the process in order. */
function endProcess(name: string): void {
  const call = name === '' ? 'a native call' : `a native call in ${name}`;
  const message = `${call} has blocked faultline's thread for ${silentMs / 1000} s`;
  try {
    if (start === undefined) writeSync(LAST_WORDS_FD, message);
    else replaceProcess(start, { ...affairs, message });
  } finally {
    killProcess(message);
  }
}

function killProcess(message: string): void {
  const hint = 'Look for a synchronous call in your code, and run faultline clean to remove any leftovers.';
  try {
    if (start !== undefined) writeSync(2, `\nfaultline: ${message}\n  ${hint}\n`);
  } finally {
    process.kill(process.pid, 'SIGKILL');
  }
}

parentPort?.on('message', (beat: Beat) => {
  limits = beat;
  affairs = { ...affairs, ...beat.affairs };
  reset();
});

setInterval(() => {
  silentMs += BEAT_MS;
  const name = String.fromCharCode(...called.subarray(0, called.indexOf(0)));
  const isInUserCall = name !== '' && probe?.hasPaused === false;
  if (silentMs >= (isInUserCall ? limits.fatalInCallMs : limits.fatalMs)) endProcess(name);
  if (silentMs >= limits.limitMs) (probe ??= new Probe(reset)).tick();
}, BEAT_MS);
