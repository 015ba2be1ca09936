// Stand-ins for the images of the shop in examples/shop, and of its twin in tests/fixtures/python-shop.
import { join } from 'node:path';
import { type Base, ensureBase, imageVariables, makeImage } from '../../clusters/docker/testing/stand-in.js';
import { standIn as postgres } from '../../clusters/docker/testing/stand-ins/postgres.js';
import { standIn as redis } from '../../clusters/docker/testing/stand-ins/redis.js';
import { standIn as shop } from '../../clusters/docker/testing/stand-ins/shop.js';
import { ROOT } from './source-files.js';

const SHOP = 'examples/shop';
const PYTHON: Base = {
  packages: ['gunicorn', 'nginx-light', 'python3-flask', 'python3-psycopg2', 'python3-redis', 'python3-rq'],
  flags: '--plugin tests/fixtures/python-shop/packages.mjs --system python-shop',
};

export const SHOP_COMPOSE = join(ROOT, SHOP, 'compose.yaml');
export const PYTHON_SHOP_COMPOSE = join(ROOT, 'tests/fixtures/python-shop/docker-compose.yml');
export const SHOP_TESTS = join(ROOT, SHOP, 'shop.faultline.mjs');

/** Makes the images that do not exist yet, and returns the variables that select them in SHOP_COMPOSE. */
export function shopImages(): Promise<Record<string, string>> {
  return imageVariables(postgres, redis, shop);
}

/** The same for PYTHON_SHOP_COMPOSE. It is for long tests only: the first call builds a base image, for minutes. */
export async function pythonShopImages(): Promise<Record<string, string>> {
  const base = await ensureBase(PYTHON);
  const python = await makeImage({ name: 'python-shop', base: PYTHON, changes: ['CMD ["sh"]'] }, base);
  return { ...(await imageVariables(postgres, redis)), PYTHON_SHOP_IMAGE: python };
}
