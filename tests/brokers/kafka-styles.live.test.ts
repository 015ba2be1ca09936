// @module-tag long
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { composeObstacle } from '../../clusters/docker/testing/compose-images.js';
import { mavenObstacle } from '../../clusters/docker/testing/java.js';
import { docker, startProject, type RunningProject } from '../../clusters/docker/testing/running-project.js';
import { imageVariables } from '../../clusters/docker/testing/stand-in.js';
import { standIn as kafka } from '../../clusters/docker/testing/stand-ins/kafka.js';
import { standIn as zookeeper } from '../../clusters/docker/testing/stand-ins/zookeeper.js';
import { freePort } from '../../clusters/host/sockets.js';
import { EXIT } from '../../src/internal.js';
import { BIN, scratchFolder } from '../support/command.js';

const obstacle = (await composeObstacle()) ?? (await mavenObstacle());
const skipped = obstacle === undefined ? '' : ` (skipped: ${obstacle})`;
const { folder, file } = scratchFolder();
const STYLES = join(import.meta.dirname, '../fixtures/kafka');
const LIMIT_MS = 600_000;
const DRIVER = ['--client', 'driver.mjs', '--workload', 'log', '--nemesis', 'none'];
const PORT = await freePort();
const env: Record<string, string> = { FAULTLINE_RESULTS: folder, BROKER_PORT: String(PORT) };

/** Leaves the broker of confluent.yaml with one listener for clients, which advertises the published port. */
const ONLY_LOCALHOST = `services:
  broker:
    environment:
      KAFKA_LISTENERS: PLAINTEXT://0.0.0.0:${PORT},CONTROLLER://broker:29093
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://localhost:${PORT}
`;

async function test(compose: string, flags: readonly string[]) {
  const argv = [BIN, 'test', '--compose', compose, '--time', '10s', '--seed', '1', ...flags];
  return execa('node', argv, { cwd: STYLES, env, reject: false, all: true });
}

describe.skipIf(obstacle !== undefined)(`Kafka in a compose file${skipped}`, { timeout: LIMIT_MS }, () => {
  beforeAll(async () => void Object.assign(env, await imageVariables(kafka, zookeeper)), LIMIT_MS);

  // Several brokers must fail over for a verdict. A clean shutdown makes them do so at once, unlike a short pause.
  it.each([
    ['compose.yaml', 'terminate/one', 'clients connect to port 19092'],
    ['controller.yaml', 'terminate/one:kafka', 'Nodes without clients: controller'],
    ['confluent.yaml,companions.yaml', 'pause/one', 'clients connect to port 29092'],
    ['zookeeper.yaml', 'terminate/one:kafka', 'Nodes without clients: zoo1'],
    ['bitnami.yaml', 'terminate/one', 'clients connect to port 9092'],
  ])('%s needs no client file', async (compose, fault, choice) => {
    const { exitCode, all } = await test(compose, ['--nemesis', fault, '--fault-length', '2s']);
    expect(exitCode, all).toBe(EXIT.valid);
    expect(all).toContain(choice);
    expect(all).not.toContain('set `port`');
  });

  it('keeps its records through a kill, although the file has no volume', async () => {
    const { exitCode, all } = await test('confluent.yaml', ['--nemesis', 'kill', '--fault-length', '1s']);
    expect(exitCode, all).toBe(EXIT.valid);
  });

  it('keeps a killed broker down until ZooKeeper has forgotten it', async () => {
    const { exitCode, all } = await test(
      'zookeeper.yaml',
      '--nemesis kill/one:kafka --fault-length 2s --crash-points off --time 40s'.split(' '),
    );
    expect(exitCode, all).toBe(EXIT.valid);
    expect(all).not.toContain('exited during the run');
  });

  describe('the running original gets no topic, because', () => {
    const localhost = `confluent.yaml,${file('localhost.yaml', ONLY_LOCALHOST)}`;
    let original: RunningProject | undefined;
    const topicsOfOriginal = (): Promise<string> =>
      docker('exec', `${original?.name}-broker-1`, 'kafka-topics', '--bootstrap-server', 'broker:29092', '--list');

    beforeAll(async () => {
      original = await startProject('kafka', [join(STYLES, 'confluent.yaml')], env);
      await vi.waitFor(topicsOfOriginal, { timeout: 120_000 });
    }, LIMIT_MS);
    afterEach(async () => expect((await topicsOfOriginal()).trim()).toBe(''), LIMIT_MS);
    afterAll(() => original?.[Symbol.asyncDispose](), LIMIT_MS);

    it.each([
      ['an inner name', 'confluent.yaml'],
      ['only localhost', localhost],
    ])('the built-in client stays in the copy of a broker that advertises %s', async (_, compose) => {
      const { exitCode, all } = await test(compose, ['--nemesis', 'none']);
      expect(exitCode, all).toBe(EXIT.valid);
    });

    it('a driver with a native module is led to the copy by the inner listener', async () => {
      const { exitCode, all } = await test('confluent.yaml', DRIVER);
      expect(exitCode, all).toBe(EXIT.valid);
    });

    it('a driver that is sent to localhost is refused', async () => {
      const { exitCode, all } = await test(localhost, DRIVER);
      expect(exitCode, all).toBe(EXIT.usage);
      expect(all).toContain(`a client tried to connect to localhost:${PORT}`);
    });
  });
});
