// A transfer that is not atomic: two writes without a transaction.
import { Router } from 'express';
import { db, transaction } from '../db.js';
import { isFixed } from '../fixed.js';

// The bug: each of the two updates commits by itself. Between them the money is in neither account,
// and if the server or its connection dies there, it is gone for good.
function transferBuggy(customer, details) {
  return move(db, customer, details);
}

// The fix: in a transaction, both updates take effect or neither does.
// It locks the accounts in a fixed order, so that two opposite transfers cannot deadlock.
function transferFixed(customer, details) {
  return transaction(async (client) => {
    await client.query('SELECT FROM accounts WHERE customer = $1 ORDER BY name FOR UPDATE', [customer]);
    return move(client, customer, details);
  });
}

async function move(client, customer, { from, to, amount }) {
  const withdraw = 'UPDATE accounts SET balance = balance - $3 WHERE customer = $1 AND name = $2 AND balance >= $3';
  const deposit = 'UPDATE accounts SET balance = balance + $3 WHERE customer = $1 AND name = $2';
  const { rowCount } = await client.query(withdraw, [customer, from, amount]);
  if (rowCount === 0) return false;
  await client.query(deposit, [customer, to, amount]);
  return true;
}

const transfer = isFixed('transfers') ? transferFixed : transferBuggy;

const ACCOUNTS = ['credit', 'giftCard'];

export const transfers = Router();

transfers.put('/customers/:id/accounts', async (req, res) => {
  const sql = "INSERT INTO accounts VALUES ($1, 'credit', $2), ($1, 'giftCard', $3) ON CONFLICT DO NOTHING";
  await db.query(sql, [req.params.id, req.body.credit, req.body.giftCard]);
  res.status(204).end();
});

transfers.post('/customers/:id/transfers', async (req, res) => {
  const { from, to, amount } = req.body;
  const isValid = ACCOUNTS.includes(from) && ACCOUNTS.includes(to) && amount > 0;
  if (!isValid) return res.status(400).json({ error: 'name two accounts and a positive amount' });
  const moved = await transfer(req.params.id, { from, to, amount });
  if (!moved) return res.status(409).json({ error: 'not enough money' });
  res.status(201).json({ amount });
});

transfers.get('/customers/:id/accounts', async (req, res) => {
  const { rows } = await db.query('SELECT name, balance FROM accounts WHERE customer = $1', [req.params.id]);
  if (rows.length === 0) return res.status(404).json({ error: 'no such customer' });
  res.json(Object.fromEntries(rows.map(({ name, balance }) => [name, balance])));
});
