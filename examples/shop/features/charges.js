// A double charge: a retry without idempotency.
import { Router } from 'express';
import { db } from '../db.js';
import { isFixed } from '../fixed.js';

// The bug: a client that gets no answer cannot know whether it was charged, so it asks again.
// If only the answer was lost, the customer pays twice.
async function chargeBuggy(customer, amount) {
  await db.query('INSERT INTO charges (customer, amount) VALUES ($1, $2)', [customer, amount]);
}

// The fix: the client repeats its Idempotency-Key, and a unique index admits each key once.
// Looking the key up first would not do, because the retry can overlap the original.
async function chargeFixed(customer, amount, key) {
  const sql = 'INSERT INTO charges (customer, amount, key) VALUES ($1, $2, $3) ON CONFLICT (customer, key) DO NOTHING';
  await db.query(sql, [customer, amount, key]);
}

const charge = isFixed('charges') ? chargeFixed : chargeBuggy;

export const charges = Router();

charges.post('/customers/:id/charges', async (req, res) => {
  await charge(req.params.id, req.body.amount, req.get('Idempotency-Key'));
  res.status(201).json({ amount: req.body.amount });
});

charges.get('/customers/:id/charges', async (req, res) => {
  const { rows } = await db.query('SELECT sum(amount) AS total FROM charges WHERE customer = $1', [req.params.id]);
  res.json(Number(rows[0].total ?? 0));
});
