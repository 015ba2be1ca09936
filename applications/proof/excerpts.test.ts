import { describe, expect, it } from 'vitest';
import { storedRequest, wordsOfRequest, wordsOfResponse } from './excerpts.js';
import { Identity } from '../requests/identity.js';
import { draftOf, requestOf } from '../requests/request.js';

const requestWith = (body: unknown, method = 'POST', path = '/') =>
  requestOf(draftOf(method, path, [body], new Identity()), '', 0);

async function storedBody(body: unknown): Promise<string | undefined> {
  return storedRequest({ method: 'POST', node: 'n1', ...wordsOfRequest(await requestWith(body)) }).body;
}

async function storedResponse(status: number, body: unknown, sent: unknown = {}, headers = {}) {
  const remark = wordsOfResponse({ status, headers, body }, await requestWith(sent));
  return storedRequest({ method: 'POST', path: '/', node: 'n1', status, remark }).remark;
}

describe('a GraphQL request', () => {
  it.each([
    ['mutation Add($n: Int! = 1) { addNote(input: { n: $n }) { id } }', 'mutation Add {"n":3}'],
    ['# (a comment {\nmutation ($n: Int!) { addNote(n: $n) { id } }', 'mutation addNote {"n":3}'],
    ['mutation Add { addNote(text: "a ) {") { id } }', 'mutation Add addNote(text: "a ) {") {"n":3}'],
    ['fragment F on Note { id } query Notes { notes { ...F } }', 'query Notes {"n":3}'],
    ['{ cart { total } user { id } }', 'query cart user {"n":3}'],
    ['red shoes', '{"query":"red shoes","variables":{"n":3}}'],
  ])('is shown by its operation and its variables: %s', async (query, words) => {
    expect(await storedBody({ query, variables: { n: 3 } })).toBe(words);
  });

  it('shows the operation that is chosen', async () => {
    expect(await storedBody({ query: 'query A { a } query B { b }', operationName: 'B' })).toBe('query B');
  });

  it('may be in the path', async () => {
    const path = `/graphql?${String(new URLSearchParams({ query: 'query A { a }', variables: '{"n":3}' }))}`;
    expect(wordsOfRequest(await requestWith(undefined, 'GET', path))).toEqual({
      path: '/graphql',
      body: 'query A {"n":3}',
    });
  });

  it('is answered with its errors, even after long data', async () => {
    const body = { data: 'x'.repeat(3000), errors: [{ message: 'Deadlock', extensions: { code: 'DB' } }] };
    expect(await storedResponse(200, body, { query: '{ a }' })).toBe('errors: Deadlock (DB)');
  });
});

describe('a body', () => {
  it('that is a form is decoded, and has neither its CSRF token nor its password', async () => {
    const fields = { csrfmiddlewaretoken: 'abc', 'user[password]': 'two words', 'user[mail]': 'a b@example.com' };
    expect(await storedBody(new URLSearchParams(fields))).toMatch(
      /^user\[password\]=\*{3}_\w{8}&user\[mail\]=a b@example.com$/,
    );
  });

  it('that has files is summarized', async () => {
    const form = new FormData();
    form.set('title', 'Notes');
    form.set('file', new Blob(['text']), '3.txt');
    expect(await storedBody(form)).toBe('multipart title=Notes&file=<3.txt, 4 bytes>');
    expect(await storedBody(new Uint8Array([0, 255]))).toBe('<2 bytes of application/octet-stream>');
  });

  it('keeps the fields after a long text', async () => {
    expect(await storedBody({ text: 'long '.repeat(2000), n: 3 })).toMatch(/^\{"text":".{60}","n":3\}$/);
  });
});

describe('a response', () => {
  const page = (content: string): string =>
    `<!DOCTYPE html><html><head><title> Tom &amp; Co </title><script>x</script></head><body>${content}</body></html>`;

  it.each([
    [200, page('<p>Welcome</p>'), 'page "Tom & Co"'],
    [
      200,
      page('<ul class="errorlist"><li>Taken.</li><li>Too <b>long</b>.</li></ul>'),
      'page "Tom & Co": Taken. Too long.',
    ],
    [200, page('<p class="error" hidden>No</p><label class="error">Name</label>'), 'page "Tom & Co"'],
    [403, page('<h1>CSRF check failed</h1>'), 'page "Tom & Co": CSRF check failed'],
    [200, '<form><p class="error">It is full.</p></form>', 'page: It is full.'],
  ])('with HTML is shown by its title and its error: %s %s', async (status, body, words) => {
    expect(await storedResponse(status, body)).toBe(words);
  });

  it('is shown by its target only if it redirects', async () => {
    expect(await storedResponse(302, page(''), {}, { location: '/next' })).toBe('to /next');
    expect(await storedResponse(201, { id: 7 }, {}, { location: '/next' })).toBe('{"id":7}');
  });

  it('is stored without what may turn out to be a token', async () => {
    const body = { key: '9944b09199c62bcf9418ad846dd0e4bb', of: 'stock-1fwzwd-000052' };
    expect(await storedResponse(200, body)).toBe('{"key":"9944…","of":"stock-1fwzwd-000052"}');
  });
});
