import { describe, expect, it } from 'vitest';
import { drafted } from './testing/drafted.js';
import {
  addCollection,
  BOOLEAN,
  FakeApi,
  INTEGER,
  listOf,
  object,
  play,
  type Reply,
  type Row,
  STRING,
  Table,
} from './testing/fake-api.js';

const NOTE = object({ title: STRING, done: BOOLEAN }, 'title');
const ACCOUNT = object({ name: STRING, balance: INTEGER }, 'name');

function add(table: Table, key: unknown, amount: unknown, field = 'id'): Reply {
  return table.with(key, (row) => [200, (row['balance'] = Number(row['balance']) + Number(amount))], field);
}

describe('an incomplete document', () => {
  it('has an update without fields, which takes those of the creation', async () => {
    const { actions } = await drafted((api, firstId) => {
      addCollection(api, '/notes', NOTE, new Table(firstId));
      api.on('PATCH /notes/{id}', () => [500], { body: object({}) });
    });
    expect(actions['notes']).toEqual(['setTitle', 'setDone', 'delete']);
  });

  it('has no fields but those of the answer to a GET', async () => {
    const { actions } = await drafted((api, firstId) => {
      addCollection(api, '/notes', object({}), new Table(firstId));
      const responses = { 200: { content: { 'application/json': { schema: NOTE } } } };
      api.on('GET /notes/{id}', () => [500], { more: { responses } });
    });
    expect(actions['notes']).toEqual(['setTitle', 'setDone', 'delete']);
  });

  it('does not say that an e-mail address is required', async () => {
    const { actions, text } = await drafted((api, firstId) => {
      const pupils = new Table(firstId);
      api.on('POST /pupils', ({ body }) => (body['email'] === undefined ? [400] : [201, pupils.add(body)]));
      addCollection(api, '/pupils', object({ name: STRING, email: STRING }), pupils);
    });
    expect(actions['pupils']).toEqual(['setName', 'delete']);
    expect(text).toContain('email: `${id}@example.invalid`');
  });
});

describe('an action', () => {
  it.each(['application/json-patch+json', 'application/json'])('may be a JSON Patch of the type %s', async (type) => {
    const { actions, text } = await drafted((api, firstId) => {
      const notes = new Table(firstId);
      const apply = (row: Row, steps: unknown): Reply => {
        for (const { path, value } of steps as Row[]) row[String(path).slice(1)] = value;
        return [204];
      };
      api.on('PATCH /notes/{id}', ({ keys, body, contentType = 'application/json' }) =>
        contentType === type ? notes.with(keys[0], (row) => apply(row, body)) : [415],
      );
      addCollection(api, '/notes', NOTE, notes);
      const steps = listOf(object({ op: STRING, path: STRING, value: {} }));
      api.on('PATCH /notes/{id}', () => [500], { body: steps, mediaType: type });
    });
    expect(actions['notes']).toEqual(['setTitle', 'setDone', 'delete']);
    expect(text).toContain("{ op: 'replace', path: '/done', value: true }");
  });

  it('takes its values from the query if it has no body, but no switch', async () => {
    const { text } = await drafted((api, firstId) => {
      const accounts = addCollection(api, '/accounts', ACCOUNT, new Table(firstId));
      const parameters = Object.entries({ amount: INTEGER, quiet: BOOLEAN }).map(([name, schema]) => {
        return { name, in: 'query', schema };
      });
      api.on('POST /accounts/{id}/fill', ({ keys, query }) => add(accounts, keys[0], query.get('amount')), {
        more: { parameters },
      });
    });
    expect(text).toContain('api.post(`${accountPath}/fill?amount=${n}`)');
  });

  it('sets a value that can be compared, if the id of the round is too long for the field', async () => {
    const { text } = await drafted((api, firstId) => {
      addCollection(api, '/contacts', object({ name: { ...STRING, maxLength: 20 } }, 'name'), new Table(firstId));
    });
    expect(text).toContain("api.post('/contacts', { name: shaped('aa-aa-000000', id) })");
    expect(text).toContain('api.patch(contactPath, { name: `qzxvj${(n % 20) + 10}` })');
  });
});

