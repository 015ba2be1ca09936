// Counts votes for tests/start.live.test.ts. STORE says where: in `memory`, in a `file`, in a file that is written
// `late`, or in `postgres`.
import { spawn } from 'node:child_process';
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import pg from 'pg';

const { STORE, PORT, DATABASE_URL, MIGRATES, IS_RACY } = process.env;
// These stand for addresses in the code, which faultline cannot rewrite.
const fixed = existsSync('fixed.json') ? JSON.parse(readFileSync('fixed.json', 'utf8')) : {};

function inMemory(save = () => undefined) {
  const votes = existsSync('votes') ? readFileSync('votes', 'utf8').split('\n') : [];
  return {
    count: (id) => votes.filter((vote) => vote === id).length,
    add(id) {
      votes.push(id);
      save(id);
    },
  };
}

async function inPostgres() {
  const pool = new pg.Pool({ connectionString: fixed.url ?? DATABASE_URL });
  pool.on('error', () => undefined).on('connect', (client) => client.on('error', () => undefined));
  if (MIGRATES) await pool.query('CREATE TABLE IF NOT EXISTS votes (id text PRIMARY KEY, count int)');
  if (process.argv.includes('--migrate')) process.exit();
  const count = async (id) => (await pool.query('SELECT count FROM votes WHERE id = $1', [id])).rows[0]?.count ?? 0;
  const upsert = 'INSERT INTO votes VALUES ($1, $2) ON CONFLICT (id) DO UPDATE SET count =';
  const addRacily = async (id) => pool.query(`${upsert} $2`, [id, (await count(id)) + 1]);
  return { count, add: IS_RACY ? addRacily : (id) => pool.query(`${upsert} votes.count + 1`, [id, 1]) };
}

const save = (id) => appendFileSync('votes', `${id}\n`);
const STORES = {
  memory: () => inMemory(),
  file: () => inMemory(save),
  late: () => inMemory((id) => setTimeout(save, 1000, id)),
  postgres: inPostgres,
};
const store = await STORES[STORE]();

// This child has its own session, and nothing of the environment.
const child = spawn(process.execPath, ['-e', 'setTimeout(() => {}, 300_000)'], { detached: true, env: {} });
appendFileSync('pids', `${process.pid}\n${child.pid}\n`);

createServer(async ({ method, url }, response) => {
  try {
    if (method === 'POST') await store.add(url);
    response.setHeader('content-type', 'application/json').end(JSON.stringify(await store.count(url)));
  } catch (error) {
    console.error(error.message);
    response.writeHead(500).end();
  }
}).listen(fixed.port ?? PORT, '127.0.0.1', () => console.log('Counting votes.'));
