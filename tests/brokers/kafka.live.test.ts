// @module-tag heavy
// The built-in client on real brokers. tests/brokers/kafka-styles.live.test.ts has the styles of compose file.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { composeObstacle } from '../../clusters/docker/testing/compose-images.js';
import { mavenObstacle } from '../../clusters/docker/testing/java.js';
import { docker, startProject, type RunningProject } from '../../clusters/docker/testing/running-project.js';
import { imageVariables } from '../../clusters/docker/testing/stand-in.js';
import { standIn as kafka } from '../../clusters/docker/testing/stand-ins/kafka.js';
import { standIn as kafka4 } from '../../clusters/docker/testing/stand-ins/kafka4.js';
import { EXIT } from '../../src/internal.js';
import { BIN, scratchFolder } from '../support/command.js';
import { ROOT } from '../support/doc-commands.js';

const obstacle = (await composeObstacle()) ?? (await mavenObstacle());
const skipped = obstacle === undefined ? '' : ` (skipped: ${obstacle})`;
const { folder } = scratchFolder();
const THREE_NODES = join(ROOT, 'examples/cases/kafka-acks-1/compose.yaml');
const LIMIT_MS = 900_000;
const env: Record<string, string> = { FAULTLINE_RESULTS: folder };

async function test(flags: readonly string[], variables = {}) {
  const options = { env: { ...env, ...variables }, reject: false, all: true } as const;
  const { exitCode, all } = await execa('node', [BIN, 'test', ...flags], options);
  return { exitCode, output: all.replaceAll(/\s+/g, ' ') };
}

describe.skipIf(obstacle !== undefined)(`Kafka${skipped}`, { timeout: LIMIT_MS }, () => {
  beforeAll(async () => void Object.assign(env, await imageVariables(kafka)), LIMIT_MS);

  it("loses records with acks=1, and the finding names the partition's leader and the cure", async () => {
    const { exitCode, output } = await test(['--compose', THREE_NODES, '-o', 'acks=1']);
    expect(exitCode, output).toBe(EXIT.invalid);
    expect(output).toMatch(/cause kafka-\d, the leader of partition p\d, acknowledged/);
    expect(output).toContain('Use acks=all');
    expect(readFileSync(join(folder, 'latest/results.json'), 'utf8')).toContain('"lost-acknowledged"');
  });

  it('keeps its records through failovers in version 4', { tags: 'long' }, async () => {
    const image = (await imageVariables(kafka4))['KAFKA4_IMAGE'];
    const { exitCode, output } = await test(['--compose', THREE_NODES], { KAFKA_IMAGE: image });
    expect(exitCode, output).toBe(EXIT.valid);
    expect(output).toMatch(/failovers: \d+ in controllers, \d+ in p0, \d+ in p1, \d+ in p2/);
  });

  describe('at the addresses of a running cluster', { tags: 'long' }, () => {
    let cluster: RunningProject | undefined;
    const containerOf = (broker: number): string => `${cluster?.name}-kafka-${broker}-1`;
    const topics = (): Promise<string> =>
      docker('exec', containerOf(1), '/opt/kafka/bin/kafka-topics.sh', '--bootstrap-server', 'kafka-1:9092', '--list');

    async function testAt(brokers: readonly number[], port: number, ...flags: string[]) {
      const format = '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}';
      const hosts = await Promise.all(brokers.map((one) => docker('inspect', '-f', format, containerOf(one))));
      return test(['--at', hosts.map((host) => `${host.trim()}:${port}`).join(','), '--time', '5s', ...flags]);
    }

    beforeAll(async () => {
      cluster = await startProject('kafka', [THREE_NODES], env);
      await vi.waitFor(topics, { timeout: 180_000 });
    }, LIMIT_MS);
    afterAll(() => cluster?.[Symbol.asyncDispose](), LIMIT_MS);

    it('is valid, and keeps no topic', async () => {
      const { exitCode, output } = await testAt([1, 2, 3], 9092);
      expect(exitCode, output).toBe(EXIT.valid);
      await expect.poll(async () => (await topics()).trim()).toBe('');
    });

    it.each([
      ['one bootstrap address', [1], 9092, [], 'the cluster has 3 brokers, but the test would have only 1'],
      ['the same broker twice', [1, 1, 2], 9092, [], /twice|same broker/],
      ["a controller's port", [1, 2, 3], 9093, [], 'takes no records at this port'],
      ['too many replicas', [1, 2, 3], 9092, ['-o', 'replication.factor=4'], '4 replicas need more than 3 brokers'],
      ['too few replicas', [1, 2, 3], 9092, ['-o', 'replication.factor=1'], 'min.insync.replicas is 2'],
    ])('refuses %s', async (_, brokers, port, flags, message) => {
      const { exitCode, output } = await testAt(brokers, port, ...flags);
      expect(output).toMatch(message);
      expect(exitCode, output).toBe(EXIT.usage);
    });
  });
});
