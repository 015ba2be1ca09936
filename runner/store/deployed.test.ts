import { expect, it } from 'vitest';
import { systemName, type StoredDeployed } from './deployed.js';

it.each([
  ['mariadb', 'MySQL', 'MySQL'],
  ['mariadb', 'MariaDB', 'mariadb'],
  ['postgres', 'PostgreSQL', 'postgres'],
  ['redis', undefined, 'redis'],
])('calls the system %s with the product %s "%s"', (system, product, name) => {
  const database = { name: system, summary: '', settings: { transactions: { product } } };
  expect(systemName({ system, deployed: { database } as unknown as StoredDeployed })).toBe(name);
});
