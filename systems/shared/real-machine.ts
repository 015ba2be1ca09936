import { randomInt } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { clockOffset } from './clock-offset.js';
import { lock } from './disk/lock.js';
import { nodeFiles } from './disk/node-files.js';
import { lastWords } from './failure.js';
import type { Program, ServerMachine } from './machine.js';
import { serveHttp } from './net/http-server.js';
import { Transport } from './net/transport.js';

/** Runs a program as this process, with its command line. */
export function runAsProcess(program: Program): void {
  const fail = (error: unknown): void => {
    const { text, exitCode } = lastWords(error);
    process.stderr.write(`${program.name}: ${text}\n`);
    process.exit(exitCode);
  };
  // Keep serving even if the log's reader has gone away.
  process.stdout.on('error', () => undefined);
  try {
    process.exitCode = program.main(process.argv.slice(2), realMachine(fail));
  } catch (error) {
    fail(error);
  }
}

function realMachine(fail: (error: unknown) => void): ServerMachine {
  const offsetMs = clockOffset(process.env['FAULTLINE_CLOCK_FILE']);
  return {
    simulated: false,
    files: nodeFiles,
    lock: lockUntilExit,
    monotonicMs: () => performance.now(),
    wallMs: () => Date.now() + offsetMs(),
    after: (ms, run) => {
      const timer = setTimeout(run, ms);
      return () => clearTimeout(timer);
    },
    every: (ms, run) => {
      const timer = setInterval(run, ms);
      return () => clearInterval(timer);
    },
    soon: (run) => void setImmediate(run),
    sleep,
    stir: () => undefined,
    random: (bound) => randomInt(bound),
    write: (text) => void process.stdout.write(text),
    role: () => undefined,
    exit: (code) => process.exit(code),
    onTerminate: (run) => void process.on('SIGTERM', run).on('SIGINT', run),
    onStdinEnd: (run) => {
      process.stdin.on('end', () => run('standard input was closed'));
      process.stdin.on('error', () => run('reading standard input failed')).resume();
    },
    connect: (options, connected) => void Transport.open(options).then(connected).catch(fail),
    serve: (api, listening) => void serveHttp(api).then(listening).catch(fail),
  };
}

function lockUntilExit(path: string): () => void {
  const release = lock(path);
  process.on('exit', release);
  return () => {
    // By the time this process exits, the lock may belong to another.
    process.off('exit', release);
    release();
  };
}