describe('an operation on a collection', () => {
  it('may be a PUT with the id in its body', async () => {
    const { actions } = await drafted((api, firstId) => {
      const pets = new Table(firstId);
      const body = object({ id: INTEGER, name: STRING, age: INTEGER, photoUrls: listOf(STRING) }, 'name', 'photoUrls');
      api.on('POST /pet', (request) => [200, pets.add(request.body)], { body });
      api.on('GET /pet/{id}', ({ keys }) => pets.with(keys[0], (row) => [200, row]));
      api.on('PUT /pet', (request) => pets.with(request.body['id'], (row) => [200, Object.assign(row, request.body)]), {
        body,
      });
    });
    expect(actions).toEqual({ pet: ['setPhotoUrls', 'setName', 'setAge'] });
  });

  it('may be a verb that names the entity', async () => {
    const { actions, text } = await drafted((api, firstId) => {
      const accounts = addCollection(api, '/accounts', ACCOUNT, new Table(firstId));
      api.on('POST /accounts/raise', ({ body }) => add(accounts, (body['names'] as Row[])[0], body['slots'], 'name'), {
        body: object({ names: listOf(STRING), slots: INTEGER, everyone: BOOLEAN }, 'names', 'slots'),
      });
      const transfer = ({ from, to, amount }: Row): Reply =>
        accounts.with(to, () => add(accounts, from, -Number(amount)));
      api.on('POST /accounts/transfer', ({ body }) => transfer(body), {
        body: object({ from: INTEGER, to: INTEGER, amount: INTEGER }),
      });
    });
    expect(actions['accounts']).toEqual(['setName', 'setBalance', 'raise', 'transfer', 'delete']);
    expect(text).toContain("api.post('/accounts/raise', { names: [account.name], slots: n })");
    expect(text).toContain('{ from: account.id, to: thirdAccount.id, amount: n }');
  });

  it('may look its entity up by another key', async () => {
    const { actions } = await drafted((api, firstId) => {
      const notes = addCollection(api, '/notes', NOTE, new Table(firstId));
      api.on('DELETE /notes/title/{title}', ({ keys }) => notes.with(keys[0], (row) => notes.remove(row), 'title'));
      api.on('POST /notes/by-title/{title}/close', ({ keys }) =>
        notes.with(keys[0], (row) => [200, (row['closed'] = true)], 'title'),
      );
    });
    expect(actions['notes']).toEqual(expect.arrayContaining(['deleteByTitle', 'closeByTitle']));
  });

  it('is left out if it also changes the entities of other rounds', async () => {
    const api = new FakeApi();
    const notes = addCollection(api, '/notes', NOTE);
    const body = object({ ids: listOf(INTEGER) }, 'ids');
    const mark = (isMarked: (row: Row) => boolean): Reply => [
      200,
      notes.rows.map((row) => (row['on'] = isMarked(row))),
    ];
    const isIn = (sent: Row, row: Row): boolean => (sent['ids'] as unknown[]).includes(row['id']);
    api.on('POST /notes/choose', (request) => mark((row) => isIn(request.body, row)), { body });
    api.on(
      'POST /notes/bulk-delete',
      ({ body: sent }) => notes.with((sent['ids'] as unknown[])[0], (row) => notes.remove(row)),
      { body },
    );
    const { text } = await api.draft();
    expect((await play(text, api))['notes']).toEqual(['setTitle', 'setDone', 'bulkDelete', 'delete']);
    expect(text).toContain('POST /notes/choose: it changes other entities too');
  });

  it.each([
    ['is sent if the API has only one resource', [], INTEGER, true],
    ['is sent if their description names one', ['/boxes'], { ...INTEGER, description: 'The account that pays.' }, true],
    ['is not sent if they may be of another resource', ['/boxes'], INTEGER, false],
  ])('with plain from and to, %s', async (_, others, end, isSent) => {
    const { sent } = await drafted((api, firstId) => {
      const accounts = addCollection(api, '/accounts', ACCOUNT, new Table(firstId));
      for (const path of others) addCollection(api, path, ACCOUNT);
      api.on('POST /transfers', ({ body }) => accounts.with(body['from'], () => add(accounts, body['to'], 1)), {
        body: object({ from: end, to: end, amount: INTEGER }, 'from', 'to', 'amount'),
      });
    });
    expect(sent.some(({ path }) => path === '/transfers')).toBe(isSent);
  });

  it('is neither sent nor counted if it only searches', async () => {
    const api = new FakeApi();
    addCollection(api, '/notes', NOTE);
    for (const path of ['/notes/search', '/jobs/count']) api.on(`POST ${path}`, () => [200, []]);
    const { text, summary } = await api.draft();
    expect(summary).toEqual(['The draft has 2 tests with 4 actions, and covers 3 of 3 writing operations.']);
    expect(text).toContain('// Not counted: 2 POSTs');
  });
});

describe('a creation that no list shows', () => {
  function addTags(api: FakeApi, create: (tags: Table, body: Row) => Row): Table {
    const tags = new Table();
    api.on('POST /tags', ({ body }) => [200, create(tags, body)], { body: object({ name: STRING }) });
    api.on('GET /tags/{id}', ({ keys }) => tags.with(keys[0], (row) => [200, row]));
    api.on('DELETE /tags/{id}', ({ keys }) => tags.with(keys[0], (row) => tags.remove(row)));
    return tags;
  }

  it('is read by its name', async () => {
    const { actions } = await drafted((api) => {
      const tags = addTags(api, (table, body) => table.add(body));
      api.on('GET /tags/by-name/{name}', ({ keys }) => tags.with(keys[0], (row) => [200, row], 'name'));
    });
    expect(actions).toEqual({ tags: ['delete'], newTag: ['create'] });
  });

  it('is judged by its answer, if equal calls return one entity', async () => {
    const api = new FakeApi();
    addTags(api, (tags, body) => tags.rows.find(({ name }) => name === body['name']) ?? tags.add(body));
    expect(await play((await api.draft()).text, api)).toEqual({ tags: ['delete', 'getOrCreate'] });
  });
});

it('covers hooks, payments and administration, with addresses that lead nowhere', async () => {
  const hook = object({ name: STRING, target: { ...STRING, example: 'https://hooks.example.com/in' } }, 'target');
  const { summary, sent } = await drafted((api, firstId) => {
    addCollection(api, '/webhooks', hook, new Table(firstId));
    addCollection(api, '/admin/users', object({ name: STRING, password: STRING }, 'password'), new Table(firstId));
    const accounts = addCollection(api, '/accounts', ACCOUNT, new Table(firstId));
    api.on('POST /checkout', ({ body }) => add(accounts, body['account_id'], -1), {
      body: object({ account_id: INTEGER }),
    });
  });
  expect(summary[0]).toContain('covers 10 of 10');
  expect(JSON.stringify(sent)).toContain('https://example.invalid/');
  expect(JSON.stringify(sent)).not.toContain('example.com');
});

it('names a test after its resource, even if a variable cannot have that name', async () => {
  const { actions } = await drafted((api) => void addCollection(api, '/classes', NOTE));
  expect(Object.keys(actions)).toEqual(['classes', 'newClass']);
});
