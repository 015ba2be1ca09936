import { describe, expect, it } from 'vitest';
import { drafted } from './testing/drafted.js';
import {
  addCollection,
  allowing,
  BOOLEAN,
  FakeApi,
  IN_COPY,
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
      const parameters = Object.entries({ amount: INTEGER, quiet: BOOLEAN, scope: STRING }).map(([name, schema]) => {
        return { name, in: 'query', schema };
      });
      api.on('POST /accounts/{id}/fill', ({ keys, query }) => add(accounts, keys[0], query.get('amount')), {
        more: { parameters },
      });
    });
    expect(text).toContain('api.post(`${accountPath}/fill?amount=${n + 173205000}`)');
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
    expect(actions).toEqual({ pet: ['setName', 'setAge'] });
  });

  it('may be a verb that names the entity', async () => {
    const { actions, text } = await drafted(
      (api, firstId) => {
        const accounts = addCollection(api, '/accounts', ACCOUNT, new Table(firstId));
        api.on(
          'POST /accounts/raise',
          ({ body }) => add(accounts, (body['names'] as Row[])[0], body['slots'], 'name'),
          {
            body: object({ names: listOf(STRING), slots: INTEGER, everyone: BOOLEAN }, 'names', 'slots'),
          },
        );
        const transfer = ({ from, to, amount }: Row): Reply =>
          accounts.with(to, () => add(accounts, from, -Number(amount)));
        api.on('POST /accounts/transfer', ({ body }) => transfer(body), {
          body: object({ from: INTEGER, to: INTEGER, amount: INTEGER }),
        });
      },
      allowing('names', 'slots', 'from', 'to', 'amount'),
    );
    expect(actions['accounts']).toEqual(['setName', 'setBalance', 'raise', 'transfer', 'delete']);
    expect(text).toContain("api.post('/accounts/raise', { names: [account.name], slots: n })");
    expect(text).toContain('{ from: account.id, to: thirdAccount.id, amount: n }');
  });

  it('is not sent if it may reach other entities', async () => {
    const api = new FakeApi();
    const byId = object({ id: INTEGER }, 'id');
    const operations = {
      'POST /notes/keep-only': object({ ids: listOf(INTEGER) }, 'ids'),
      'POST /notes/reorder': object({ ids: listOf(INTEGER) }, 'ids'),
      'POST /notes/snapshot': object({ title: STRING }, 'title'),
      'POST /notes/archive': object({ from: INTEGER, to: INTEGER }, 'from', 'to'),
      'POST /notes/close': object({ id: INTEGER, mode: { enum: ['one', 'all'] } }, 'id', 'mode'),
      'POST /notes/broadcast': object({ note: STRING }, 'note'),
      'POST /notes/select': byId,
      'POST /notes/add': byId,
      'PUT /notes': object({ ids: listOf(INTEGER), title: STRING }, 'ids'),
      'PATCH /notes': byId,
      'PUT /users': object({ id: INTEGER, name: STRING }),
    };
    for (const path of ['/notes', '/users']) addCollection(api, path, NOTE);
    for (const [route, body] of Object.entries(operations)) api.on(route, () => [200], { body });
    await api.draft(IN_COPY);
    expect(api.requests.filter(({ method, path }) => `${method} ${path}` in operations)).toEqual([]);
  });

  it.each([
    ['is sent if the API has only one resource', [], INTEGER, true],
    ['is sent if their description names one', ['/boxes'], { ...INTEGER, description: 'The account that pays.' }, true],
    ['is not sent if they may be of another resource', ['/boxes'], INTEGER, false],
  ])('in a copy, with plain from and to, %s', async (_, others, end, isSent) => {
    const { sent } = await drafted((api, firstId) => {
      const accounts = addCollection(api, '/accounts', ACCOUNT, new Table(firstId));
      for (const path of others) addCollection(api, path, ACCOUNT);
      api.on('POST /transfers', ({ body }) => accounts.with(body['from'], () => add(accounts, body['to'], 1)), {
        body: object({ from: end, to: end, amount: INTEGER }, 'from', 'to', 'amount'),
      });
    }, IN_COPY);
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

it('names a test after its resource, even if a variable cannot have that name', async () => {
  const { actions } = await drafted((api) => void addCollection(api, '/classes', NOTE));
  expect(Object.keys(actions)).toEqual(['classes', 'newClass']);
});
