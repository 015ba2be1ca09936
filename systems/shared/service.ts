/** Adapter helpers for the bundled services, which install and start nodes and read their status. */
import type { z } from 'zod';
import {
  FaultlineError,
  pollerFor,
  waitUntil,
  type ExchangeLimit,
  type Node,
  type Run,
  type System,
} from '../../src/internal.js';
import { compiledWhenHot } from './compiled.js';
import { pieceName, piecesAmong } from './disk/files.js';
import { COPY, powerLoss } from './disk/power-loss.js';
import { addressText } from './flags.js';

/** Timeout for a status request, in milliseconds. */
export const STATUS_MS = 5000;

/** Returns a node's status, or undefined if it does not respond in time. */
export type StatusReader<T> = (node: Node, run: Run, limit: ExchangeLimit) => Promise<T | undefined>;

/** Creates a reader that validates GET /status against a schema. */
export function statusReader<T>(schema: z.ZodType<T>): StatusReader<T> {
  const current = compiledWhenHot(schema);
  return async (node, run, limit) => {
    const exchange = await pollerFor(run.cluster).exchange('GET', node.endpoint('client'), '/status', undefined, limit);
    return exchange.kind === 'answer' ? current().safeParse(exchange.body).data : undefined;
  };
}

/** The System properties that all bundled services share. */
export function serviceDefaults(
  askStatus: StatusReader<object>,
): Pick<
  System,
  'ports' | 'peerPorts' | 'links' | 'readsClockFile' | 'appendOnlyFiles' | 'detectsDataLoss' | 'powerLoss' | 'ready'
> {
  return {
    ports: ['client', 'peer'],
    peerPorts: ['peer'],
    links: 'packets',
    readsClockFile: true,
    detectsDataLoss: true,
    appendOnlyFiles: (files) => piecesAmong(files).slice(-1).map(pieceName),
    powerLoss,
    ready: async (node, run, signal) => {
      const limit = { clock: run.clock, timeoutMs: 30_000, intervalMs: 25, signal };
      await waitUntil(`a response from ${node.name}`, () => askStatus(node, run, { timeoutMs: 1000, signal }), limit);
    },
  };
}

/** Initializes a node's data folder with an ID that has never been used. Throws FaultlineError. */
export async function initNode(program: URL, node: Node, run: Run, id: number): Promise<void> {
  const flags = ['--id', String(id), '--cluster', run.id, '--data', node.dataDir];
  const { exitCode, stderr } = await node.exec([...node.javascript(program), 'init', ...flags]);
  if (exitCode === 0) return;
  throw new FaultlineError('node-init', `cannot initialize ${node.name} (exit code ${exitCode}): ${stderr.trim()}`);
}

/** The start of the command line of a serving node; the service appends its own flags. */
export function serveCommand(program: URL, node: Node, run: Run, bugs: readonly string[]): [string, ...string[]] {
  const needsCopy = run.needs.includes('power-loss') && run.cluster.powerCut === undefined;
  return [
    ...node.javascript(program),
    ...['--cluster', run.id, '--data', node.dataDir, '--exit-with-stdin'],
    ...(needsCopy ? ['--durable-copy', `${node.dataDir}/${COPY}`] : []),
    ...['--client', addressText(node.listen('client')), '--peer', addressText(node.listen('peer'))],
    ...bugs.flatMap((bug) => ['--bug', bug]),
  ];
}
