// Overselling: check, then act.
import { Router } from 'express';
import { db } from '../db.js';
import { isFixed } from '../fixed.js';

// The bug: two buyers can both see the last item before either takes it.
// Both pass the check, and both get it.
async function buyBuggy(id) {
  const { rows } = await db.query('SELECT stock FROM products WHERE id = $1', [id]);
  if (rows.length === 0 || rows[0].stock <= 0) return false;
  await db.query('UPDATE products SET stock = stock - 1, sold = sold + 1 WHERE id = $1', [id]);
  return true;
}

// The fix: one statement checks and acts. The second buyer waits for the first one's lock on the row,
// and PostgreSQL then checks the condition again.
async function buyFixed(id) {
  const sql = 'UPDATE products SET stock = stock - 1, sold = sold + 1 WHERE id = $1 AND stock > 0';
  const { rowCount } = await db.query(sql, [id]);
  return rowCount === 1;
}

const buy = isFixed('stock') ? buyFixed : buyBuggy;

export const stock = Router();

stock.put('/products/:id', async (req, res) => {
  const sql = 'INSERT INTO products (id, stock) VALUES ($1, $2) ON CONFLICT DO NOTHING';
  await db.query(sql, [req.params.id, req.body.stock]);
  res.status(204).end();
});

stock.post('/products/:id/buy', async (req, res) => {
  const bought = await buy(req.params.id);
  if (!bought) return res.status(409).json({ error: 'sold out' });
  res.json({ bought });
});

stock.get('/products/:id', async (req, res) => {
  const { rows } = await db.query('SELECT stock, sold FROM products WHERE id = $1', [req.params.id]);
  if (rows.length === 0) return res.status(404).json({ error: 'no such product' });
  res.json(rows[0]);
});
