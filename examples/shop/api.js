import express from 'express';
import { cart } from './features/cart.js';
import { charges } from './features/charges.js';
import { invoices } from './features/invoices.js';
import { orders } from './features/orders.js';
import { prices } from './features/prices.js';
import { stock } from './features/stock.js';
import { transfers } from './features/transfers.js';

const app = express();
app.use(express.json());
app.use(stock, cart, transfers, orders, invoices, charges, prices);
app.use((error, req, res, next) => {
  if (res.headersSent) return next(error);
  console.error(`${req.method} ${req.path}: ${error.message}`);
  res.status(error.status ?? 500).json({ error: error.message });
});

const port = process.env.PORT ?? 3000;
app.listen(port, (error) => {
  if (error) throw error;
  console.log(`The shop listens on port ${port}.`);
});
