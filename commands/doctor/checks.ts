import type { Node } from '../../src/control/cluster.js';
import { forwarderAt } from '../../src/control/forwarders.js';
import { hintOf, isUsageError, messageOf } from '../../src/errors.js';
import { changesData } from '../../src/history/changes.js';
import type { Op } from '../../src/history/op.js';
import { whyUnreachable } from '../../src/plugin/reach.js';
import type { Run } from '../../src/plugin/system.js';
import type { Workload } from '../../src/plugin/workload.js';
import { heeding } from '../../src/time/within.js';
import { stretched } from '../../src/time/timeout-factor.js';
import { hasLocalProcesses } from '../../runner/registry/cluster-facts.js';
import { isolationHint } from '../../runner/run/record/isolation.js';
import { nodeOfThread } from '../../runner/run/record/recording.js';
import { reviveNodes } from '../../runner/run/record/run-nodes.js';
import { plural } from '../../runner/shared/text.js';
import { failure, notChecked, ok, type DoctorFinding } from './finding.js';
import { checkLosses } from './losses.js';
import type { DoctorTrial } from './trial.js';

const OPERATIONS = 80;
const OPEN_MS = 5000;
const CLIENTS = 20;
/** The number of leftover connections and processes that counts as a leak. Connection pools keep a few open. */
const SPARE = CLIENTS / 2;
/** The names under which Node lists open connections and child processes. */
const OPEN_RESOURCES: readonly string[] = ['TCPSocketWrap', 'TLSWrap', 'PipeWrap', 'ProcessWrap'];
/** Matches the messages of libraries for a request that they gave up, such as "timeout" or "aborted". */
const GAVE_UP = /time.?out|abort/i;
/** The codes of operations that failed before they were sent. */
const UNSENT: readonly string[] = ['open-failed', 'no-primary'];
/** The reason for skipping the checks for lost and duplicated writes. */
export const WRONG = 'the answers were wrong before any fault';

/** Checks that each operation of the workload succeeds at least once on healthy nodes. */
export async function checkOperations(trial: DoctorTrial, workload: Workload): Promise<DoctorFinding> {
  const completions = await trial.perform({ count: OPERATIONS });
  const known = trial.run.system.client.operations;
  const required = Object.keys(workload.operations)
    .filter((f) => workload.operations[f]?.optional !== true || known?.includes(f) !== false)
    // An operation that only the final phase uses is covered by `checkAnswers`.
    .filter((f) => completions.length === 0 || completions.some((op) => op.f === f));
  const successes = (f: string): number => completions.filter((op) => op.f === f && op.type === 'ok').length;
  const never = required.filter((f) => successes(f) === 0);
  if (never.length === 0)
    return ok('operations', `${required.map((f) => `${f} ${successes(f)}`).join(', ')} succeeded`);
  const error = completions.find((op) => never.includes(op.f))?.error;
  const cause = error === undefined ? '' : `: ${error.message ?? error.code}`;
  const remedy = 'Send the request to a node by hand, for example while faultline test --nemesis none is running.';
  return failure(
    'operations',
    `${never.join(', ')} never succeeded on healthy nodes${cause}`,
    isolationHint(trial.run, error?.message ?? '', remedy),
  );
}

/** Makes the check that a run makes after its load. Its calls change data without a record, so it must come last. */
export async function checkErrors({ run }: DoctorTrial, signal: AbortSignal): Promise<DoctorFinding> {
  try {
    await run.system.client.examine?.(run, signal);
  } catch (error) {
    if (!isUsageError(error)) throw error;
    return failure('errors', error.message, hintOf(error));
  }
  return ok('errors', 'no operation was seen to hide an error while its node was unreachable');
}

/** Checks that closed clients leave no connections or processes behind. */
export async function checkClosing(trial: DoctorTrial, signal: AbortSignal): Promise<DoctorFinding> {
  const { run } = trial;
  const before = resources();
  for (let i = 0; i < CLIENTS; i++) {
    const limit = run.clock.within(OPEN_MS, signal);
    try {
      await heeding(limit, openAndClose(run, limit));
    } catch (error) {
      if (!limit.aborted || signal.aborted) throw error;
      const hint = 'Look in connect and close for a promise that never settles.';
      return failure('closing', `a client was not opened and closed within ${stretched(OPEN_MS) / 1000} s`, hint);
    }
  }
  for (let tries = 0; tries < 20 && resources() - before >= SPARE; tries++) await run.clock.sleep(100, signal);
  const left = resources() - before;
  if (left < SPARE) return ok('closing', `${CLIENTS} clients were opened and closed, and nothing was left open`);
  return failure(
    'closing',
    `${CLIENTS} clients were opened and closed, but ${left} connections or processes remain`,
    "Close the connection in the client's function close, which gets what connect has returned.",
  );
}

async function openAndClose(run: Run, signal: AbortSignal): Promise<void> {
  const client = await run.system.client.open({ thread: 0, process: 0, node: nodeOfThread(run, 0) }, run, signal);
  await client[Symbol.asyncDispose]();
}

