import type { Json } from '../../paxos/core/index.js';
import { refusal, type Answer, type ClientRequest } from '../../shared/machine.js';
import type { SynodHost } from './host.js';

/** Maximum size of a value, in bytes. */
export const MAX_BODY_BYTES = 64 * 1024;
const BAD_BODY = `the body must be a JSON value other than null, of at most ${MAX_BODY_BYTES} bytes`;

/** A node as its clients see it. */
export interface SynodService {
  readonly host: SynodHost;
  /** Extra fields for GET /status. */
  readonly about: { readonly node: number; readonly incarnation: number };
  /** The wall clock, milliseconds since 1970. */
  readonly wallMs: () => number;
}

/**
 * Handles a request and calls `answer` exactly once. `POST /decide/KEY` waits for the chosen value, and `GET /status`
 * responds immediately.
 */
export function respond(
  request: ClientRequest,
  { host, about, wallMs }: SynodService,
  answer: (answer: Answer) => void,
): void {
  const { method, path } = request;
  if (method === 'GET' && path === '/status')
    return answer({
      status: 200,
      body: { ...about, decisions: host.decisions, wallMs: wallMs(), counters: host.counters() },
    });
  const key = keyIn(path);
  if (method !== 'POST' || key === undefined)
    return answer(refusal(404, 'no-such-path', 'unknown path; the routes are POST /decide/KEY and GET /status'));
  const body = proposedValue(request);
  if (body === undefined) return answer(refusal(400, 'bad-request', BAD_BODY));
  host.propose(key, body, (reply) =>
    answer(
      reply.ok
        ? { status: 200, body: { value: reply.value } }
        : { status: 504, body: { error: { code: 'unknown', message: reply.message, definite: false } } },
    ),
  );
}

function keyIn(path: string): string | undefined {
  const [, key] = /^\/decide\/([^/?]+)$/.exec(path) ?? [];
  try {
    return key === undefined ? undefined : decodeURIComponent(key);
  } catch {
    return undefined;
  }
}

/** Returns undefined if the body is too large, is not JSON, or is null (the value of an undecided key). */
function proposedValue(request: ClientRequest): Json | undefined {
  try {
    return (('text' in request ? JSON.parse(request.text ?? '') : request.body) as Json) ?? undefined;
  } catch {
    return undefined;
  }
}
