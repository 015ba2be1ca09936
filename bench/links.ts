import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readHistory } from '../runner/formats/read-history.js';
import { EXIT, LINK_MODES, NS_PER_MS, realClock, type LinkMode } from '../src/internal.js';
import { median } from './median.js';

const ROUNDS = 5;
const BIN = join(import.meta.dirname, '../../bin/faultline.js');

/** Each returns milliseconds. */
const MEASURES: Readonly<Record<string, (links: LinkMode, cwd: string) => Promise<number>>> = {
  'operation without faults': async (links, cwd) => {
    test(cwd, '--links', links, '--nemesis', 'none', '--time', '2s');
    const { ops } = await readHistory(join(cwd, 'results/latest/history.ndjson'));
    const invoked = new Map<unknown, number>();
    return median(
      ops.flatMap(({ type, process, time }) => {
        if (type === 'invoke') invoked.set(process, time);
        return type === 'ok' ? (time - (invoked.get(process) ?? NaN)) / NS_PER_MS : [];
      }),
    );
  },
  // Both inject the same faults. With `all`, packets would have more of them to heal.
  'verdict of a 2 s run': async (links, cwd) => {
    const clock = realClock();
    test(cwd, '--links', links, '--nemesis', 'partition,kill', '--time', '2s');
    return clock.now() / NS_PER_MS;
  },
};

/** Compares packets with relays on five Paxos nodes. They take turns, so that other load affects both alike. */
export async function benchLinks(): Promise<void> {
  const cwd = mkdtempSync(join(tmpdir(), 'faultline-links-'));
  try {
    process.stdout.write(`links: packets against relays, median of ${ROUNDS} runs\n`);
    if (spawnSync(process.execPath, [BIN, 'plan', '--links', 'packets'], { cwd }).status !== 0)
      return void process.stdout.write('  skipped: this machine has no namespaces; see faultline doctor\n');
    for (const [label, measure] of Object.entries(MEASURES)) {
      const samples: Record<LinkMode, number[]> = { packets: [], relays: [] };
      for (let round = 0; round < ROUNDS; round++)
        for (const links of LINK_MODES) samples[links].push(await measure(links, cwd));
      const [packets, relays] = [median(samples.packets), median(samples.relays)];
      const figures = `${packets.toFixed(1)} ms against ${relays.toFixed(1)} ms  ${(packets / relays).toFixed(2)} x`;
      process.stdout.write(`  ${label.padEnd(28)} ${figures}\n`);
    }
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

function test(cwd: string, ...flags: readonly string[]): void {
  const { status, stderr } = spawnSync(process.execPath, [BIN, 'test', '--seed=1', ...flags], {
    cwd,
    encoding: 'utf8',
  });
  if (status !== EXIT.valid && status !== EXIT.unknown) throw new Error(`test ${flags.join(' ')} failed: ${stderr}`);
}
