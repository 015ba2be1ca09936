import type { Node } from '../../src/control/cluster.js';
import { messageOf } from '../../src/errors.js';
import type { Op } from '../../src/history/op.js';
import { whyUnreachable } from '../../src/plugin/reach.js';
import type { Run } from '../../src/plugin/run-context.js';
import { whoLeads } from '../../src/plugin/who-leads.js';
import type { Workload } from '../../src/plugin/workload.js';
import { waitUntil } from '../../src/time/wait.js';
import { nodeOfThread } from '../run/record/recording.js';
import { reviveNodes } from '../run/record/run-nodes.js';
import { failure, notChecked, ok, type Finding } from './finding.js';
import type { Trial } from './trial.js';

const OPERATIONS = 80;
const CLIENTS = 20;
/** Connections and processes that may remain after so many clients: pools of libraries keep a few. */
const SPARE = CLIENTS / 2;
/** Why what is lost or done twice cannot be told. */
export const WRONG = 'the answers were wrong before any fault';

/** Each operation of the workload succeeds at least once on healthy nodes. */
export async function checkOperations(trial: Trial, workload: Workload): Promise<Finding> {
  const completions = await trial.perform({ count: OPERATIONS });
  const known = trial.run.system.client.operations;
  const required = Object.keys(workload.operations).filter(
    (f) => workload.optional?.includes(f) !== true || known?.includes(f) !== false,
  );
  const never = required.filter((f) => !completions.some((op) => op.f === f && op.type === 'ok'));
  if (never.length === 0)
    return ok(
      'operations',
      required.map((f) => `${f} ${completions.filter((op) => op.f === f && op.type === 'ok').length}`).join(', ') +
        ' succeeded',
    );
  const error = completions.find((op) => never.includes(op.f))?.error;
  return failure(
    'operations',
    `${never.join(', ')} never succeeded on healthy ` +
      `nodes${error === undefined ? '' : `: ${error.message ?? error.code}`}`,
    'Try that request by hand against a node, for example one of faultline test --nemesis none.',
  );
}

/** Clients that are closed leave no connection and no process behind. */
export async function checkClosing(trial: Trial, signal: AbortSignal): Promise<Finding> {
  const { run } = trial;
  const openMs = 5000 + (run.system.client.startMs?.(run) ?? 0);
  const before = resources();
  for (let i = 0; i < CLIENTS; i++) {
    const client = await run.system.client.open(
      { thread: 0, process: 0, node: nodeOfThread(trial.run, 0) },
      run,
      run.clock.within(openMs, signal),
    );
    await client[Symbol.asyncDispose]();
  }
  for (let tries = 0; tries < 20 && resources() - before >= SPARE; tries++) await run.clock.sleep(100, signal);
  const left = resources() - before;
  if (left < SPARE) return ok('closing', `${CLIENTS} clients were opened and closed, and nothing was left open`);
  return failure(
    'closing',
    `${CLIENTS} clients were opened and closed, and ${left} connections or processes are still there`,
    'End the connection in close: (connection) => ...',
  );
}

function resources(): number {
  return process.getActiveResourcesInfo().filter((name) => /^(TCPSocketWrap|TLSWrap|PipeWrap|ProcessWrap)$/.test(name))
    .length;
}

/** What nobody answers has an unknown outcome, ends at its deadline, and is done at most once. */
export async function checkTimeouts(trial: Trial, workload: Workload): Promise<readonly Finding[]> {
  await Promise.all(trial.nodes.map((node) => node.signal('SIGSTOP')));
  let unanswered: readonly Op[];
  try {
    unanswered = await trial.perform({ count: 2 * trial.run.concurrency, together: true });
  } finally {
    await Promise.all(trial.nodes.map((node) => node.signal('SIGCONT')));
  }
  await trial.perform({ count: 2 * trial.run.concurrency });
  const refusal = trial.wrong ? undefined : await trial.settle();
  return [
    doubtOf(trial, unanswered, refusal),
    deadlineOf(trial),
    trial.wrong ? notChecked('retries', WRONG) : await retriesOf(trial, workload, unanswered),
  ];
}

