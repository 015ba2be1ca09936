import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { addCollection, FakeApi, object, play, STRING, Table } from './testing/fake-api.js';

const NAMED = object({ name: STRING });

describe('the draft', () => {
  it('writes no secret of a response into the file', async () => {
    const api = new FakeApi();
    const secrets = ['k3J9dLq02ZpWm7Xv', 'correct horse', 'swordfish'];
    const notes = new Table();
    api.on('POST /notes', ({ body }) => [201, notes.add({ ...body, token: secrets[0] })]);
    addCollection(api, '/notes', NAMED, notes);
    api.on('POST /notes/{id}/share', () => [400, { message: `no: ${secrets[0]} ${secrets[2]}`, password: secrets[1] }]);
    const { text } = await api.draft({ hide: (said) => said.replaceAll('swordfish', '***') });
    expect(text).toContain('share → 400 no: … ***');
    for (const secret of secrets) expect(text).not.toContain(secret);
  });

  it('keeps any text of the document and the server as text', async () => {
    const pieces = [
      "'",
      '"',
      '`',
      '\\',
      '${',
      '}',
      '*/',
      '//',
      '\n',
      '\r',
      '\u2028',
      '\u001b[2J',
      '\u202e',
      '\ud800',
      ' ',
    ];
    const words = ['__proto__', 'constructor', 'class', 'await', 'api', 'id', 'n', 'me', 'read', '1', 'é', 'a'];
    const payload = fc.constant("'+`${globalThis.isInjected=1}`+'");
    const hostile = fc.array(fc.oneof(fc.constantFrom(...pieces, ...words), payload), { minLength: 1, maxLength: 4 });
    const texts = fc.oneof(
      fc.constantFrom(...words),
      hostile.map((parts) => parts.join('')),
    );
    const cases = fc.record({ word: texts, field: texts, option: texts, message: texts, key: texts, envelope: texts });
    const property = fc.asyncProperty(cases, async ({ word, field, option, message, key, envelope }) => {
      const api = new FakeApi();
      const path = `/${word.replace(/[\\/{}\p{C}\p{Zl}]/gu, '')}s`;
      const table = new Table();
      const body = object({ title: STRING, [field]: { enum: [option, 'plain'] } }, 'title', field);
      const slug = (): string => `${key.replaceAll('\ud800', '')}-${table.rows.length}`;
      api.on(`POST ${path}`, (request) => [201, table.add({ ...request.body, slug: slug() })], { body });
      api.on(`GET ${path}`, () => [200, { [envelope]: table.rows }]);
      api.on(`GET ${path}/{slug}`, ({ keys }) => table.with(keys[0], (row) => [200, row], 'slug'));
      api.on(`POST ${path}/{slug}${path}`, ({ keys }) =>
        table.with(keys[0], (row) => [200, (row['on'] = true)], 'slug'),
      );
      api.on(`DELETE ${path}/{slug}`, () => [400, { [message]: message }]);
      const printed: string[] = [];
      const { text, summary } = await api.draft({ progress: (line) => printed.push(line) });

      expect([...printed, ...summary, ...text.split('\n')].join('')).not.toMatch(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/u);
      api.requests.length = 0;
      expect(Object.keys(await play(text, api)).length).toBeGreaterThan(0);
      expect(globalThis).not.toHaveProperty('isInjected');
      const created = api.requests.find(({ method }) => method === 'POST');
      expect(decodeURIComponent(created?.path ?? '')).toBe(path);
      expect([option, 'plain']).toContain(Object.getOwnPropertyDescriptor(created?.body, field)?.value);
    });
    await fc.assert(property, { numRuns: 60 });
  });
});
