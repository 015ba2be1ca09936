// @module-tag long
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { whyUnreachable } from '../../src/plugin/reach.js';
import { HOST, isInstalled, startBroker } from '../../systems/rabbitmq/testing/broker.js';
import { faultline, scratchFolder } from '../support/command.js';
import { textOf } from '../support/doc-commands.js';
import { repeatIfUnknown } from '../support/repeat.js';

const { folder, file } = scratchFolder();
const DEFINITIONS = {
  vhosts: [{ name: '/' }],
  users: [{ name: 'guest', password: 'guest', tags: '' }],
  permissions: [{ user: 'guest', vhost: '/', configure: '.*', write: '.*', read: '.*' }],
};

it("finds RabbitMQ valid with the manual's client file", { timeout: 600_000 }, async ({ skip }) => {
  skip(!isInstalled, 'the package rabbitmq-server is not installed');
  const client = file('broker.mjs', textOf('examples/broker/rabbitmq.mjs'));
  const { port } = await startBroker(DEFINITIONS);
  const isUp = async () => expect(await whyUnreachable({ host: HOST, port })).toBeUndefined();
  await vi.waitFor(isUp, { timeout: 240_000, interval: 250 });

  // The limits leave room for a busy machine, and cost nothing on an idle one.
  const limits = ['--call-timeout', '30s', '--liveness-bound', '120s'];
  const judge = async (workload: string, promise: string): Promise<void> => {
    const { exitCode, stdout, stderr } = await repeatIfUnknown(1, (time) =>
      faultline(
        'test',
        ...['--at', `${HOST}:${port}`, '--client', client, '--workload', workload, '--promise', promise],
        ...[...limits, '--results', join(folder, workload)],
        '--time',
        time,
      ),
    );
    expect(exitCode, stdout + stderr).toBe(0);
  };
  await Promise.all([judge('queue', 'at-least-once'), judge('log', 'exactly-once+fifo')]);
});
