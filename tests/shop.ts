// Stand-ins for the images of the shop in examples/shop, and of its twin in tests/python-shop.
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import {
  type Base,
  ensureBase,
  findBase,
  imageVariables,
  makeImage,
  SERVERS,
} from '../clusters/docker/testing/stand-in.js';
import { standIn as postgres } from '../clusters/docker/testing/stand-ins/postgres.js';
import { standIn as redis } from '../clusters/docker/testing/stand-ins/redis.js';
import { shellWord } from '../src/internal.js';
import { ROOT, sourceFiles } from './source-files.js';

const SHOP = 'examples/shop';
const PYTHON: Base = {
  packages: ['gunicorn', 'nginx-light', 'python3-flask', 'python3-psycopg2', 'python3-redis', 'python3-rq'],
  flags: '--plugin tests/python-shop/packages.mjs --system python-shop',
};

export const SHOP_COMPOSE = join(ROOT, SHOP, 'compose.yaml');
export const PYTHON_SHOP_COMPOSE = join(ROOT, 'tests/python-shop/docker-compose.yml');
export const SHOP_TESTS = join(ROOT, SHOP, 'shop.faultline.mjs');

const textOf = (file: string): string => readFileSync(join(ROOT, file), 'utf8');

/** Makes the images that do not exist yet, and returns the variables that select them in SHOP_COMPOSE. */
export async function shopImages(): Promise<Record<string, string>> {
  const [servers, shop] = await Promise.all([imageVariables(postgres, redis), makeShop()]);
  return { ...servers, SHOP_IMAGE: shop };
}

/** The same for PYTHON_SHOP_COMPOSE. It is for long tests only: the first call builds a base image, for minutes. */
export async function pythonShopImages(): Promise<Record<string, string>> {
  const base = await ensureBase(PYTHON);
  const python = await makeImage({ name: 'python-shop', base: PYTHON, changes: ['CMD ["sh"]'] }, base);
  return { ...(await imageVariables(postgres, redis)), PYTHON_SHOP_IMAGE: python };
}

/** The packages have an image of their own, so that a change to the code does not install them again. */
async function makeShop(): Promise<string> {
  const { dependencies } = JSON.parse(textOf(`${SHOP}/package.json`)) as { dependencies: Record<string, string> };
  const npm = Object.entries(dependencies).map(([name, version]) => `${name}@${version}`);
  const base = await findBase(SERVERS);
  const packages = await makeImage({ name: 'shop-packages', base: SERVERS, npm, changes: ['WORKDIR /app'] }, base);
  const setup = copyToApp(SHOP, /\.(js|json|sql)$/);
  const changes = ['USER nobody', 'CMD ["node", "api.js"]'];
  return makeImage({ name: 'shop', base: SERVERS, setup, changes }, packages);
}

/** A shell script that writes the matching files of a folder to /app. */
function copyToApp(folder: string, pattern: RegExp): string {
  const files = sourceFiles(folder).filter((file) => pattern.test(file));
  const commands = files.flatMap((file) => {
    const target = join('/app', file.slice(folder.length));
    return [`mkdir -p ${dirname(target)}`, `printf %s ${shellWord(textOf(file))} > ${target}`];
  });
  return commands.join('\n');
}
