/** Runs the followers of a log beside the clients. They have their own interpreter, so no pause disconnects them. */
import { clientNodes } from '../../../src/control/cluster.js';
import { pending } from '../../../src/generator/ask.js';
import type { Generator } from '../../../src/generator/index.js';
import { withoutBigints } from '../../../src/history/data.js';
import { FOLLOWERS, LONGEST_FOLLOWER_PAUSE_MS, SILENT_FOLLOWER } from '../../../src/history/log/followers.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import { FollowerSilences } from './follower-silences.js';
import { gated } from './gates.js';
import { interceptRestarts } from './intercept-restarts.js';
import { interpret } from './interpreter.js';
import type { RunParts } from './provision.js';
import { clientSettings, type Recording } from './recording.js';

/** A client may name its connection after its process, so these numbers must differ from those of the load. */
const FIRST_PROCESS = 1_000_000_000;
const WAIT_MS = 100;

/** Does `work`, during which the followers run if the plan has any. */
export async function withFollowers(recording: Recording, work: () => Promise<void>): Promise<void> {
  const { followers } = recording.parts;
  if (followers === undefined) return work();
  const over = new AbortController();
  const silences = watchSilences(recording);
  const following = follow(recording, followers, silences, AbortSignal.any([over.signal, recording.halted]));
  following.catch((error: unknown) => recording.halt(error));
  try {
    await work();
    await awaitSilentFollowers(recording, silences);
  } finally {
    over.abort(new Error('the followers are no longer needed'));
    await following;
  }
}

function watchSilences({ run }: Recording): FollowerSilences {
  const silences = new FollowerSilences(clientNodes(run.cluster).length);
  for (const node of run.cluster.nodes)
    interceptRestarts(node, (restart) => {
      silences.noteRestart(node.name);
      return restart();
    });
  return silences;
}

/** A follower that is behind gets the time to recover, and then the time for one more poll. */
async function awaitSilentFollowers(recording: Recording, silences: FollowerSilences): Promise<void> {
  const { run, recorder, halted, answerMs } = recording;
  const sinceNs = run.clock.now();
  const lateMs = (): number => (run.clock.now() - sinceNs) / NS_PER_MS - recording.livenessBoundMs;
  while (recording.goesOn && !recording.isViolated && silences.isAnyBehind(sinceNs)) {
    const silent = silences.silentFor(recording.livenessBoundMs, sinceNs);
    for (const note of silent) recorder.note('runner', SILENT_FOLLOWER, note);
    if (silent.length > 0 || lateMs() > LONGEST_FOLLOWER_PAUSE_MS + answerMs) return;
    await run.clock.sleep(WAIT_MS, halted).catch(() => undefined);
  }
}

async function follow(
  recording: Recording,
  followers: NonNullable<RunParts['followers']>,
  silences: FollowerSilences,
  signal: AbortSignal,
): Promise<void> {
  const { plan, run, recorder } = recording;
  const nodes = clientNodes(run.cluster).length;
  const ownRun = { ...run, concurrency: 2 * nodes, operations: followers.operations };
  const load = followers.generator(ownRun);
  const settings = clientSettings(ownRun, plan.callTimeoutMs);
  await interpret({
    ...settings,
    generator: outsideSteering(yieldingToShutdowns(load, recording), recording),
    openClient: ({ thread, process }, limit) =>
      settings.openClient({ thread, process: FIRST_PROCESS + process }, limit),
    interceptor: () => undefined,
    record: (event) => {
      const op = { ...recorder.note(FOLLOWERS, 'event', event), ...event, value: withoutBigints(event.value) };
      silences.observe(op);
      return op;
    },
    signal,
  });
}

/** A server that shuts down may wait for its open watches until it is killed, so the followers hang up meanwhile. */
function yieldingToShutdowns(load: Generator, { parts, activity }: Recording): Generator {
  const graceful = parts.nemeses.filter(({ needs }) => needs.includes('terminate'));
  return gated(load, (rest, context) => {
    const next = rest.next(context);
    const hangsUp = next.kind === 'op' && graceful.some(({ name }) => activity.isBusy(name));
    return hangsUp ? { ...next, op: { ...next.op, connection: 'new' } } : next;
  });
}

/** A steered election decides which node gets which writes, and further ones would spoil that. */
function outsideSteering(load: Generator, { parts, activity }: Recording): Generator {
  const isSteered = (): boolean => parts.nemeses.some(({ name, steers }) => steers === true && activity.hasFault(name));
  return gated(load, (rest, context) =>
    isSteered() ? pending(rest, context.time + WAIT_MS * NS_PER_MS) : rest.next(context),
  );
}
