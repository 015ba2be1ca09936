import { availableParallelism } from 'node:os';
import type { Command } from 'commander';
import { EXIT } from '../../src/errors.js';
import { duration, usageError } from '../../src/options/option-spec.js';
import { TEST_OPTIONS } from '../../src/options/test-options.js';
import { revisionIn } from '../batch/ci-environment.js';
import { parseAddress } from '../batch/queue/address.js';
import { connect, WORKER_TIMEOUT_MS } from '../batch/queue/bull.js';
import { buildDigest } from '../batch/queue/digests.js';
import { work } from '../batch/queue/worker.js';
import { pluginsInUse } from '../../runner/registry/registered.js';
import type { CliContext } from '../../runner/shared/context.js';
import { commandLineLayers, fileLayer, layeredOptions } from '../../runner/shared/load-options.js';
import { commandWith, withConfig } from './options.js';

const OPTIONS = {
  queue: { ...TEST_OPTIONS.queue, help: 'the Redis, Valkey or PostgreSQL server to take work from' },
  jobs: TEST_OPTIONS.jobs,
  idle: {
    flag: '--idle <duration>',
    help: 'exit after this long without work',
    defaultText: 'never',
    parse: duration(0),
  },
  revision: {
    ...TEST_OPTIONS.revision,
    help: 'revision of this checkout; the worker joins only searches of the same revision',
  },
  workerTimeout: TEST_OPTIONS.workerTimeout,
  plugin: TEST_OPTIONS.plugin,
} as const;

/** `faultline worker`: does chunks of the searches that `test --queue` shares. */
export function workerCommand(context: CliContext, done: (code: number) => void): Command {
  return withConfig(commandWith('worker', OPTIONS)).action(async (flags: Record<string, string | undefined>) => {
    const configFile = flags['config'];
    const layers = commandLineLayers({ flags, environment: context.environment });
    const options = layeredOptions(OPTIONS, [...layers, fileLayer(TEST_OPTIONS, configFile)]);
    const { queue, jobs: threads = availableParallelism(), idle: idleMs = Infinity } = options;
    if (!queue) throw usageError('a worker needs a queue', 'Set FAULTLINE_QUEUE, or pass --queue redis://HOST.');
    const version = { build: buildDigest(), revision: options.revision ?? revisionIn(context) ?? '' };
    using queues = await connect(parseAddress(queue), options.workerTimeout ?? WORKER_TIMEOUT_MS, context);
    await work(queues, { version, threads, idleMs, plugins: pluginsInUse(), configFile }, context);
    // A signal is the usual way to end a worker.
    context.expectSignal?.();
    done(EXIT.valid);
  });
}
