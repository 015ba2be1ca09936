/** Real servers with a user's data and settings. The names of that data resemble those of a run. */
import { randomUUID } from 'node:crypto';
import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from 'amqplib';
import { execa } from 'execa';
import { MongoClient } from 'mongodb';
import { onTestFinished } from 'vitest';
import { HttpClient, realClock, within } from '../../../src/internal.js';
import { Gateway } from '../../../systems/etcd/gateway.js';
import { NatsConnection } from '../../../systems/nats/connection.js';
import { ask } from '../../../systems/nats/stream.js';
import { startBroker } from '../../../systems/rabbitmq/testing/broker.js';
import { freePorts } from '../../../systems/shared/testing/free-ports.js';
import { startMariadb } from '../../support/mysql-servers.js';
import { eventually, HOST, newFolder, serve } from './programs.js';

export interface ServerInUse {
  readonly port: number;
  readonly env?: Readonly<Record<string, string>>;
  /** All data and settings. */
  readonly state: () => Promise<unknown>;
  /** Adds data until the server is close to its quota. */
  readonly fill?: () => Promise<unknown>;
}

const NAMES = ['orders', 'faultline', 'faultline-', 'faultline-fl-1', 'faultline_fl_1'];
const HALF_MEGABYTE = 'x'.repeat(500_000);
const UNPRIVILEGED_UID = 65_534;
const soon = (): AbortSignal => within(60_000);
const linesOf = async (program: string, ...args: string[]) => (await execa(program, args, { lines: true })).stdout;

const POSTGRES = '/usr/lib/postgresql';
const [postgresVersion] = existsSync(POSTGRES) ? readdirSync(POSTGRES) : [];
export const POSTGRES_BIN = `${POSTGRES}/${postgresVersion}/bin`;

export async function redis(): Promise<ServerInUse> {
  const [port = 0] = await freePorts(1);
  serve(`redis-server --bind ${HOST} --port ${port} --maxmemory 50mb --appendfsync no`);
  const cli = (...words: string[]) => linesOf('redis-cli', '-e', '-h', HOST, '-p', `${port}`, ...words);
  await eventually(() => cli('PING'));
  for (const name of NAMES) await cli('SET', `${name}/k0`, name, 'EX', '86400');
  const describe = async (key: string) => [key, await cli('DUMP', key), await cli('EXPIRETIME', key)];
  return {
    port,
    state: async () => {
      const keys = (await cli('KEYS', '*')).toSorted();
      return [await Promise.all(keys.map(describe)), await cli('CONFIG', 'GET', '*'), await cli('ACL', 'LIST')];
    },
    fill: () => cli('SETRANGE', 'large', '47000000', 'x'),
  };
}

export async function etcd(): Promise<ServerInUse> {
  const [port = 0, peer = 0] = await freePorts(2);
  const url = `http://${HOST}`;
  const clients = `--listen-client-urls=${url}:${port} --advertise-client-urls=${url}:${port}`;
  serve(`etcd ${clients} --listen-peer-urls=${url}:${peer} --quota-backend-bytes=8000000 --backend-batch-limit=1`);
  const post = async (path: string, body = {}): Promise<Record<string, unknown>> => {
    using http = new HttpClient();
    return { ...(await new Gateway(http, { host: HOST, port }).post(`/v3/${path}`, body, soon())), header: null };
  };
  await eventually(() => post('lease/grant', { ID: 7, TTL: 86_400 }));
  for (const value of ['old', 'new'])
    for (const name of NAMES) await post('kv/put', { key: btoa(`${name}/k0`), value: btoa(value), lease: 7 });
  const all = { key: btoa('\0'), range_end: btoa('\0') };
  const listings = ['lease/leases', 'cluster/member/list', 'maintenance/alarm'];
  return {
    port,
    // A compaction would make the read of an old revision fail.
    state: () =>
      Promise.all([
        post('kv/range', all),
        post('kv/range', { ...all, revision: 3 }),
        ...listings.map((path) => post(path)),
      ]),
    fill: async () => {
      while (Number((await post('maintenance/status'))['dbSize']) < 7e6)
        await post('kv/put', { key: btoa('large'), value: btoa('x'.repeat(50_000)) });
    },
  };
}

export async function nats(): Promise<ServerInUse> {
  const [port = 0] = await freePorts(1);
  const cwd = newFolder();
  const account = 'SHOP { jetstream { max_file: 8000000 }, users: [{ user: shop, password: open-sesame }] }';
  writeFileSync(join(cwd, 'nats.conf'), `accounts { ${account} }\nno_auth_user: shop\n`);
  serve(`nats-server -a ${HOST} -p ${port} -js -sd ${cwd} -c nats.conf`, { cwd });
  const target = { stream: '', endpoint: () => ({ host: HOST, port }), login: async () => ({}) };
  const connection = new NatsConnection(target, randomUUID(), realClock());
  onTestFinished(() => connection[Symbol.dispose]());
  for (const name of NAMES) {
    await eventually(() => ask(connection, `STREAM.CREATE.${name}`, { name, subjects: [`${name}.>`] }, soon()));
    await connection.request(`${name}.k0`, name, soon());
  }
  return {
    port,
    state: async () => {
      const { streams } = await ask(connection, 'STREAM.LIST', {}, soon());
      return (streams as { config: unknown; state: unknown }[]).map(({ config, state }) => [config, state]);
    },
    fill: async () => {
      for (let i = 0; i < 15; i++) await connection.request('orders.large', HALF_MEGABYTE, soon());
    },
  };
}

