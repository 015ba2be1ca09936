import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { namespaces } from '../../clusters/local/namespaces/enclosure.js';
import type { Op } from '../../src/internal.js';
import { faultline, scratchFolder } from '../support/command.js';

const { folder } = scratchFolder();

beforeEach(({ skip }) => {
  const support = namespaces.support();
  if (!support.ok) skip(support.why);
  if (!existsSync('/usr/lib/rabbitmq/bin/rabbitmq-server')) skip('the package rabbitmq-server is not installed');
});

/** Runs a test, and returns its exit code, its output and a function that reads its files. */
async function test(name: string, options: string) {
  const argv = `test --system rabbitmq --name ${name} ${options}`.split(' ');
  const { exitCode, stdout, stderr } = await faultline(...argv, '--results', folder);
  const read = (path: string): string => readFileSync(join(folder, name, 'latest', path), 'utf8');
  return { exitCode, output: `${stdout}\n${stderr}`, read };
}

function checkExactlyOnce(name: string) {
  return faultline('check', join(folder, name, 'latest'), '--promise', 'exactly-once', '--json');
}

/** Whether a message came in a call that began after the message was acknowledged. A drain acknowledges too. */
function deliversAfterAck(history: string): boolean {
  const acknowledgedAt = new Map<unknown, number>();
  const beganAt = new Map<unknown, number>();
  for (const line of history.trim().split('\n')) {
    const { index, process, type, f, value } = JSON.parse(line) as Op;
    if (type === 'invoke') beganAt.set(process, index);
    if (type !== 'ok' || !['dequeue', 'drain', 'ack'].includes(f)) continue;
    for (const message of [value].flat()) {
      const earlier = acknowledgedAt.get(message);
      if (f !== 'ack' && earlier !== undefined && earlier < (beganAt.get(process) ?? 0)) return true;
      if (f !== 'dequeue' && earlier === undefined) acknowledgedAt.set(message, index);
    }
  }
  return false;
}

describe.concurrent('RabbitMQ', { timeout: 600_000 }, () => {
  it('loses a member in a partition and takes it back, and is not exactly-once if an ack was lost', async () => {
    // This seed stalls the links. A reset would end the connections before their timeout.
    const options = '--seed 2 --nemesis partition/leader --fault-length 15s --time 20s --concurrency 36 --rate 300';
    const { exitCode, output, read } = await test('quorum', options);
    expect(exitCode, output).toBe(0);
    // The queue is declared at n1, which is therefore its first leader.
    for (const node of ['n2', 'n3'])
      expect(read(`nodes/${node}/log/rabbitmq.log`)).toMatch(/rabbit@n1 down: net_tick_timeout.*node rabbit@n1 up/s);
    expect(read('history.ndjson')).toMatch(/"f":"leader","value":\{"node":"n[23]"/);
    // A leader without a term would be marked as counted.
    expect(read('history.ndjson')).toMatch(/"node":"n[23]","term":"\d+"(?!,"counted")/);
    expect(JSON.parse(read('plan.json'))).toHaveProperty('oneLeaderPerTerm');
    expect(read('results.json')).toMatch(/the queue lost none of [\d,]+ confirmed messages/);
    expect(read('history.ndjson')).toMatch(/"type":"ok","f":"ack"/);

    // Nearly always, the partition catches a client between a dequeue and its ack. The history shows whether it did.
    const hasDuplicate = deliversAfterAck(read('history.ndjson'));
    const strict = await checkExactlyOnce('quorum');
    expect(strict.exitCode, strict.stdout).toBe(hasDuplicate ? 1 : 0);
    expect(/"kind": ?"duplicate"/.test(strict.stdout)).toBe(hasDuplicate);
  });

  it('loses confirmed messages when autoheal discards one side of a mirrored queue', { tags: 'long' }, async () => {
    const { exitCode, output, read } = await test(
      'mirrored',
      '--seed 1 -o queue=mirrored -o partitions=autoheal --nodes 2 --nemesis partition/one-node --time 22s',
    );
    expect(exitCode, output).toBe(1);
    expect(JSON.parse(read('plan.json'))).not.toHaveProperty('oneLeaderPerTerm');
    expect(read('results.json'), output).toMatch(/the queue was drained without delivering them.*it was cut off/);
  });
});
