// The Java client of examples/kafka/, on three brokers with safe settings.
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { composeObstacle } from '../../clusters/docker/testing/compose-images.js';
import { mavenObstacle } from '../../clusters/docker/testing/java.js';
import { imageVariables } from '../../clusters/docker/testing/stand-in.js';
import { standIn } from '../../clusters/docker/testing/stand-ins/kafka.js';
import { titled } from '../../clusters/shared/links/testing/obstacle.js';
import { EXIT } from '../../src/internal.js';
import { BIN, scratchFolder } from '../support/command.js';
import { javaClientImage, javaProjectIn } from '../fixtures/kafka/java-client.js';
import { longerRuns } from '../support/long-runs.js';

const PROJECT = join(import.meta.dirname, '../fixtures/kafka/compose.yaml');
const CHECKS = ['-Dmaven.compiler.failOnWarning', 'compile', 'com.spotify.fmt:fmt-maven-plugin:2.29:check'];
const VERSION = '3.8.0';
const RUN = { timeout: 1_200_000 };

const withoutMaven = await mavenObstacle();
const { folder } = scratchFolder();

async function test(seeksBack: boolean, ...options: string[]) {
  const client = `image:${await javaClientImage(folder, VERSION, seeksBack)}`;
  const words = [BIN, 'test', '--compose', PROJECT, '--client', client, ...options];
  const env = await imageVariables(standIn);
  const { exitCode, all } = await execa(process.execPath, words, { cwd: folder, env, reject: false, all: true });
  return { exitCode, output: all.replaceAll(/\s+/g, ' ') };
}

describe.skipIf(withoutMaven)(titled("Kafka's Java client", withoutMaven), { timeout: 600_000 }, () => {
  it('passes the formatter and the linter', async () => {
    const { exitCode, all } = await execa('mvn', ['-q', '-B', ...CHECKS], {
      cwd: javaProjectIn(folder),
      reject: false,
      all: true,
    });
    expect(exitCode, all).toBe(0);
  });
});

longerRuns(withoutMaven ?? (await composeObstacle()), () => {
  it('skips records after an abort, in a default run (KAFKA-17582)', RUN, async () => {
    const { exitCode, output } = await test(false);
    expect(exitCode, output).toBe(EXIT.invalid);
    expect(output).toContain('did not go back after an abort');
  });

  // About one fault in ten lets such a request arrive at the right moment, and the run has fifty.
  it('ends the wrong transaction if a commit or an abort comes late (KAFKA-17754)', RUN, async () => {
    const faults = ['--nemesis', 'connection/held-request', '--fault-length', '3s'];
    const { exitCode, output } = await test(true, ...faults, '--time', '420s');
    expect(exitCode, output).toBe(EXIT.invalid);
    expect(output).toContain('KAFKA-17754');
  });

  it('processes every record exactly once if it seeks back, and no request comes late', RUN, async () => {
    const { exitCode, output } = await test(true, '--nemesis', 'kill', '--time', '60s', '--promise', 'exactly-once');
    expect(exitCode, output).toBe(EXIT.valid);
  });
});
