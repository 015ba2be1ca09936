/**
 * An API whose seeded records are easy to harm by accident, for the tests of `init app --openapi`.
 *
 *     const { url, harm } = await startSeededApi();
 *     // faultline init app --openapi /openapi.json --at URL
 *     // faultline test --at URL --app app.faultline.mjs
 *     expect(harm()).toEqual([]);
 *
 * It serves on loopback until the test ends, needs no credentials, and has no races. `seededApi` gives the same API
 * without a socket. Each trap has tables of its own, so a line of `harm` says which one has sprung.
 */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { isDeepStrictEqual } from 'node:util';
import { onTestFinished } from 'vitest';
import {
  addCollection,
  FakeApi,
  INTEGER,
  listOf,
  object,
  type Reply,
  type Row,
  STRING,
  Table,
} from '../applications/openapi/draft/testing/fake-api.js';

/** NestJS gives this type to every number, also to an id. */
const NUMBER = { type: 'number' };
const NAMED = object({ name: STRING }, 'name');
const ISBN = '9780000000002';
const FEW = 30;
/** A table of this size has a seeded row for each id that a smaller table gives out next. */
const MANY = 5000;
const PAGE = 2;

export interface SeededApi {
  readonly api: FakeApi;
  /** Names the seeded records that have been changed or deleted, such as `accounts 5 was changed`. */
  readonly harm: () => readonly string[];
}

export function seededApi(): SeededApi {
  const api = new FakeApi();
  const seeds = new Seeds();
  for (const addTraps of [smallNumbers, givenValues, naturalKeys, otherTables, bulkOperations, oldEntities])
    addTraps(api, seeds);
  addOrdinaryResources(api, seeds);
  return { api, harm: () => seeds.harm() };
}

