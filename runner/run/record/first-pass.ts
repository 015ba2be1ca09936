/** Plays the calm of a workload that judges it before any fault. See `Workload.firstPass`. */
import { clients } from '../../../src/generator/index.js';
import { JUDGED } from '../../../src/history/notes.js';
import type { Director } from '../../../src/plugin/director.js';
import type { Run } from '../../../src/plugin/system.js';
import type { FirstPass } from '../../../src/plugin/workload.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import { budgetLeftMs } from '../../store/budget.js';
import { direct } from './directed.js';
import { needsMoreCalm } from './longer-calm.js';
import type { Recording } from './recording.js';
import { onRegularClients, regularRun } from './regular-clients.js';

/** The load pauses for a look for suspects after this long, and then at ever longer intervals. */
const LOOKS = { firstMs: 2000, growth: 3, mostMs: 60_000 };
/** The rest of the load begins with this much of the calm, to learn how the system usually serves. */
const LEFT_CALM_MS = 500;
/** Judging may take this share of what is left of --budget. */
const BUDGET_SHARE = 0.5;

/** Returns false if nothing is left to test. Only the time of the load counts for --time, and not that of judging. */
export async function playFirstPass(recording: Recording, pass: FirstPass): Promise<boolean> {
  await playLoad(recording, pass);
  // Without faults, the rest of the run is the rest of the first pass.
  if (recording.nemeses.size === 0 || recording.loadOver.aborted) return true;
  return await ask(recording, (run, director) => pass.judge(run, director, BUDGET_SHARE * leftMs(recording)));
}

async function playLoad(recording: Recording, pass: FirstPass): Promise<void> {
  const lengthMs = lengthOf(recording);
  for (let lookMs = LOOKS.firstMs; 2 * lookMs <= lengthMs && lookMs <= LOOKS.mostMs; lookMs *= LOOKS.growth) {
    await playUntil((playedMs) => playedMs >= lookMs, recording, pass);
    if (recording.loadOver.aborted) return;
    if (!(await ask(recording, (run, director) => pass.look(run, director, lookMs)))) return;
  }
  if (recording.nemeses.size === 0 || lengthMs <= 0) return;
  await playUntil((playedMs) => playedMs >= lengthMs && !needsMoreCalm(recording, playedMs), recording, pass);
}

/** The answer is true if there is no time to ask, or if the run ends before there is one. */
async function ask(recording: Recording, work: (run: Run, director: Director) => Promise<boolean>): Promise<boolean> {
  if (leftMs(recording) === 0) return true;
  const { clock } = recording.run;
  const startNs = clock.now();
  let answer = true;
  await direct(recording, async (run, director) => {
    answer = await work(run, director);
  });
  recording.recorder.note('runner', JUDGED, Math.floor((clock.now() - startNs) / NS_PER_MS));
  return answer;
}

function leftMs({ plan, run }: Recording): number {
  return budgetLeftMs(plan, run.clock.now());
}

/** A script has its own times. */
function lengthOf({ plan, nemeses }: Recording): number {
  if (plan.script !== undefined) return 0;
  return nemeses.size === 0 ? plan.timeMs : (plan.calmMs ?? 0) - LEFT_CALM_MS;
}

async function playUntil(isOver: (playedMs: number) => boolean, recording: Recording, pass: FirstPass): Promise<void> {
  const { plan, run, loadOver, firstPassMs: earlierMs } = recording;
  const startNs = run.clock.now();
  const playedMs = (): number => earlierMs + (run.clock.now() - startNs) / NS_PER_MS;
  const mustEnd = (): boolean => loadOver.aborted || leftMs(recording) === 0 || isOver(playedMs());
  await recording.interpret(
    clients(onRegularClients(plan, pass.load(regularRun(plan, recording.steeredRun), mustEnd))),
  );
  recording.firstPassMs = playedMs();
}
