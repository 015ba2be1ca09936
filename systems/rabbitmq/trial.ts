import { FaultlineError, labelOf, messageOf, type Node, type Run } from '../../src/internal.js';
import { namespaceOf, refusal } from '../deployed.js';
import type { AmqpSession } from './connection.js';
import { at } from './login.js';
import { EXEMPT } from './policy.js';
import { declare } from './rabbitmq-client.js';

const TRIAL_MS = 30_000;
/** An alarm that ends within this time does no harm. */
const ALARM_MS = 3000;
/** How long the probe waits for its message to expire. */
const EXPIRY_MS = 3000;
/** At least as long as the body of any message in a run. */
export const BODY = Buffer.from('faultline');

const ALARMS = {
  disk:
    'It has less free disk than disk_free_limit in rabbitmq.conf demands. Lower that limit (for Bitnami, whose ' +
    'default is the size of the memory, with RABBITMQ_DISK_FREE_ABSOLUTE_LIMIT), or make room.',
  memory:
    'It uses more memory than vm_memory_high_watermark in rabbitmq.conf allows. Raise that limit, or the memory ' +
    'limit of its container.',
};

export const SHOW_POLICIES =
  'faultline can read the policies if RABBITMQ_MANAGEMENT_URL leads to the management API (with --at), or if the ' +
  'container has rabbitmqctl.';

export const canaryOf = (run: Run): string => `${namespaceOf(run)}-canary`;

/** Runs a step before the load. An alarm or a missing permission would make a correct broker look stuck. */
export async function tryAt<T>(
  node: Node,
  run: Run,
  signal: AbortSignal,
  step: (session: AmqpSession) => Promise<T>,
): Promise<T> {
  let alarm = '';
  let denial = '';
  const over = new AbortController();
  try {
    return await at(node, run.clock.within(TRIAL_MS, AbortSignal.any([signal, over.signal])), (session) => {
      // Unconfirmed messages only learn that their channel was closed.
      session.channel.on('error', (error) => (denial = messageOf(error)));
      session.model.on('unblocked', () => (alarm = ''));
      session.model.on('blocked', (reason: string) => {
        alarm = reason;
        void run.clock.sleep(ALARM_MS, over.signal).then(
          () => alarm !== '' && over.abort(),
          () => undefined,
        );
      });
      return step(session);
    });
  } catch (error) {
    if (error instanceof FaultlineError && error.code === 'cannot-test') throw error;
    const kinds = (['disk', 'memory'] as const).filter((kind) => alarm.includes(kind));
    if (alarm !== '')
      throw refusal(
        `${labelOf(node)} blocks all publishers, because of a ${kinds.join(' and ')} alarm ("${alarm}")`,
        kinds.map((kind) => ALARMS[kind]).join(' '),
      );
    const answer = denial || messageOf(error);
    if (/ACCESS.REFUSED/.test(answer))
      throw refusal(
        `the account may not use its queue: ${answer}`,
        'Let it configure and read faultline-*, and write to amq.default.',
      );
    throw error;
  } finally {
    over.abort();
  }
}

/** Publishes messages, and returns how many the broker has confirmed. */
async function fill({ channel }: AmqpSession, queue: string, count: number): Promise<number> {
  const send = (): Promise<boolean> =>
    new Promise((resolve) => channel.sendToQueue(queue, BODY, { persistent: true }, (error) => resolve(!error)));
  return (await Promise.all(Array.from({ length: count }, send))).filter(Boolean).length;
}

/** Passes a message through the run's queue, and leaves the queue empty. */
export async function passMessage(session: AmqpSession, queue: string): Promise<void> {
  const confirmed = await fill(session, queue, 1);
  // Unlike an acknowledgment, a purge is answered, so the message cannot turn up in the history.
  await session.channel.purgeQueue(queue);
  await session.channel.get(queue);
  if (confirmed === 0) throw new Error('the broker rejects a first message');
}

/**
 * Looks for a policy that cannot be read, with a second queue that must hold `count` messages and keep one for a
 * while. Leaves a message in it, which is older than all of the load and would therefore expire first.
 */
export async function probe(session: AmqpSession, run: Run, count: number, signal: AbortSignal): Promise<void> {
  const canary = canaryOf(run);
  const found = (what: string): FaultlineError => refusal(`a policy limits the run's queue: ${what}`, EXEMPT);
  const purge = async (): Promise<number> => (await session.channel.purgeQueue(canary)).messageCount;
  await declare(session, canary, run);
  await fill(session, canary, 1);
  await run.clock.sleep(EXPIRY_MS, signal);
  if (!(await holdsMessage(session, canary)))
    throw found(`a confirmed message was gone after ${EXPIRY_MS / 1000} s (message-ttl or expires)`);
  await purge();
  await fill(session, canary, count);
  const kept = await purge();
  if (kept < count)
    throw found(`it kept only ${kept} of ${count} messages (max-length, max-length-bytes or message-ttl)`);
  await fill(session, canary, 1);
}

/** If the queue has expired, this also closes the channel. */
export async function holdsMessage({ channel }: AmqpSession, queue: string): Promise<boolean> {
  try {
    return (await channel.checkQueue(queue)).messageCount > 0;
  } catch (error) {
    if (/NOT.FOUND/.test(messageOf(error))) return false;
    throw error;
  }
}
