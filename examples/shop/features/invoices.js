// A lock in Redis whose lease expires.
import { randomUUID } from 'node:crypto';
import { Router } from 'express';
import { db, transaction } from '../db.js';
import { isFixed } from '../fixed.js';
import { redis } from '../redis.js';

const UNLOCK = "if redis.call('get', KEYS[1]) == ARGV[1] then redis.call('del', KEYS[1]) end";

// The bug: the lock must expire, or a dead server would hold it for ever. But a server that only stalls loses it too,
// and does not notice. Another one takes the lock, and both issue the same number. A longer lease only makes it rarer.
async function issueBuggy(customer) {
  const key = `lock:invoices:${customer}`;
  const token = randomUUID();
  const locked = await redis.set(key, token, 'PX', 1000, 'NX');
  if (!locked) return undefined;
  try {
    return await insertNext(db, customer);
  } finally {
    await redis.eval(UNLOCK, 1, key, token);
  }
}

// The fix: take the lock in the database that it protects. It lasts exactly as long as the transaction,
// so a server that has lost the lock can no longer commit.
function issueFixed(customer) {
  return transaction(async (client) => {
    const { rows } = await client.query('SELECT pg_try_advisory_xact_lock(hashtext($1)) AS locked', [customer]);
    if (!rows[0].locked) return undefined;
    return insertNext(client, customer);
  });
}

async function insertNext(client, customer) {
  const { rows } = await client.query('SELECT max(number) AS last FROM invoices WHERE customer = $1', [customer]);
  const number = (rows[0].last ?? 0) + 1;
  await client.query('INSERT INTO invoices VALUES ($1, $2)', [customer, number]);
  return number;
}

const issue = isFixed('invoices') ? issueFixed : issueBuggy;

export const invoices = Router();

invoices.post('/customers/:id/invoices', async (req, res) => {
  const number = await issue(req.params.id);
  if (number === undefined) return res.status(423).json({ error: 'locked' });
  res.status(201).json({ number });
});

invoices.get('/customers/:id/invoices', async (req, res) => {
  const { rows } = await db.query('SELECT number FROM invoices WHERE customer = $1 ORDER BY number', [req.params.id]);
  res.json(rows.map((row) => row.number));
});
