// A stale cache: fill it on a miss, delete from it on a write.
import { Router } from 'express';
import { db } from '../db.js';
import { isFixed } from '../fixed.js';
import { redis } from '../redis.js';

// The bug: a reader loads the old price, a writer changes it and deletes the entry, and then the reader caches the
// old price. It stays until it expires. The same happens if the writer dies before its delete.
const buggy = {
  async read(product) {
    const cached = await redis.get(`price:${product}`);
    if (cached !== null) return Number(cached);
    const row = await load(product);
    if (row === undefined) return undefined;
    await redis.set(`price:${product}`, row.price, 'EX', 300);
    return row.price;
  },
  async write(product, price) {
    await save(product, price);
    await redis.del(`price:${product}`);
  },
};

// The fix: the row's version is part of the key, so an entry never goes stale and needs no delete.
// Each read asks the database for the version. That pays off when the cached value costs more, like a rendered page.
const fixed = {
  async read(product) {
    const { rows } = await db.query('SELECT version FROM prices WHERE product = $1', [product]);
    if (rows.length === 0) return undefined;
    const cached = await redis.get(`price-version:${product}:${rows[0].version}`);
    if (cached !== null) return Number(cached);
    const row = await load(product);
    await redis.set(`price-version:${product}:${row.version}`, row.price, 'EX', 300);
    return row.price;
  },
  write: save,
};

async function load(product) {
  const { rows } = await db.query('SELECT price, version FROM prices WHERE product = $1', [product]);
  return rows[0];
}

async function save(product, price) {
  const sql = `INSERT INTO prices (product, price) VALUES ($1, $2)
    ON CONFLICT (product) DO UPDATE SET price = excluded.price, version = prices.version + 1`;
  await db.query(sql, [product, price]);
}

const { read, write } = isFixed('prices') ? fixed : buggy;

export const prices = Router();

prices.put('/products/:id/price', async (req, res) => {
  await write(req.params.id, req.body.price);
  res.status(204).end();
});

prices.get('/products/:id/price', async (req, res) => {
  const price = await read(req.params.id);
  res.json({ price: price ?? null });
});
