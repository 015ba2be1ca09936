import { mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { connectEngine } from '../clusters/docker/engine/connect.js';
import { composeObstacle } from '../clusters/docker/testing/compose-images.js';
import { imageVariables } from '../clusters/docker/testing/stand-in.js';
import { standIn } from '../clusters/docker/testing/stand-ins/etcd.js';
import { showCount } from '../src/text.js';
import { ContainerUsage } from './container-usage.js';
import { duringLoad, type LoadUsage } from './during-load.js';
import { optionOf } from './whole-process.js';

const PROJECT = fileURLToPath(new URL('../../examples/compose/etcd', import.meta.url));
const SYSTEM = 'etcd';

/** The parts, by the ends of their containers' names. */
const PARTS: readonly (readonly [name: RegExp, part: string])[] = [
  [/-etcd\d$/, SYSTEM],
  [/-holder$/, 'agents'],
  [/-power-\w+$/, 'power layers'],
  [/-clock-\w+$/, 'clock helpers'],
  [/-names-\w+$/, 'name server'],
];

/**
 * Compares the processor time of faultline and all its containers with that of etcd, during the first minute of load of
 * a default compose run. `--seconds=N` measures longer, up to the whole load. The time of etcd includes its health
 * checks. The Docker engine is not counted on either side.
 */
export async function benchComposeLoad(
  print: (line: string) => void = (line) => void process.stdout.write(`${line}\n`),
): Promise<void> {
  const obstacle = await composeObstacle();
  if (obstacle !== undefined) return print(`a compose run: skipped: ${obstacle}`);
  const { docker, isHere } = await connectEngine();
  if (!isHere) return print('a compose run: skipped: the engine is on another machine');
  const args = ['--compose', PROJECT, '--seed', optionOf('seed') ?? '1'];
  const limitMs = Number(optionOf('seconds') ?? 60) * 1000;
  const env = await imageVariables(standIn);
  const cwd = realpathSync(mkdtempSync(join(tmpdir(), 'faultline-bench-')));
  try {
    using containers = await ContainerUsage.watch(docker, cwd, partOf);
    const load = await duringLoad(args, { cwd, env, limitMs, others: () => containers.usage() });
    for (const line of linesOf(load)) print(line);
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}

function partOf(container: string): string {
  return PARTS.find(([name]) => name.test(container))?.[1] ?? 'other helpers';
}

function linesOf({ seconds, operations, faults, usage, exitCode }: LoadUsage): readonly string[] {
  const system = usage.get(SYSTEM) ?? NaN;
  const ours = [...usage].filter(([part]) => part !== SYSTEM);
  const total = ours.reduce((sum, [, used]) => sum + used, 0);
  const row = ([part, used]: readonly [string, number]): string =>
    `  ${part.padEnd(26)} ${used.toFixed(2).padStart(7)} s CPU ${(used / system).toFixed(2).padStart(6)} times etcd`;
  return [
    `a compose run on etcd: ${seconds.toFixed(0)} s of load, ${showCount(operations)} operations, ${faults} faults` +
      (exitCode === undefined ? '' : `, exit code ${exitCode}`),
    row([SYSTEM, system]),
    ...ours.map(row),
    row(['faultline and its helpers', total]),
  ];
}
