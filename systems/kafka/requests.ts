/** The requests that faultline makes, each in a version that Kafka has known since 2.8. */
import type { Reader } from '@platformatic/kafka';
import { KafkaError, type Driver, type Request } from './link.js';

/** How long a broker may wait for its replicas or for the controller. The callers give up sooner. */
const BROKER_WAIT_MS = 30_000;
const FETCH_BYTES = 128 * 1024;
const BROKER_RESOURCE = 4 as const;
const DESCRIBE_QUORUM = 55;
/** The error codes NOT_LEADER_OR_FOLLOWER and NOT_CONTROLLER. */
const NOT_ACTIVE = [6, 41];
const NO_SESSION = [0, -1] as const;
const READ_UNCOMMITTED = 0;

export type Configs = Readonly<Record<string, string | undefined>>;

export interface TopicDraft {
  readonly name: string;
  /** For each partition, the IDs of its brokers. The first is the preferred leader. */
  readonly replicas: readonly (readonly number[])[];
  readonly configs: Configs;
}

/** An ID of -1 means that there is no leader. */
export interface Leadership {
  readonly leaderId: number;
  readonly leaderEpoch: number;
}

export interface PartitionState extends Leadership {
  readonly partitionIndex: number;
  readonly replicaNodes: readonly number[];
  readonly isrNodes: readonly number[];
}

/** What one broker knows of the cluster. */
export interface Metadata {
  readonly clusterId: string | null | undefined;
  /** With KRaft, this is any broker. */
  readonly controllerId: number;
  readonly brokers: readonly { readonly nodeId: number; readonly host: string; readonly port: number }[];
  /** The partitions of the topic that was asked for. Empty if the broker does not know it. */
  readonly partitions: readonly PartitionState[];
}

/** Returns the requests of this file that a node does not understand, such as "Fetch v12". */
export const unknownRequests: Request<readonly string[]> = async (driver, connection) => {
  const { apiKeys } = await driver.apiVersionsV3.api.async(connection, 'faultline', '1');
  const { produceV7, fetchV12, metadataV9, describeConfigsV4, createTopicsV7, deleteTopicsV6 } = driver;
  const needed = [produceV7, fetchV12, metadataV9, describeConfigsV4, createTopicsV7, deleteTopicsV6];
  return needed.flatMap(({ api: { key, version } }) => {
    const known = apiKeys.find(({ apiKey }) => apiKey === key);
    const isKnown = known !== undefined && known.minVersion <= version && version <= known.maxVersion;
    return isKnown ? [] : `${driver.protocolAPIsById[key]} v${version}`;
  });
};

/** Returns whether the listener demands a login. Only such a one lists its mechanisms. */
export const needsLogin: Request<boolean> = async (driver, connection) => {
  const { mechanisms = [] } = await despiteErrors(driver, driver.saslHandshakeV1.api.async(connection, 'PLAIN'));
  return mechanisms.length > 0;
};

/** Never creates the topic. */
export function metadata(topic?: string): Request<Metadata> {
  return async (driver, connection) => {
    const asking = driver.metadataV9.api.async(connection, topic === undefined ? [] : [topic], false);
    const { clusterId, controllerId, brokers, topics } = await despiteErrors(driver, asking);
    return { clusterId, controllerId, brokers, partitions: topics[0]?.partitions ?? [] };
  };
}

/** Only the broker with this ID answers. */
export function brokerConfigs(id: number, names: readonly string[]): Request<Configs> {
  return async ({ describeConfigsV4 }, connection) => {
    const resource = { resourceType: BROKER_RESOURCE, resourceName: String(id), configurationKeys: [...names] };
    const { results } = await describeConfigsV4.api.async(connection, [resource], false, false);
    return configsOf(results[0]?.configs ?? []);
  };
}

