/**
 * The trial of a client whose workload has no script for one. The load begins with a few operations at one node, one at
 * a time and without faults, and the workload's checkers judge them. They stay in the history, because nothing says
 * which keys would keep them apart from the load.
 */
import { hasDisposableData } from '../../../src/control/ownership.js';
import { FaultlineError } from '../../../src/errors.js';
import { ask, DONE, pending, tell, withThread } from '../../../src/generator/ask.js';
import { withBusy } from '../../../src/generator/context.js';
import { clients, stagger, timeLimit, type Generator, type GeneratorContext } from '../../../src/generator/index.js';
import { History } from '../../../src/history/history.js';
import { DOUBTED_IN_TRIAL, REFUSED_CLIENT } from '../../../src/history/notes.js';
import type { Op } from '../../../src/history/op.js';
import { recoveryLimitMs } from '../../../src/plugin/limits.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import { stretched } from '../../../src/time/timeout-factor.js';
import { CHECK_RESULTS, identityOf } from '../../shared/trial-findings.js';
import { nodeOfThread, type Recording } from './recording.js';

const OPERATIONS = 40;
const BATCH_MS = 2000;
const RETRY_MS = 250;

/** How far the opening has got. */
interface Progress {
  rest: Generator;
  readonly events: Op[];
}

/** Returns what is left of the generator. Throws a usage error if calls keep failing or results are wrong. */
export async function playOpening(recording: Recording, work: Generator): Promise<Generator> {
  const { run, loadOver } = recording;
  const progress: Progress = { rest: work, events: [] };
  const startNs = run.clock.now();
  // The nodes may still be starting.
  while ((await playBatch(recording, progress)) && !loadOver.aborted) {
    const failure = lastingFailure(progress.events);
    if (failure === undefined) break;
    if (run.clock.now() - startNs >= patienceMs(recording, progress.events) * NS_PER_MS)
      refuse(recording, `${failure.f} failed every time: ${failure.error?.message ?? failure.error?.code}`);
    await run.clock.sleep(RETRY_MS);
  }
  if (recording.goesOn) await checkResults(recording, History.from(progress.events));
  return progress.rest;
}

/** Returns whether the generator had any operations. */
async function playBatch(recording: Recording, progress: Progress): Promise<boolean> {
  const { plan, run } = recording;
  const eventsBefore = progress.events.length;
  const threads = Array.from({ length: plan.regularClients ?? run.concurrency }, (_, thread) => thread);
  const atOneNode = threads.filter((thread) => nodeOfThread(run, thread) === nodeOfThread(run, 0));
  const batch = oneAtATime(progress, progress.rest, atOneNode, OPERATIONS);
  const paced = plan.rate === 0 ? batch : stagger(1000 / plan.rate, batch);
  await recording.interpret(clients(timeLimit(stretched(BATCH_MS), paced)));
  return progress.events.length > eventsBefore;
}

/** Ends early if the generator has nothing for these threads. Only events move `progress`, so polls have no effect. */
function oneAtATime(progress: Progress, work: Generator, threads: readonly number[], left: number): Generator {
  const self: Generator = {
    next(context: GeneratorContext) {
      if (context.free.length < context.threads.length) return pending(self);
      if (left === 0) return DONE;
      const others = (thread: unknown): boolean => !threads.includes(Number(thread));
      const next = ask(work, withBusy(context, others));
      if (next.kind === 'done') return DONE;
      if (next.kind === 'pending')
        return next.until === undefined ? DONE : pending(oneAtATime(progress, next.rest, threads, left), next.until);
      if (others(next.op.thread ?? 0)) return DONE;
      const rest = oneAtATime(progress, next.rest, threads, left - 1);
      return { kind: 'op', op: withThread(next.op, next.op.thread ?? 0), rest };
    },
    update(context, event) {
      progress.events.push(event);
      progress.rest = tell(work, context, event);
      return oneAtATime(progress, progress.rest, threads, left);
    },
  };
  return self;
}

/** The last call of an operation that has only ended with errors. A timeout is none: the call may wait for another. */
function lastingFailure(events: readonly Op[]): Op | undefined {
  const isError = ({ type, error }: Op): boolean =>
    type === 'info' ? error?.code !== 'timeout' : error?.code === 'open-failed';
  const completions = events.filter(({ type }) => type !== 'invoke');
  const byOperation = Map.groupBy(completions, ({ f }) => f).values();
  return byOperation.find((calls) => calls.every(isError))?.at(-1);
}

/** New nodes that have not answered yet get as long as after a fault. */
function patienceMs({ run, livenessBoundMs }: Recording, events: readonly Op[]): number {
  const mayBeStarting = hasDisposableData(run.cluster) && !events.some(({ type }) => type === 'ok');
  return mayBeStarting ? livenessBoundMs : stretched(recoveryLimitMs(run.system));
}

/** A checker may miss the final reads, so a finding that need not stand is only noted for the final check. */
async function checkResults(recording: Recording, history: History): Promise<void> {
  const findings = (await recording.parts.judgeOpening?.(history)) ?? [];
  const proof = findings.find(({ stands }) => stands)?.finding;
  if (proof !== undefined) refuse(recording, proof.brief ?? proof.message);
  const doubted = findings.map(({ finding }) => identityOf(finding));
  if (doubted.length > 0) recording.recorder.note('runner', DOUBTED_IN_TRIAL, doubted);
}

function refuse({ recorder }: Recording, finding: string): never {
  const message = `in the trial, with one call at a time and no faults: ${finding}`;
  recorder.note('runner', REFUSED_CLIENT, message);
  throw new FaultlineError('bad-client', message, { kind: 'usage', hint: CHECK_RESULTS });
}
