import { describe, expect, it } from 'vitest';
import type { AppResponse } from '../../../src/plugin/app-tests.js';
import { type Clock, NS_PER_MS, realClock } from '../../../src/time/clock.js';
import { readDocument } from '../document/read.js';
import { NoAnswer, type Transport } from '../transport.js';
import { type Draft, draftTests, ServerLost } from './draft.js';
import { Hazards } from './plan/hazards.js';
import { addCollection, FakeApi, object, type Reply, STRING } from './testing/fake-api.js';

const DENIED: AppResponse = { status: 401, headers: {}, body: null };
const REQUEST_MS = 10;

interface Habits {
  /** What `POST /notes/{id}/ring` does besides changing its note. */
  readonly ring: (host: Host) => void;
  readonly canLogIn?: boolean;
  readonly hasPublicReads?: boolean;
}

/** A server with a login, on a clock that only requests and pauses advance. */
class Host {
  isLoggedIn = true;
  stopsAtMs = Infinity;
  nowMs = 0;
  readonly #api = new FakeApi();

  constructor(private readonly habits: Habits) {
    const notes = addCollection(this.#api, '/notes', object({ title: STRING }));
    const mark = (key: unknown, field: string): Reply => notes.with(key, (row) => [200, (row[field] = true)]);
    this.#api.on('POST /notes/{id}/ring', ({ keys }) => {
      habits.ring(this);
      return mark(keys[0], 'ring');
    });
    for (const verb of ['close', 'flag']) this.#api.on(`POST /notes/{id}/${verb}`, ({ keys }) => mark(keys[0], verb));
  }

  draft(hazards = new Hazards(), mayStartOver = false): Promise<Draft> {
    const transport: Transport = {
      send: (method, path, body) => this.#answer(this.isLoggedIn, method, path, body),
      look: (path, as) => this.#answer(this.isLoggedIn && as === 'session', 'GET', path),
      logIn: async () => (this.isLoggedIn = this.habits.canLogIn === true),
    };
    const clock: Clock = {
      ...realClock(),
      now: () => this.nowMs * NS_PER_MS,
      sleep: async (ms) => void (this.nowMs += ms),
    };
    const frame = { command: '', preamble: '', hide: String, progress: () => undefined };
    const document = readDocument(JSON.stringify(this.#api.document));
    return draftTests(document, transport, { ...frame, clock, hazards, mayStartOver });
  }

  async #answer(isKnown: boolean, method: string, path: string, body?: unknown): Promise<AppResponse> {
    this.nowMs += REQUEST_MS;
    if (this.nowMs >= this.stopsAtMs) throw new NoAnswer('connection refused');
    const isPublic = method === 'GET' && this.habits.hasPublicReads === true;
    return isKnown || isPublic ? await this.#api.send(method, path, body) : DENIED;
  }
}

async function draftInCopies(habits: Habits): Promise<Draft> {
  const hazards = new Hazards();
  for (let copies = 1; ; copies++) {
    try {
      return await new Host(habits).draft(hazards, copies < 5);
    } catch (error) {
      if (!(error instanceof ServerLost)) throw error;
    }
  }
}

function expectOnlyRingLeftOut({ text, summary }: Draft, reason: string): void {
  expect(summary).toEqual([expect.stringContaining('covers 5 of 6'), expect.stringContaining(reason)]);
  expect(text).toContain('//   POST /notes/{id}/ring\n');
}

describe('an operation that ends the login', () => {
  const ring = (host: Host): void => void (host.isLoggedIn = false);

  it.each([false, true])('is left out, and the draft logs in again (public reads: %s)', async (hasPublicReads) => {
    expectOnlyRingLeftOut(await new Host({ ring, canLogIn: true, hasPublicReads }).draft(), 'own login');
  });

  it('is left out in a new copy, if the login does not work again', async () => {
    expectOnlyRingLeftOut(await draftInCopies({ ring }), 'own login');
  });

  it('ends a draft that has no other server, which keeps what has worked', async () => {
    const { text, summary } = await new Host({ ring }).draft();
    expect(text).toContain('setTitle:');
    expect(text).not.toContain('ring:');
    expect(summary.at(-1)).toContain("--without 'POST /notes/{id}/ring'");
  });
});

it.each([0, 100, 1500])('leaves out an operation that stops the server after %i ms', async (delayMs) => {
  const ring = (host: Host): void => void (host.stopsAtMs = Math.min(host.stopsAtMs, host.nowMs + delayMs));
  expectOnlyRingLeftOut(await draftInCopies({ ring }), 'a stop of the server');
});