/** Returns the settings that the controller gives the topic. With `isDryRun`, nothing is created. */
export function createTopic({ name, replicas, configs }: TopicDraft, isDryRun = false): Request<Configs> {
  const draft = {
    name,
    numPartitions: -1,
    replicationFactor: -1,
    assignments: replicas.map((ids, partitionIndex) => ({ partitionIndex, brokerIds: [...ids] })),
    configs: Object.entries(configs).flatMap(([key, value]) => (value === undefined ? [] : { name: key, value })),
  };
  return async ({ createTopicsV7 }, connection) => {
    const { topics } = await createTopicsV7.api.async(connection, [draft], BROKER_WAIT_MS, isDryRun);
    return configsOf(topics[0]?.configs ?? []);
  };
}

export function deleteTopic(name: string): Request<unknown> {
  return ({ deleteTopicsV6 }, connection) => deleteTopicsV6.api.async(connection, [{ name }], BROKER_WAIT_MS);
}

/** Returns the record's offset. `acks` is -1 for all replicas in sync. */
export function produce(topic: string, partition: number, value: unknown, acks: number): Request<number> {
  const record = { topic, partition, value: Buffer.from(String(value)) };
  return async ({ produceV7 }, connection) => {
    const answer = await produceV7.api.async(connection, acks, BROKER_WAIT_MS, [record]);
    if (typeof answer === 'boolean') throw new Error('the driver did not wait for an answer');
    return Number(answer.responses[0]?.partitionResponses[0]?.baseOffset);
  };
}

/** Returns the records from an offset on, without waiting for any. */
export function fetch(topic: string, partition: number, offset: number): Request<readonly [number, number][]> {
  const epochs = { currentLeaderEpoch: -1, lastFetchedEpoch: -1 };
  const partitions = [{ partition, fetchOffset: BigInt(offset), partitionMaxBytes: FETCH_BYTES, ...epochs }];
  // In this version, `topicId` is the name.
  const topics = [{ topicId: topic, partitions }];
  return async ({ fetchV12: { api } }, connection) => {
    const answer = await api.async(connection, 0, 0, FETCH_BYTES, READ_UNCOMMITTED, ...NO_SESSION, topics, [], '');
    const batches = answer.responses[0]?.partitions[0]?.records ?? [];
    const records = batches.flatMap(({ firstOffset, records: inBatch }) =>
      inBatch.map(({ offsetDelta, value }): [number, number] => [
        Number(firstOffset) + offsetDelta,
        Number(String(value)),
      ]),
    );
    return records.filter(([at]) => at >= offset);
  };
}

/**
 * Asks a KRaft controller for its epoch. Any but the active one rejects that with `not-controller`. The driver has only
 * the version of Kafka 3.9, whose request is the same.
 */
export const activeController: Request<Leadership> = ({ createAPI, describeQuorumV2 }, connection) => {
  const { createRequest } = describeQuorumV2;
  const api = createAPI<Parameters<typeof createRequest>, Leadership>(DESCRIBE_QUORUM, 0, createRequest, leadershipIn);
  return api.async(connection, [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }]);
};

/** Reads the response up to the leader of its only partition. */
function leadershipIn(_correlationId: number, _key: number, _version: number, reader: Reader): Leadership {
  const requireSuccess = (): void => {
    const error = reader.readInt16();
    if (NOT_ACTIVE.includes(error)) throw new KafkaError('not-controller', 'this is not the active controller');
    if (error !== 0) throw new KafkaError('no-quorum-status', `DescribeQuorum failed with error ${error}`);
  };
  requireSuccess();
  // Skips the number of topics, the name of the first, its number of partitions and the index of the first.
  reader.readUnsignedVarInt();
  reader.readString();
  reader.readUnsignedVarInt();
  reader.readInt32();
  requireSuccess();
  return { leaderId: reader.readInt32(), leaderEpoch: reader.readInt32() };
}

/** The driver throws if any part of a response has an error, such as a partition without a leader. */
function despiteErrors<T>({ ResponseError }: Driver, asking: Promise<T>): Promise<T> {
  return asking.catch((error: unknown) => {
    if (error instanceof ResponseError) return error['response'] as T;
    throw error;
  });
}

function configsOf(entries: readonly { readonly name: string; readonly value: string | null | undefined }[]): Configs {
  return Object.fromEntries(entries.map(({ name, value }) => [name, value ?? undefined]));
}
