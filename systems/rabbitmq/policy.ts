import { z } from 'zod';
import type { FaultlineError, Node, Run } from '../../src/internal.js';
import { namespaceOf, outputOf, refusal } from '../deployed.js';
import { accountOf } from './login.js';
import { describeQueue } from './management.js';
import { queueResource } from './status.js';

/** RabbitMQ 3 reports a queue's policies only with its first statistics, which take about ten seconds. */
const STATISTICS_ATTEMPTS = 15;
const STATISTICS_PAUSE_MS = 1000;

const limit = z.number().nonnegative().optional().catch(undefined);
const name = z.string().min(1).optional().catch(undefined);
const limitsSchema = z.object({
  'message-ttl': limit,
  expires: limit,
  'max-length': limit,
  'max-length-bytes': limit,
  'delivery-limit': limit,
});
const definitionSchema = limitsSchema.extend({ 'ha-mode': name });
const policySchema = z.object({
  policy: name,
  operator_policy: name,
  // Some versions encode an empty object as a list.
  effective_policy_definition: z.union([definitionSchema, z.tuple([]).transform(() => definitionSchema.parse({}))]),
});

/** The settings under which a queue drops or rejects messages. No argument of the queue can relax them. */
export type Limits = z.infer<typeof limitsSchema>;

export interface Policy {
  /** Such as `the policy "fresh"`. */
  readonly names: string;
  readonly limits: Limits;
  readonly mirrors: boolean;
}

/** Asks the broker which policies apply to the run's queue. Returns undefined if there is no way to ask. */
export async function policyOf(node: Node, run: Run, signal: AbortSignal): Promise<Policy | undefined> {
  const found = parsed(await describeQueue(node, run, signal)) ?? parsed(await fromRabbitmqctl(node, run));
  if (found !== undefined) return found;
  for (let attempt = 0; attempt < STATISTICS_ATTEMPTS; attempt++) {
    const queue = await describeQueue(node, run, signal, true);
    const policy = parsed(queue);
    if (queue === undefined || policy !== undefined) return policy;
    await run.clock.sleep(STATISTICS_PAUSE_MS, signal);
  }
  return undefined;
}

function parsed(queue: unknown): Policy | undefined {
  const { data } = policySchema.safeParse(queue);
  if (data === undefined) return undefined;
  const names = [
    ...(data.policy === undefined ? [] : [`the policy "${data.policy}"`]),
    ...(data.operator_policy === undefined ? [] : [`the operator policy "${data.operator_policy}"`]),
  ];
  const { 'ha-mode': mode, ...limits } = data.effective_policy_definition;
  return { names: names.join(' or '), limits, mirrors: mode !== undefined };
}

/** Answers like the management API. In RabbitMQ 3, `list_queues` has no columns for this. */
async function fromRabbitmqctl(node: Node, run: Run): Promise<unknown> {
  const queue = queueResource((await accountOf(node)).vhost, namespaceOf(run));
  const code = `{ok, Q} = rabbit_amqqueue:lookup(${queue}),
    Or = fun(Value, _) when is_binary(Value); is_list(Value) -> Value; (_, None) -> None end,
    base64:encode(iolist_to_binary(rabbit_json:encode(#{
      policy => Or(rabbit_policy:name(Q), null), operator_policy => Or(rabbit_policy:name_op(Q), null),
      effective_policy_definition => maps:from_list(Or(rabbit_policy:effective_definition(Q), []))}))).`;
  const encoded = /<<"([\w+/=]+)">>/.exec(await outputOf(node, 'rabbitmqctl', 'eval', code))?.[1];
  return encoded === undefined ? undefined : JSON.parse(Buffer.from(encoded, 'base64').toString());
}

export const EXEMPT =
  'Exempt the queues "^faultline-": narrow the pattern of the policy, or add one for them with a higher priority ' +
  '(an operator policy yields only to another operator policy). Or set RABBITMQ_VHOST to a virtual host without it.';

/** The error for a limit that the run has reached or would reach. `why` follows a comma. */
export function limitReached({ names, limits }: Policy, setting: keyof Limits, why: string): FaultlineError {
  return refusal(`${names} sets ${setting} to ${limits[setting]} for the run's queue, ${why}`, EXEMPT);
}
