// A lost update: read, modify, write.
import { Router } from 'express';
import { db } from '../db.js';
import { isFixed } from '../fixed.js';

// The bug: two requests read the same cart, and each writes it back with its own item.
// The later write erases the other's item.
async function addBuggy(id, item) {
  const items = await itemsOf(id);
  items.push(item);
  const sql = 'INSERT INTO carts VALUES ($1, $2) ON CONFLICT (id) DO UPDATE SET items = excluded.items';
  await db.query(sql, [id, JSON.stringify(items)]);
}

// The fix: send the change instead of the result.
// The database appends the item to whatever the cart holds at that moment.
async function addFixed(id, item) {
  const sql = 'INSERT INTO carts VALUES ($1, $2) ON CONFLICT (id) DO UPDATE SET items = carts.items || excluded.items';
  await db.query(sql, [id, JSON.stringify([item])]);
}

async function itemsOf(id) {
  const { rows } = await db.query('SELECT items FROM carts WHERE id = $1', [id]);
  return rows[0]?.items ?? [];
}

const add = isFixed('cart') ? addFixed : addBuggy;

export const cart = Router();

cart.post('/carts/:id/items', async (req, res) => {
  await add(req.params.id, req.body.item);
  res.status(201).json({ item: req.body.item });
});

cart.get('/carts/:id', async (req, res) => {
  res.json({ items: await itemsOf(req.params.id) });
});
