// A lost job: commit, then enqueue.
import { Queue } from 'bullmq';
import { Router } from 'express';
import { db, transaction } from '../db.js';
import { isFixed } from '../fixed.js';
import { redis } from '../redis.js';

const shipping = new Queue('shipping', {
  connection: redis,
  defaultJobOptions: { attempts: 100, backoff: 1000, removeOnComplete: true },
});
shipping.on('error', (error) => console.error(`queue: ${error.message}`));

const INSERT_ORDER = 'INSERT INTO orders (customer, number) VALUES ($1, $2) ON CONFLICT DO NOTHING';

// The bug: the order goes to PostgreSQL and its job to Redis, and no transaction spans both.
// If the server dies in between, or the database's reply is lost, the order exists and nobody ships it.
async function placeBuggy(customer, number) {
  await db.query(INSERT_ORDER, [customer, number]);
  await shipping.add('ship', { customer, number });
}

// The fix: an outbox. The order and a note to ship it are committed together, and the worker turns notes into jobs.
// A note stays until its order is shipped, so a job that is lost on the way is sent again.
async function placeFixed(customer, number) {
  await transaction(async (client) => {
    await client.query(INSERT_ORDER, [customer, number]);
    await client.query('INSERT INTO outbox VALUES ($1, $2) ON CONFLICT DO NOTHING', [customer, number]);
  });
}

export async function relayOutbox() {
  const sql = "UPDATE outbox SET due = now() + interval '10 seconds' WHERE due <= now() RETURNING customer, number";
  const { rows } = await db.query(sql);
  if (rows.length > 0) await shipping.addBulk(rows.map((order) => ({ name: 'ship', data: order })));
}

/** The worker's job. It may run more than once for an order, which does no harm. */
export async function ship({ customer, number }) {
  await db.query('UPDATE orders SET shipped = true WHERE customer = $1 AND number = $2', [customer, number]);
  await db.query('DELETE FROM outbox WHERE customer = $1 AND number = $2', [customer, number]);
}

const place = isFixed('orders') ? placeFixed : placeBuggy;

export const orders = Router();

orders.put('/customers/:id/orders/:number', async (req, res) => {
  const number = Number(req.params.number);
  await place(req.params.id, number);
  res.status(202).json({ number });
});

orders.get('/customers/:id/orders', async (req, res) => {
  const sql = 'SELECT number, shipped FROM orders WHERE customer = $1 ORDER BY number';
  const { rows } = await db.query(sql, [req.params.id]);
  res.json(rows);
});
