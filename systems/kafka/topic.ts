/** The topic of a run. Its replicas are only on the run's nodes, so that no client needs an advertised address. */
import { labelOf, LOG_PARTITIONS, plural, retry, type Key, type Run } from '../../src/internal.js';
import { namespaceOf, refusal, removeData } from '../deployed.js';
import type { Broker } from './brokers.js';
import { askOnce, isKafkaError, type Request } from './link.js';
import { createTopic, deleteTopic, metadata, type Configs, type TopicDraft } from './requests.js';
import { durabilityOf, MIN_IN_SYNC, OPTIONS, UNCLEAN, type Settings } from './settings.js';

const DAY_MS = 86_400_000;
/** Whatever the brokers' defaults are, no record may expire during a run. Those of a topic that is left over may. */
const KEEP_EVERYTHING: Configs = {
  'cleanup.policy': 'delete',
  'retention.ms': String(30 * DAY_MS),
  'retention.bytes': '-1',
  'compression.type': 'producer',
};
/** The errors that another attempt would get too. */
const REFUSALS = ['topic-authorization-failed', 'cluster-authorization-failed', 'policy-violation', 'invalid-config'];
const ATTEMPT_MS = 10_000;
const PAUSE_MS = 200;

/** Each partition of the workload has its own. The last one takes the calls of the trial. */
export function partitionOf(key: Key | undefined): number {
  const index = LOG_PARTITIONS.indexOf(String(key));
  return index < 0 ? LOG_PARTITIONS.length : index;
}

/** The settings that the controller would give a new topic. Those of a broker may differ, and decide no election. */
export function topicDefaults(brokers: readonly Broker[], signal: AbortSignal): Promise<Configs> {
  const { id } = brokers[0] as Broker;
  const draft = { name: namespaceOf({ id: 'dry-run' }), replicas: [[id]], configs: KEEP_EVERYTHING };
  return askController(brokers, createTopic(draft, true), signal).catch(explainRefusal);
}

/** Resolves once every broker knows the topic. */
export async function create(
  brokers: readonly Broker[],
  settings: Settings,
  run: Run,
  signal: AbortSignal,
): Promise<void> {
  const { clock } = run;
  const draft = draftOf(brokers, settings, run);
  const attempt = async (): Promise<void> => {
    const inTime = clock.within(ATTEMPT_MS, signal);
    await askController(brokers, createTopic(draft), inTime).catch((error: unknown) => {
      if (!isKafkaError(error, 'topic-already-exists')) explainRefusal(error);
    });
    await requireInSync(brokers, draft.name, inTime);
  };
  await retry(attempt, { clock, signal, pauseMs: PAUSE_MS });
}

/** Rejects unless every broker sees each partition with a leader, and with all of its replicas in sync. */
export async function requireInSync(brokers: readonly Broker[], topic: string, signal: AbortSignal): Promise<void> {
  for (const { node } of brokers) {
    const { partitions } = await askOnce(node, metadata(topic), signal);
    if (partitions.length === 0) throw new Error(`${labelOf(node)} does not know the topic ${topic} yet`);
    for (const { partitionIndex, leaderId, replicaNodes, isrNodes } of partitions) {
      const name = `partition ${partitionIndex}`;
      if (leaderId < 0) throw new Error(`${name} has no leader`);
      if (isrNodes.length < replicaNodes.length)
        throw new Error(`${name} has ${isrNodes.length} of ${plural(replicaNodes.length, 'replica')} in sync`);
    }
  }
}

export function remove(run: Run): Promise<void> {
  const topic = namespaceOf(run);
  return removeData(
    run,
    (node, signal) =>
      askOnce(node, deleteTopic(topic), signal).catch((error: unknown) => {
        if (!isKafkaError(error, 'unknown-topic-or-partition')) throw error;
      }),
    `the topic ${topic}`,
  );
}

/** With KRaft, any broker forwards the request. With ZooKeeper, only the one that is the controller accepts it. */
async function askController<T>(
  [first, ...others]: readonly Broker[],
  request: Request<T>,
  signal: AbortSignal,
): Promise<T> {
  try {
    return await askOnce((first as Broker).node, request, signal);
  } catch (error) {
    if (!isKafkaError(error, 'not-controller')) throw error;
    if (others.length > 0) return askController(others, request, signal);
    throw new Error('none of the brokers in the test is the controller. With ZooKeeper, name all of them', {
      cause: error,
    });
  }
}

/** The partitions take turns at the brokers, so that each has another leader. */
function draftOf(brokers: readonly Broker[], settings: Settings, run: Run): TopicDraft {
  const { replicas, minInSync, waitsForAll } = durabilityOf(settings, run.systemOptions);
  if (replicas > brokers.length)
    throw refusal(
      `${plural(replicas, 'replica')} need more than ${plural(brokers.length, 'broker')}`,
      'Ask for fewer.',
    );
  if (waitsForAll && minInSync > replicas)
    throw refusal(
      `${MIN_IN_SYNC} is ${minInSync}, but the topic would have only ${plural(replicas, 'replica')}`,
      `Add -o ${MIN_IN_SYNC}=${replicas}, or more replicas.`,
    );
  const ids = brokers.map(({ id }) => id);
  const fromTurn = (turn: number): number[] => [...ids.slice(turn % ids.length), ...ids].slice(0, replicas);
  const chosen = OPTIONS.parse(run.systemOptions ?? {});
  return {
    name: namespaceOf(run),
    replicas: Array.from({ length: LOG_PARTITIONS.length + 1 }, (_, partition) => fromTurn(partition)),
    configs: {
      ...KEEP_EVERYTHING,
      [MIN_IN_SYNC]: chosen[MIN_IN_SYNC]?.toString(),
      [UNCLEAN]: chosen[UNCLEAN]?.toString(),
    },
  };
}

function explainRefusal(error: unknown): never {
  if (!isKafkaError(error, ...REFUSALS)) throw error;
  const hint = 'The run needs to create, write, read and delete a topic whose name starts with "faultline-".';
  throw refusal(`the cluster refuses a new topic: ${error.message}`, hint);
}