function doubtOf({ run }: Trial, unanswered: readonly Op[], refusal: string | undefined): Finding {
  const { readOnly = ['read'] } = run.system.client;
  const changes = unanswered.filter(({ f }) => !readOnly.includes(f));
  const answered = unanswered.find(({ type }) => type === 'ok');
  if (answered !== undefined)
    return failure(
      'time-outs',
      `${answered.f} succeeded while every node was paused`,
      'Does it wait for the answer of the database? If it does, a process of that node was not paused: ' +
        'its children must not leave it.',
    );
  const certain = changes.find(
    ({ type, error }) =>
      type === 'fail' &&
      (error?.code === 'timeout' || /time.?out|abort/i.test(error?.message ?? '')) &&
      error?.code !== 'open-failed',
  );
  if (certain !== undefined)
    return failure(
      'time-outs',
      `${certain.f} got no answer and was called failed (${certain.error?.message ?? ''}): it may still take effect`,
      'Let isDefinite be true only for refusals, and throw failed(...) only for them.',
    );
  if (refusal !== undefined)
    return failure(
      'time-outs',
      `after the pause ${refusal}`,
      'A new client follows each unknown outcome: does connect open a new connection, ' +
        'and does close end the old one, with what it had begun?',
    );
  const doubtful = changes.filter(({ type }) => type === 'info').length;
  return doubtful > 0
    ? ok('time-outs', `${doubtful} changes that paused nodes did not answer have an unknown outcome`)
    : notChecked('time-outs', 'no change reached a paused node');
}

function deadlineOf({ unheeded, overdue }: Trial): Finding {
  if (unheeded.size === 0 && overdue === 0)
    return notChecked(
      'deadlines',
      'no operation was at work at its deadline: all had ended before, also while the nodes were paused',
    );
  if (unheeded.size === 0) return ok('deadlines', 'every operation ended at its signal');
  return failure(
    'deadlines',
    `${[...unheeded].join(', ')} went on after the deadline`,
    'Hand the signal on (fetch(url, { signal })), or end the connection when it is aborted.',
  );
}

async function retriesOf(trial: Trial, { name }: Workload, unanswered: readonly Op[]): Promise<Finding> {
  const complaint = await trial.complaint();
  if (complaint !== undefined)
    return failure(
      'retries',
      `after the pause: ${complaint}`,
      'Does the client library repeat requests by itself? Switch that off, or give requests an id by which the ' +
        'database knows them again.',
    );
  if (name === 'register')
    return notChecked(
      'retries',
      'a register does not show whether a write was done twice; the workloads append and counter do',
    );
  if (!unanswered.some(({ type }) => type === 'info')) return notChecked('retries', 'no outcome was unknown');
  return ok('retries', 'operations with an unknown outcome took effect at most once');
}

/** A node that is gone is noticed at once, and what was meant for it has failed. */
export async function checkUnreachable(trial: Trial): Promise<readonly Finding[]> {
  const node = nodeOfThread(trial.run, 0);
  await node.signal('SIGKILL');
  const escaped = await stillReachable(trial, node);
  if (escaped !== undefined)
    return [
      failure(
        'stopping',
        `${node.name} still takes connections on its port ${escaped} after its program was killed`,
        'The program has to stay in the foreground, and what it needs has to be started by it: ' +
          'no daemon, no service manager.',
      ),
    ];
  const stopping = ok('stopping', 'nothing answers on the ports of a node whose program was killed');
  // The first may find its old connection broken, and end as unknown.
  const [, ...completions] = await trial.perform({ count: 8, thread: 0 });
  const hung = completions.find(
    ({ error }) => error?.code === 'timeout' || /no client within/.test(error?.message ?? ''),
  );
  if (hung !== undefined)
    return [
      stopping,
      failure(
        'unreachable',
        `${hung.f} waited for its deadline when its node was gone`,
        'Switch off the reconnecting and queueing of the client library, so that it says at once that nobody listens.',
      ),
    ];
  const doubtful = completions.find(({ type }) => type === 'info');
  if (doubtful !== undefined)
    return [
      stopping,
      failure(
        'unreachable',
        `${doubtful.f} ended as unknown though its node was gone before it began (${doubtful.error?.message ?? ''})`,
        'Nothing can have come of it: isDefinite: neverConnected says so.',
      ),
    ];
  return [
    stopping,
    ok(
      'unreachable',
      completions.some(({ type }) => type === 'ok')
        ? 'clients turn to another node at once'
        : 'operations on a node that is gone fail at once',
    ),
  ];
}

async function stillReachable({ run }: Trial, node: Node): Promise<string | undefined> {
  // Where ports are forwarded, somebody else takes the connections.
  if (run.cluster.provider !== 'local') return undefined;
  for (const port of run.system.ports) if ((await whyUnreachable(node.endpoint(port))) === undefined) return port;
  return undefined;
}

