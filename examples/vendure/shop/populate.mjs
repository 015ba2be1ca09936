// Creates the tables, and the least that a shop needs to sell its products.
import { bootstrap } from '@vendure/core';
import { populate } from '@vendure/core/cli/index.js';
import { config } from './config.mjs';

const data = {
  defaultLanguage: 'en',
  defaultZone: 'Europe',
  countries: [{ name: 'Ireland', code: 'IE', zone: 'Europe' }],
  taxRates: [{ name: 'Standard', percentage: 20 }],
  shippingMethods: [],
  paymentMethods: [],
  collections: [],
};

const dbConnectionOptions = { ...config.dbConnectionOptions, synchronize: true };
const app = await populate(() => bootstrap({ ...config, dbConnectionOptions }), data, 'shop/products.csv');
await app.close();
