import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import { FILES } from '../runner/store/run-folder.js';
import { COMMAND, optionOf } from './whole-process.js';

/** The processor seconds that each part has used so far, by its name. */
export type Usage = ReadonlyMap<string, number>;

/** What a run used during its load. */
export interface LoadUsage {
  readonly seconds: number;
  readonly operations: number;
  readonly faults: number;
  readonly usage: Usage;
  /** Undefined if the run was interrupted. */
  readonly exitCode: number | undefined;
}

export interface Watched {
  /** The run's working directory. */
  readonly cwd: string;
  readonly env?: Readonly<Record<string, string>>;
  /** Measures other parts than the controller. It is called all through the run. */
  readonly others?: () => Usage;
  /** After this much load, the measurement ends and the run is interrupted. */
  readonly limitMs?: number;
}

export const CONTROLLER = 'faultline';
const LOOK_MS = 50;
const TICKS_PER_SECOND = 100;

/** Runs `faultline test`, and measures its load. `--command=PATH` selects another build's bin/faultline.js. */
export async function duringLoad(args: readonly string[], watched: Watched): Promise<LoadUsage> {
  const { cwd, env, others, limitMs = Infinity } = watched;
  const child = execa(process.execPath, [optionOf('command') ?? COMMAND, 'test', ...args], {
    cwd,
    env: { ...env, NODE_EXTRA_CA_CERTS: undefined },
    reject: false,
  });
  const latest = join(cwd, 'results', 'latest');
  const usageOnce = async (isDue: (phases: readonly string[]) => boolean) => {
    while (!isDue(phasesIn(latest))) {
      if ((child.nodeChildProcess.exitCode ?? child.nodeChildProcess.signalCode) !== null)
        throw new Error((await child).stderr);
      others?.();
      await sleep(LOOK_MS);
    }
    return { atMs: performance.now(), usage: new Map([[CONTROLLER, secondsOf(child.pid)], ...(others?.() ?? [])]) };
  };
  const start = await usageOnce((phases) => phases.includes('load'));
  const isOver = (phases: readonly string[]): boolean => phases.at(-1) !== 'load';
  const end = await usageOnce((phases) => isOver(phases) || performance.now() - start.atMs >= limitMs);
  const counts = countsIn(latest);
  const isCut = !isOver(phasesIn(latest));
  if (isCut) child.kill('SIGINT');
  const { exitCode } = await child;
  return {
    seconds: (end.atMs - start.atMs) / 1000,
    usage: new Map([...end.usage].map(([name, used]) => [name, used - (start.usage.get(name) ?? 0)])),
    ...counts,
    exitCode: isCut ? undefined : exitCode,
  };
}

function phasesIn(folder: string): readonly string[] {
  const path = join(folder, FILES.log);
  const log = existsSync(path) ? readFileSync(path, 'utf8') : '';
  return log.match(/(?<=^ *[\d.]+ phase )\w+$/gm) ?? [];
}

function countsIn(folder: string): Pick<LoadUsage, 'operations' | 'faults'> {
  const history = readFileSync(join(folder, FILES.history), 'utf8');
  const [, fromLoad = ''] = history.split('"f":"phase","value":"load"');
  const [load = ''] = fromLoad.split('"f":"phase"', 1);
  return {
    operations: load.match(/"process":\d+,"type":"invoke"/g)?.length ?? 0,
    faults: load.match(/"type":"invoke","f":"start"/g)?.length ?? 0,
  };
}

/** The user and system time of all threads of a process, and of the children that it has waited for. */
function secondsOf(pid: number | undefined): number {
  const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
  const times = stat.slice(stat.lastIndexOf(') ')).split(' ').slice(12, 16);
  return times.reduce((sum, ticks) => sum + Number(ticks), 0) / TICKS_PER_SECOND;
}