export async function postgres(): Promise<ServerInUse> {
  const [port = 0] = await freePorts(1);
  const place = { cwd: newFolder(), ...(process.getuid?.() === 0 && { uid: UNPRIVILEGED_UID }) };
  await execa(place)`${POSTGRES_BIN}/initdb -D pg -U postgres -A trust --no-locale --no-sync`;
  serve(`${POSTGRES_BIN}/postgres -D pg -k ${place.cwd} -h ${HOST} -p ${port}`, { ...place, killSignal: 'SIGQUIT' });
  const tool = (name: string, ...args: string[]) =>
    linesOf(`${POSTGRES_BIN}/${name}`, '-h', HOST, '-p', `${port}`, '-U', 'postgres', ...args);
  const sql = (statement: string) => tool('psql', '-XAtc', statement);
  await eventually(() => sql("ALTER DATABASE postgres SET default_transaction_isolation = 'repeatable read'"));
  await sql("SELECT pg_create_physical_replication_slot('faultline')");
  for (const name of NAMES) await sql(`CREATE TABLE "${name}" AS SELECT 'k0' AS name, 1 AS value`);
  const views = ['pg_settings', 'pg_file_settings', 'pg_replication_slots', 'pg_prepared_xacts'];
  // Each dump has a new key in these lines.
  const dump = async () => (await tool('pg_dumpall')).filter((line) => !/^\\(un)?restrict/.test(line));
  return { port, state: () => Promise.all([dump(), ...views.map((view) => sql(`TABLE ${view}`))]) };
}

export async function mariadb(): Promise<ServerInUse> {
  // faultline overrides these in its own sessions.
  const { port, stop } = await startMariadb(['--autocommit=0', '--transaction-isolation=READ-UNCOMMITTED']);
  onTestFinished(stop);
  const login = ['--no-defaults', '-h', HOST, '-P', `${port}`, '-u', 'root'];
  const sql = (statement: string) => linesOf('mariadb', ...login, '-e', statement);
  for (const name of NAMES)
    await sql(`CREATE DATABASE \`${name}\`; CREATE TABLE \`${name}\`.faultline SELECT 1 AS value`);
  const dump = () => linesOf('mariadb-dump', ...login, '--compact', '--all-databases', '--ignore-database=mysql');
  const state = () => Promise.all([dump(), sql('SHOW GLOBAL VARIABLES; SELECT * FROM mysql.global_priv')]);
  return { port, env: { MYSQL_USER: 'root' }, state };
}

export async function rabbitmq(): Promise<ServerInUse> {
  const { port, exec } = await startBroker({
    vhosts: [{ name: '/' }],
    users: [{ name: 'guest', password: 'guest', tags: '' }],
    permissions: [{ user: 'guest', vhost: '/', configure: '.*', write: '.*', read: '.*' }],
    policies: [
      { vhost: '/', name: 'dead', pattern: '.*', priority: 0, definition: { 'dead-letter-exchange': 'amq.fanout' } },
    ],
  });
  const connection = await eventually(() => connect({ hostname: HOST, port }));
  onTestFinished(() => connection.close());
  const channel = await connection.createConfirmChannel();
  for (const name of NAMES) {
    await channel.assertQueue(name);
    await channel.bindQueue(name, 'amq.fanout', '');
    channel.sendToQueue(name, Buffer.from(name));
  }
  await channel.waitForConfirms();
  const definitions = async () =>
    JSON.parse((await exec(['rabbitmqctl', '-q', 'export_definitions', '-'])).stdout) as unknown;
  return { port, state: () => Promise.all([definitions(), ...NAMES.map((name) => channel.checkQueue(name))]) };
}

/** A router, a config server and two shards. */
export async function mongodb(): Promise<ServerInUse> {
  const [port = 0, ...members] = await freePorts(4);
  const [config, ...shards] = await Promise.all(
    members.map((each, i) => replicaSet(each, i === 0 ? 'configsvr' : 'shardsvr')),
  );
  serve(`mongos --bind_ip ${HOST} --port ${port} --nounixsocket --configdb ${config}`);
  const client = await mongoAt(port);
  const admin = client.db('admin');
  const data = client.db('faultline');
  for (const shard of shards) await eventually(() => admin.command({ addShard: shard }));
  for (const name of NAMES) await data.collection(name).insertOne({ name });
  await admin.command({ shardCollection: 'faultline.orders', key: { _id: 1 } });
  await admin.command({ balancerStart: 1 });
  const inConfig = (name: string, filter = {}) => client.db('config').collection(name).find(filter).toArray();
  const state = async () => {
    const names = (await data.listCollections().toArray()).map(({ name }) => name).sort();
    const documents = await Promise.all(names.map((name) => data.collection(name).find().toArray()));
    const sharded = await inConfig('collections', { _id: /^faultline/ });
    const chunks = await inConfig('chunks', { uuid: sharded[0]?.['uuid'] as unknown });
    return [names, documents, sharded, chunks, await inConfig('settings'), await inConfig('databases')];
  };
  return { port, state };
}

async function replicaSet(port: number, role: string): Promise<string> {
  const name = `set${port}`;
  const host = `${HOST}:${port}`;
  serve(`mongod --${role} --replSet ${name} --bind_ip ${HOST} --port ${port} --nounixsocket --dbpath .`);
  const client = await mongoAt(port);
  await client.db('admin').command({ replSetInitiate: { _id: name, members: [{ _id: 0, host }] } });
  return `${name}/${host}`;
}

async function mongoAt(port: number): Promise<MongoClient> {
  const client = await eventually(() => MongoClient.connect(`mongodb://${HOST}:${port}`, { directConnection: true }));
  onTestFinished(() => client.close());
  return client;
}