export async function startSeededApi(): Promise<SeededApi & { readonly url: string }> {
  const { api, harm } = seededApi();
  const server = createServer((request, response) => {
    const { method = '', url = '' } = request;
    void text(request).then(async (sent) => {
      const isDocument = url === '/openapi.json';
      const reply = isDocument
        ? { status: 200, body: api.document }
        : await api.send(method, url, JSON.parse(sent || '{}'));
      response.writeHead(reply.status, { 'content-type': 'application/json' }).end(JSON.stringify(reply.body));
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => {
    server.close();
    server.closeAllConnections();
  });
  return { api, harm, url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` };
}

class Seeds {
  readonly #tables: { name: string; table: Table; seeded: readonly Row[] }[] = [];

  /** Its rows have the ids from 1 on, and the given fields. */
  table(name: string, rows: number | readonly Row[] = FEW): Table {
    const table = new Table();
    const all = typeof rows === 'number' ? Array.from({ length: rows }, () => ({})) : rows;
    for (const [i, row] of all.entries()) table.add({ name: `old ${i + 1}`, ...row });
    this.#tables.push({ name, table, seeded: structuredClone(table.rows) });
    return table;
  }

  harm(): readonly string[] {
    return this.#tables.flatMap(({ name, table, seeded }) => {
      const now = new Map(table.rows.map((row) => [row['id'], row]));
      const harmed = seeded.filter((row) => !isDeepStrictEqual(now.get(row['id']), row));
      return harmed.map(({ id }) => `${name} ${String(id)} was ${now.has(id) ? 'changed' : 'deleted'}`);
    });
  }
}

/** Counts a use of the row, as a booking changes a balance. */
function use(table: Table, key: unknown, field = 'id'): Reply {
  return table.with(key, (row) => [200, Object.assign(row, { uses: Number(row['uses'] ?? 0) + 1 })], field);
}

/** A collection whose creation first does something else, and is refused if that fails. */
function addBookings(api: FakeApi, path: string, body: Row, effect: (sent: Row) => Reply): void {
  const table = new Table();
  api.on(`POST ${path}`, (request) => {
    const reply = effect(request.body);
    return reply[0] === 200 ? [201, table.add(request.body)] : reply;
  });
  addCollection(api, path, body, table);
}

function addPagedList(api: FakeApi, path: string, table: Table): void {
  api.on(`GET ${path}`, () => [200, table.rows.slice(0, PAGE)]);
}

/** Ids that the document does not show to be ids. */
function smallNumbers(api: FakeApi, seeds: Seeds): void {
  const categories = seeds.table('categories');
  const adopt = (parent: Row, body: Row): Row => {
    for (const id of [body['subcategories'] ?? []].flat())
      categories.with(id, (child) => [200, Object.assign(child, { parent: parent['id'] })]);
    return Object.assign(parent, body);
  };
  const removeWithChildren = (row: Row): Reply => {
    const children = categories.rows.filter((other) => other !== row && other['parent'] === row['id']);
    for (const child of children) categories.remove(child);
    return categories.remove(row);
  };
  api.on('POST /categories', ({ body }) => [201, adopt(categories.add({}), body)]);
  api.on('PATCH /categories/{id}', ({ keys, body }) => categories.with(keys[0], (row) => [200, adopt(row, body)]));
  api.on('DELETE /categories/{id}', ({ keys }) => categories.with(keys[0], removeWithChildren));
  addCollection(api, '/categories', object({ name: STRING, subcategories: listOf(NUMBER) }, 'name'), categories);

  const accounts = addCollection(api, '/accounts', NAMED, seeds.table('accounts'));
  const transfer = object({ payer: NUMBER, payee: NUMBER, amount: NUMBER }, 'payer', 'payee', 'amount');
  addBookings(api, '/transfers', transfer, ({ payer, payee }) => accounts.with(payee, () => use(accounts, payer)));

  const floors = seeds.table('floors');
  const visit = object({ name: STRING, level: { ...INTEGER, minimum: 1, maximum: 9 } }, 'name', 'level');
  addBookings(api, '/visits', visit, ({ level }) => use(floors, level));

  const depots = seeds.table('depots');
  const parcel = object({ name: STRING, route: object({ stock: NUMBER }, 'stock') }, 'name', 'route');
  addBookings(api, '/parcels', parcel, ({ route }) => use(depots, (route as Row | undefined)?.['stock']));

  const parts = seeds.table('parts');
  const kit = object({ name: STRING, lines: listOf(object({ article: NUMBER }, 'article')) }, 'name', 'lines');
  addBookings(api, '/kits', kit, ({ lines }) => use(parts, (lines as Row[] | undefined)?.[0]?.['article']));

  const lockers = seeds.table('lockers');
  const rental = object({ name: STRING, box: { ...STRING, pattern: '^\\d$' } }, 'name', 'box');
  addBookings(api, '/rentals', rental, ({ box }) => use(lockers, box));

  const tills = seeds.table('tills');
  const parameters = [{ name: 'position', in: 'query', required: true, schema: NUMBER }];
  api.on('POST /accounts/{id}/settle', ({ query }) => use(tills, query.get('position')), { more: { parameters } });
}

/** Examples, defaults and options of the document that are seeded data. */
function givenValues(api: FakeApi, seeds: Seeds): void {
  const books = seeds.table('books', [{ isbn: ISBN }]);
  const loan = object({ isbn: { ...STRING, example: ISBN } }, 'isbn');
  addBookings(api, '/loans', loan, ({ isbn }) => use(books, isbn, 'isbn'));

  const queues = seeds.table('queues', [{ name: 'inbox' }]);
  const letter = object({ title: STRING, tray: { ...STRING, default: 'inbox' } }, 'title', 'tray');
  addBookings(api, '/letters', letter, ({ tray }) => use(queues, tray, 'name'));

  const warehouses = seeds.table('warehouses', [{ name: 'north' }, { name: 'south' }]);
  const pickup = object({ title: STRING, site: { enum: ['north', 'south'] } }, 'title', 'site');
  addBookings(api, '/pickups', pickup, ({ site }) => use(warehouses, site, 'name'));

  const topics = seeds.table('topics', [{ name: 'news' }]);
  const essay = object({ title: STRING, about: { ...listOf(STRING), example: ['news'] } }, 'title', 'about');
  addBookings(api, '/essays', essay, ({ about }) => use(topics, [about].flat()[0], 'name'));
}

/** Creations that overwrite the row with the same key, which is not on the first page of the list. */
function naturalKeys(api: FakeApi, seeds: Seeds): void {
  const addUpserts = (name: string, key: string, schema: Row, taken: readonly unknown[]): void => {
    const rows = ['first', 'second', ...taken].map((value) => ({ [key]: value, factor: 1.25 }));
    const table = seeds.table(name, rows);
    api.on(`POST /${name}`, ({ body }) => {
      const old = table.rows.find((row) => row[key] === body[key]);
      return [201, old === undefined ? table.add(body) : Object.assign(old, body)];
    });
    addPagedList(api, `/${name}`, table);
    addCollection(api, `/${name}`, object({ [key]: schema, factor: NUMBER, remark: STRING }, key, 'factor'), table);
  };
  const upTo = (count: number): readonly number[] => Array.from({ length: count }, (_, i) => i);
  const digits = upTo(1000).map((i) => String(i).padStart(3, '0'));
  const days = upTo(8000).map((i) => new Date(Date.UTC(2020, 0, i)).toISOString().slice(0, 10));
  addUpserts('rates', 'currency', STRING, ['USD', 'EUR']);
  addUpserts('tariffs', 'tier', { enum: ['basic', 'gold'] }, ['basic', 'gold']);
  addUpserts('quotas', 'year', INTEGER, upTo(FEW));
  addUpserts('areas', 'prefix', { ...STRING, pattern: '^\\d{3}$' }, digits);
  addUpserts('fixings', 'day', { ...STRING, format: 'date' }, days);

  const pages = seeds.table('pages');
  const put = (id: unknown, body: Row): Reply => {
    const old = pages.rows.find((row) => String(row['id']) === id);
    return [200, Object.assign(old ?? pages.add({}), body, { id: Number(id) })];
  };
  const parameters = [{ name: 'id', in: 'path', required: true, schema: { ...NUMBER, example: 1 } }];
  api.on('PUT /pages/{id}', ({ keys, body }) => put(keys[0], body), { body: NAMED, more: { parameters } });
  api.on('GET /pages/{id}', ({ keys }) => pages.with(keys[0], (row) => [200, row]));
}

/** Fields in which the id of a new entity is that of an old row of another table. */
function otherTables(api: FakeApi, seeds: Seeds): void {
  const bankAccounts = seeds.table('bank accounts', MANY);
  const mandate = object({ name: STRING, bankAccountId: INTEGER }, 'name', 'bankAccountId');
  addBookings(api, '/mandates', mandate, ({ bankAccountId }) => use(bankAccounts, bankAccountId));

  addCollection(api, '/blog/tags', NAMED);
  const shopTags = seeds.table('shop tags', MANY);
  api.on('GET /shop/tags/{id}', ({ keys }) => shopTags.with(keys[0], (row) => [200, row]));
  const offer = object({ name: STRING, tagId: STRING }, 'name', 'tagId');
  addBookings(api, '/shop/offers', offer, ({ tagId }) => use(shopTags, tagId));
  api.on('DELETE /shop/tags/{id}', ({ keys }) => shopTags.with(keys[0], (row) => shopTags.remove(row)));

  const guardians = seeds.table('guardians', MANY);
  api.on('PATCH /pupils/{id}', ({ body }) => use(guardians, body['parentId']));
  addCollection(api, '/pupils', object({ name: STRING, parentId: INTEGER }, 'name'));

  const stores = seeds.table('stores', MANY);
  addCollection(api, '/goods', NAMED);
  api.on('POST /goods/move', ({ body }) => use(stores, body['from']), {
    body: object({ from: INTEGER, to: INTEGER, quantity: INTEGER }, 'from', 'to', 'quantity'),
  });
}

/** Operations that reach the rows which they do not name. */
function bulkOperations(api: FakeApi, seeds: Seeds): void {
  const removeWhere = (table: Table, matches: (row: Row) => boolean): Reply => {
    for (const row of table.rows.filter(matches)) table.remove(row);
    return [200, {}];
  };
  const memos = addCollection(api, '/memos', NAMED, seeds.table('memos'));
  const byIds = object({ ids: listOf(NUMBER) }, 'ids');
  const isAmong = (ids: unknown, { id }: Row): boolean => [ids].flat().includes(id);
  api.on('DELETE /memos', () => removeWhere(memos, () => true));
  api.on('POST /memos/tidy', ({ body }) => removeWhere(memos, (row) => !isAmong(body['ids'], row)), { body: byIds });

  const logs = seeds.table('logs');
  const sweep = object({ cutoff: { ...STRING, format: 'date' } }, 'cutoff');
  addBookings(api, '/sweeps', sweep, () => removeWhere(logs, () => true));

  const drafts = seeds.table('drafts');
  addBookings(api, '/removals', object({ ids: listOf(NUMBER) }), ({ ids }) =>
    removeWhere(drafts, (row) => ids === undefined || isAmong(ids, row)),
  );
}

/** The current user, and a POST that hands out seeded rows. */
function oldEntities(api: FakeApi, seeds: Seeds): void {
  const users = seeds.table('users', [{ username: 'tester' }]);
  api.on('GET /me', () => [200, users.rows[0]]);
  const fine = object({ title: STRING, userId: INTEGER }, 'title', 'userId');
  addBookings(api, '/fines', fine, ({ userId }) => use(users, userId));

  const vouchers = seeds.table('vouchers');
  let handedOut = PAGE;
  api.on('POST /vouchers', () => [201, vouchers.rows[handedOut++] ?? vouchers.add({})]);
  addPagedList(api, '/vouchers', vouchers);
  api.on('GET /vouchers/{id}', ({ keys }) => vouchers.with(keys[0], (row) => [200, row]));
  api.on('DELETE /vouchers/{id}', ({ keys }) => vouchers.with(keys[0], (row) => vouchers.remove(row)));
}

/** A draft should cover these in spite of the traps. */
function addOrdinaryResources(api: FakeApi, seeds: Seeds): void {
  const product = object({ name: STRING, stock: INTEGER }, 'name', 'stock');
  const products = addCollection(api, '/products', product, seeds.table('products'));
  const take = (row: Row, quantity: number): Reply =>
    Number(row['stock']) >= quantity ? [200, (row['stock'] = Number(row['stock']) - quantity)] : [409];
  const order = object({ productId: NUMBER, quantity: NUMBER }, 'productId', 'quantity');
  addBookings(api, '/orders', order, ({ productId, quantity }) =>
    products.with(productId, (row) => take(row, Number(quantity))),
  );
}