function resources(): number {
  return process.getActiveResourcesInfo().filter((name) => OPEN_RESOURCES.includes(name)).length;
}

/** Checks that unanswered operations end as unknown, stop at their deadline and take effect at most once. */
export async function checkTimeouts(trial: DoctorTrial, workload: Workload): Promise<readonly DoctorFinding[]> {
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

function doubtOf({ run }: DoctorTrial, unanswered: readonly Op[], refusal: string | undefined): DoctorFinding {
  const changes = unanswered.filter((op) => changesData(op) && run.system.client.readOnly?.includes(op.f) !== true);
  const answered = unanswered.find(({ type }) => type === 'ok');
  if (answered !== undefined) {
    return failure(
      'time-outs',
      `${answered.f} succeeded while every node was paused`,
      "Make the operation wait for the database's response. If it already does, one of the node's processes " +
        'escaped the pause; child processes must not detach.',
    );
  }
  const certain = changes.find(failedWithoutAnswer);
  if (certain !== undefined) {
    return failure(
      'time-outs',
      `${certain.f} got no answer and was reported as failed (${certain.error?.message ?? ''}), but it may still ` +
        'take effect',
      'Throw failed(...) only if the request was definitely refused. With defineSystem, the same goes for isDefinite.',
    );
  }
  if (refusal !== undefined) {
    return failure(
      'time-outs',
      `after the pause, ${refusal}`,
      'A client is replaced after each unknown outcome. Check that connect opens a new connection, and that ' +
        'close ends the old one along with its pending work.',
    );
  }
  const doubtful = changes.filter(({ type }) => type === 'info').length;
  return doubtful > 0
    ? ok('time-outs', `the client correctly reported ${plural(doubtful, 'unanswered update')} as unknown`)
    : notChecked('time-outs', 'no update reached a paused node');
}

/** Whether an operation counts as failed only because it timed out. */
function failedWithoutAnswer({ type, error }: Op): boolean {
  if (type !== 'fail' || UNSENT.includes(error?.code ?? '')) return false;
  return error?.code === 'timeout' || GAVE_UP.test(error?.message ?? '');
}

function deadlineOf({ unheeded, overdue }: DoctorTrial): DoctorFinding {
  if (unheeded.size === 0 && overdue === 0)
    return notChecked('deadlines', 'every operation finished before its deadline, even while the nodes were paused');
  if (unheeded.size === 0) return ok('deadlines', 'every operation stopped when its signal was aborted');
  return failure(
    'deadlines',
    `${[...unheeded].join(', ')} kept running after the deadline`,
    'Pass the signal on, as in fetch(url, { signal }), or close the connection when the signal is aborted.',
  );
}

async function retriesOf(trial: DoctorTrial, workload: Workload, unanswered: readonly Op[]): Promise<DoctorFinding> {
  const complaint = await trial.complaint();
  if (complaint !== undefined) {
    return failure(
      'retries',
      `after the pause: ${complaint}`,
      'If the client library retries requests, turn that off, or give each request an ID that lets the database ' +
        'detect duplicates.',
    );
  }
  if (workload.missesDuplicates !== undefined) return notChecked('retries', workload.missesDuplicates);
  if (!unanswered.some(({ type }) => type === 'info')) return notChecked('retries', 'no outcome was unknown');
  return ok('retries', 'operations with an unknown outcome took effect at most once');
}

/** Checks that operations on a killed node fail immediately and definitely. */
export async function checkUnreachable(trial: DoctorTrial): Promise<readonly DoctorFinding[]> {
  const node = nodeOfThread(trial.run, 0);
  await node.signal('SIGKILL');
  const escaped = await stillReachable(trial, node);
  if (escaped !== undefined) {
    return [
      failure(
        'stopping',
        `${node.name} still accepts connections on its port ${escaped} after its program was killed`,
        'The program must stay in the foreground and start its own helper processes. Do not run it as a daemon ' +
          'or through a service manager.',
      ),
    ];
  }
  return [ok('stopping', 'a killed node no longer accepts connections'), await unreachableOf(trial, node)];
}

async function unreachableOf(trial: DoctorTrial, node: Node): Promise<DoctorFinding> {
  const all = await trial.perform({ count: 8, thread: 0 });
  // The first operation may hit the broken connection.
  const completions = all.slice(1);
  const hung = completions.find(
    ({ error }) => error?.code === 'timeout' || error?.message?.includes('no client within'),
  );
  if (hung !== undefined) {
    return failure(
      'unreachable',
      `${hung.f} hung until its deadline while its node was down`,
      'Turn off reconnecting and queueing in the client library, so that a refused connection fails immediately.',
    );
  }
  // One unknown outcome is excused wherever it comes, because the first operations may not need that connection.
  const [, doubtful] = all.filter(({ type }) => type === 'info');
  if (doubtful !== undefined && hasTunnel(trial.run, node))
    return notChecked('unreachable', 'the tunnel to a stopped node still accepts connections');
  if (doubtful !== undefined) {
    return failure(
      'unreachable',
      `${doubtful.f} ended as unknown although its node was already down when it began ` +
        `(${doubtful.error?.message ?? ''})`,
      'Such an operation cannot have taken effect. In a client file, let connect fail while the node is down. With ' +
        'defineSystem, set isDefinite: neverConnected.',
    );
  }
  return ok(
    'unreachable',
    completions.some(({ type }) => type === 'ok')
      ? 'clients switch to another node immediately'
      : 'operations on a stopped node fail immediately',
  );
}

function hasTunnel({ system }: Run, node: Node): boolean {
  const [port] = system.ports;
  return port !== undefined && forwarderAt(node.endpoint(port)) !== undefined;
}

async function stillReachable({ run }: DoctorTrial, node: Node): Promise<string | undefined> {
  // A port forwarder accepts connections even when the node is down.
  if (!hasLocalProcesses(run.cluster.provider)) return undefined;
  for (const port of run.system.ports) {
    const isReachable = (await whyUnreachable(node.endpoint(port))) === undefined;
    if (isReachable) return port;
  }
  return undefined;
}

const RESTARTS = {
  SIGTERM: { check: 'restart', event: 'a clean restart of all nodes' },
  SIGKILL: { check: 'kill', event: 'killing all nodes' },
} as const;

/** Checks that acknowledged data survives a restart of all nodes after SIGTERM or SIGKILL. */
export async function checkRestart(
  trial: DoctorTrial,
  how: keyof typeof RESTARTS,
  signal: AbortSignal,
): Promise<DoctorFinding> {
  const { check, event } = RESTARTS[how];
  if (trial.run.system.survivesOneLoss === true) return checkLosses(trial, check, how, signal);
  await Promise.all(trial.nodes.map((node) => node.signal(how)));
  const [trouble] = await reviveNodes(trial.run, signal);
  if (trouble !== undefined) {
    return failure(
      check,
      `after ${event}: ${trouble}`,
      "The node's command line must also work when its data folder already contains data.",
    );
  }
  await trial.perform({ count: 4 * trial.run.concurrency });
  const refusal = await trial.settle();
  const { durable = true } = trial.run.system;
  if (refusal !== undefined && durable) {
    return failure(
      check,
      `after ${event}, ${refusal}`,
      "Clients must reconnect after losing their connection, and the node's command line must also work when its " +
        'data folder already contains data.',
    );
  }
  const surprise = durable ? '' : ', although durable is false';
  const complaint = refusal ?? (await trial.complaint().catch(messageOf));
  if (complaint === undefined) return ok(check, `acknowledged data is intact after ${event}${surprise}`);
  if (!durable) {
    return ok(
      check,
      `data is lost after ${event}, as expected when durable is false; do not use the nemeses kill, terminate and ` +
        'power',
    );
  }
  return failure(
    check,
    `data is lost after ${event}: ${complaint}`,
    'Check that the system writes to node.dataDir and syncs to disk. If it keeps its data only in memory, write ' +
      `${trial.remedies.setting('durable', 'false')}.`,
  );
}

const SHAPES = "compare the operations' return values with the formats in faultline reference";

/** Checks that acknowledged writes are visible on all nodes and that the workload allows every result. */
export async function checkAnswers(trial: DoctorTrial): Promise<DoctorFinding> {
  const refusal = await trial.settle();
  const complaint = refusal === undefined ? await trial.complaint() : undefined;
  if (refusal === undefined && complaint === undefined) {
    return ok(
      'answers',
      trial.nodes.length === 1
        ? 'reads return the written values (single node)'
        : 'writes through one node are visible on the others',
    );
  }
  trial.wrong = true;
  if (refusal !== undefined) {
    return failure(
      'answers',
      `on healthy nodes, ${refusal}`,
      trial.partlyServed ??
        "Check that the database can store the workload's values (see faultline reference) and that every node " +
          'serves its clients.',
    );
  }
  return failure('answers', complaint ?? '', await remedyOf(trial));
}

async function remedyOf(trial: DoctorTrial): Promise<string> {
  const { setting } = trial.remedies;
  if (trial.nodes.length === 1) return `Check that operations wait for the database to finish. If they do, ${SHAPES}.`;
  if (trial.isRegister && !trial.shares) {
    return (
      'No node sees writes made through another node. If the nodes are independent stores, write ' +
      `${setting('nodes', '1')}; otherwise ${SHAPES}.`
    );
  }
  const promise = await trial.concede();
  if (promise !== undefined) {
    return (
      `The answers do keep the promise ${promise}. If replicas are allowed to lag, declare that with ` +
      `${setting('promise', `'${promise}'`)}. The remaining checks use this promise.`
    );
  }
  if (trial.isRegister) return `The answers do not keep any weaker promise either; ${SHAPES}.`;
  return (
    'If replicas are allowed to lag, remove this workload. Only registers and transactions support weaker ' +
    `guarantees, such as ${setting('promise', "'monotonic-reads'")} or 'snapshot-isolation'. Otherwise ${SHAPES}.`
  );
}