/**
 * What was acknowledged is there after all programs have ended, in order (SIGTERM) or not (SIGKILL), and were started
 * again.
 */
export async function checkRestart(trial: Trial, how: 'SIGTERM' | 'SIGKILL', signal: AbortSignal): Promise<Finding> {
  const [check, what] =
    how === 'SIGTERM'
      ? (['restart', 'a clean restart of all nodes'] as const)
      : (['kill', 'a kill of all nodes'] as const);
  await Promise.all(trial.nodes.map((node) => node.signal(how)));
  const [trouble] = await reviveNodes(trial.run, signal);
  if (trouble !== undefined)
    return failure(
      check,
      `after ${what}: ${trouble}`,
      'The same command line has to start a node again on the data that it left.',
    );
  await trial.perform({ count: 4 * trial.run.concurrency });
  const refusal = await trial.settle();
  const { durable = true } = trial.run.system;
  if (refusal !== undefined && durable)
    return failure(
      check,
      `after ${what} ${refusal}`,
      'A client has to dial again when its connection is lost, and the same command line has to start a node again ' +
        'on the data that it left.',
    );
  const surprise = durable ? '' : ', though the system says that it keeps nothing (durable: false)';
  const complaint = refusal ?? (await trial.complaint().catch(messageOf));
  if (complaint === undefined) return ok(check, `what was acknowledged is there after ${what}${surprise}`);
  if (!durable)
    return ok(
      check,
      `data is lost by ${what}, as the system says (durable: false): leave out the nemeses kill, terminate and power`,
    );
  return failure(
    check,
    `data is lost by ${what}: ${complaint}`,
    'Does it write to node.dataDir, and does it wait for the disk? If it keeps everything in ' +
      'memory, say durable: false.',
  );
}

/** Where operations succeed, a leader is known at once, or after one election. */
const ELECTION_MS = 5000;

/** The system says who leads, so that faults at the leader can find it. */
export async function checkLeader(run: Run, signal: AbortSignal): Promise<Finding> {
  let why = '';
  const find = async (): Promise<string | undefined> => {
    const found = await whoLeads(run, signal);
    why = found.why ?? '';
    return found.leader ?? undefined;
  };
  const wait = { clock: run.clock, timeoutMs: ELECTION_MS, intervalMs: 100, signal };
  const leader = await waitUntil('a leader', find, wait).catch(() => signal.throwIfAborted());
  if (typeof leader === 'string') return ok('leader', `${leader} leads, as the system says`);
  const remedy = 'Without it faults at the leader hit any node: mend status or primaries, or leave them out.';
  return failure('leader', why, remedy);
}

const SHAPES = 'compare what the operations return with the shapes in faultline reference';

/** What one node has acknowledged the others show, and every answer is one that the workload allows. */
export async function checkAnswers(trial: Trial): Promise<Finding> {
  const refusal = await trial.settle();
  const complaint = refusal === undefined ? await trial.complaint() : undefined;
  if (refusal === undefined && complaint === undefined)
    return ok(
      'answers',
      trial.nodes.length === 1
        ? 'what was written is what is read (there is one node)'
        : 'what was written through one node is read from the others',
    );
  trial.wrong = true;
  if (refusal !== undefined)
    return failure(
      'answers',
      `on healthy nodes ${refusal}`,
      trial.partlyServed ??
        'Can the database hold what the workload writes, as faultline reference shows it, ' +
          'and does every node serve its clients?',
    );
  return failure('answers', complaint ?? '', await remedyOf(trial));
}

async function remedyOf(trial: Trial): Promise<string> {
  if (trial.nodes.length === 1) return `Do they wait until the database is done? If they do, ${SHAPES}.`;
  if (trial.isRegister && !trial.shares)
    return (
      'No node shows what was written through another one. If each is a store of its own, take nodes: 1; ' +
      `otherwise ${SHAPES}.`
    );
  const promise = await trial.concede();
  if (promise !== undefined)
    return (
      `The answers do keep the promise ${promise}. If the replicas may lag behind and promise no more, say so: ` +
      `promise: () => '${promise}'. What follows is judged by that.`
    );
  if (trial.isRegister) return `Not even a weaker promise of faultline reference is kept: ${SHAPES}.`;
  return (
    'If the replicas may lag behind, leave this workload out: only register can be judged by less, with promise: ' +
    `() => 'monotonic-reads'. Otherwise ${SHAPES}.`
  );
}
