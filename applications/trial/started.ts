/** What the trial has to find out in addition about an application that `--start` runs. */
import { isDeepStrictEqual } from 'node:util';
import { clientNodes, labelOf, type Node } from '../../src/control/cluster.js';
import type { Client, Outcome } from '../../src/plugin/client.js';
import { startLimitMs } from '../../src/plugin/limits.js';
import type { Run } from '../../src/plugin/system.js';
import { mistake } from '../../targets/client-file/mistake.js';
import { Session } from '../client.js';
import { isLasting, READ, SETUP, type Test } from '../file.js';
import { keyOf } from '../round.js';

const CALL_MS = 30_000;
/** An application may write its data a little later than it answers. That is a bug, which a kill should show. */
const SAVING_MS = 5000;
/** The statuses with which a read may answer if its data is gone. */
const GONE = [404, 410, 500];

/** Plays the trial with the checks that its cluster asks for. Throws a usage error if a copy is bypassed. */
export async function aroundTrial(session: Session, trial: () => Promise<void>, signal: AbortSignal): Promise<void> {
  const { cluster, needs } = session.run;
  const { copyCheck } = cluster;
  const [node] = clientNodes(cluster) as [Node];
  const checkedTrial = async (): Promise<void> => {
    await copyCheck?.beforeWrites?.(await readOnce(session, node, signal));
    // An application that has turned to another database is killed, which also fails the trial.
    await trial().finally(() => copyCheck?.refuseBreach());
    await copyCheck?.afterWrites?.();
  };
  await (copyCheck?.guard?.(checkedTrial) ?? checkedTrial());
  const mayLoseData = node.spare !== undefined && node.instance?.isStateless !== true;
  const willEnd = needs.includes('kill') || needs.includes('terminate');
  if (mayLoseData && willEnd && (await keepsDataInMemory(session, node, signal)))
    node.spare?.('its data does not survive a restart');
}

/**
 * Makes lazy pools connect. `login` and `setup` may write, so each read goes without them, and may well fail. Returns
 * whether the application has looked for the data of any read.
 */
async function readOnce({ file, run }: Session, node: Node, signal: AbortSignal): Promise<boolean> {
  const { login: _login, ...anonymous } = file;
  const tests = file.tests.map(({ setup: _setup, ...test }) => test);
  // The run's ID is part of each round's id, and the real rounds must get fresh ones.
  const session = new Session({ ...anonymous, tests }, { ...run, id: `${run.id}-reads` });
  let wasAnswered = false;
  try {
    await using client = await session.open(node, run.clock.within(CALL_MS, signal));
    for (const test of tests.filter(({ read }) => read !== undefined)) {
      const call = { f: READ, key: keyOf(test, 'first'), value: null };
      const outcome = await client.invoke(call, run.clock.within(CALL_MS, signal)).catch(() => undefined);
      wasAnswered ||= outcome?.requests?.some(({ status = 0 }) => isAnswer(status)) === true;
    }
  } catch {
    // The trial reports a client that cannot connect.
  }
  signal.throwIfAborted();
  return wasAnswered;
}

const isAnswer = (status: number): boolean => (status >= 200 && status < 300) || GONE.includes(status);

/** Whether an orderly restart costs the application all that the tests can see, even some time after the writes. */
async function keepsDataInMemory(session: Session, node: Node, signal: AbortSignal): Promise<boolean> {
  session.run.waiting?.(`a restart of ${labelOf(node)}, to see whether it keeps its data`);
  for (const restMs of [0, SAVING_MS]) {
    const fates = await new RestartTrial(session, node, signal).play(restMs);
    if (fates.includes('kept') || !fates.includes('lost')) return false;
  }
  return true;
}

type Fate = 'kept' | 'lost' | 'unclear';

/** What a round's read returned before and after its actions. */
interface Change {
  readonly key: string;
  readonly before: Outcome;
  readonly after: Outcome;
}

class RestartTrial {
  readonly #run: Run;

  constructor(
    private readonly session: Session,
    private readonly node: Node,
    private readonly signal: AbortSignal,
  ) {
    this.#run = session.run;
  }

  /** Changes the data of each test, rests, and restarts the application. Returns what has become of each change. */
  async play(restMs: number): Promise<readonly Fate[]> {
    const changes: Change[] = [];
    for (const test of this.session.file.tests.filter(isLasting))
      changes.push(await this.#change(test, keyOf(test, `restart${restMs}`)));
    await this.#run.clock.sleep(restMs, this.signal);
    await this.#restart();
    await using client = await this.session.open(this.node, this.#deadline);
    const fates: Fate[] = [];
    for (const change of changes) {
      // The first read may only renew the login.
      await this.#call(client, READ, change.key);
      fates.push(fateOf(change, await this.#call(client, READ, change.key)));
    }
    return fates;
  }

  async #change({ setup, actions }: Test, key: string): Promise<Change> {
    await using client = await this.session.open(this.node, this.#deadline);
    if (setup !== undefined) await this.#call(client, SETUP, key);
    const before = await this.#call(client, READ, key);
    let after = before;
    // A later action might undo the change.
    for (const [i, action] of Object.keys(actions).entries()) {
      if (!isSame(before, after)) break;
      await this.#call(client, action, key, i + 1);
      after = await this.#call(client, READ, key);
    }
    return { key, before, after };
  }

  async #restart(): Promise<void> {
    const { node, signal } = this;
    const { system, clock } = this.#run;
    await node.signal('SIGTERM');
    await node.restart();
    await system.ready(node, this.#run, clock.within(startLimitMs(system), signal)).catch(() => {
      signal.throwIfAborted();
      const name = labelOf(node);
      throw mistake(
        `${name} did not answer again after a restart`,
        `Its log is in ${node.logDir}. To test it without kills: export const neverKill = ['${name}'];`,
      );
    });
  }

  #call(client: Client, f: string, key: string, value: number | null = null): Promise<Outcome> {
    return client.invoke({ f, key, value }, this.#deadline);
  }

  get #deadline(): AbortSignal {
    return this.#run.clock.within(CALL_MS, this.signal);
  }
}

function fateOf({ before, after }: Change, now: Outcome): Fate {
  if (after.type !== 'ok' || isGone(after)) return 'unclear';
  if (isGone(now)) return 'lost';
  if (isSame(before, after)) return 'unclear';
  if (isSame(now, after)) return 'kept';
  return isSame(now, before) ? 'lost' : 'unclear';
}

const isGone = ({ requests }: Outcome): boolean => GONE.includes(requests?.at(-1)?.status ?? 0);

function isSame(one: Outcome, other: Outcome): boolean {
  return one.type === 'ok' && other.type === 'ok' && isDeepStrictEqual(one.value, other.value);
}
