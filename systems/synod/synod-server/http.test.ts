import { describe, expect, it } from 'vitest';
import type { Answer, ClientRequest } from '../../shared/machine.js';
import type { SynodHost } from './host.js';
import { respond } from './http.js';

/** Returns a node's response, and the keys that it was asked to decide. */
function asked(request: ClientRequest): { readonly answer: Answer | undefined; readonly keys: readonly string[] } {
  const keys: string[] = [];
  let answer: Answer | undefined;
  const host = { propose: (key: string) => keys.push(key) } as unknown as SynodHost;
  respond(request, { host, about: { node: 1, incarnation: 1 }, wallMs: () => 0 }, (response) => {
    answer = response;
  });
  return { answer, keys };
}

describe('a key in a path', () => {
  it('is decoded', () => {
    expect(asked({ method: 'POST', path: '/decide/a%2Fb', body: 1 }).keys).toEqual(['a/b']);
  });

  it('with malformed encoding is rejected, and nothing is proposed', () => {
    for (const path of ['/decide/%', '/decide/%E0%A4%A', '/decide/%zz']) {
      const { answer, keys } = asked({ method: 'POST', path, body: 1 });
      expect([path, answer?.status, keys]).toEqual([path, 404, []]);
    }
  });
});
