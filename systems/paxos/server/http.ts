import { z } from 'zod';
import { refusal, type Answer, type ClientRequest } from '../../shared/machine.js';
import type { Reply, Request } from '../core/index.js';
import type { Host } from './host.js';
import { parseRequest, RequestError, requestOf } from './http-request.js';
import { metricsText } from './metrics.js';

export const MAX_BODY_BYTES = 1024 * 1024;

/**
 * The HTTP status for each error. 4xx means that retrying will not help, 503 that it may work later or at another node,
 * and 504 that the outcome is unknown.
 */
const STATUS: Readonly<Record<Extract<Reply, { ok: false }>['code'], number>> = {
  'cas-mismatch': 409,
  'wrong-type': 422,
  'session-expired': 410,
  'not-leader': 503,
  'not-member': 503,
  overloaded: 503,
  'bad-request': 400,
  unavailable: 503,
  unknown: 504,
};

/** A node as its clients see it. */
export interface PaxosService {
  readonly host: Host;
  /** Extra fields for GET /status. */
  readonly about: { readonly id: number; readonly cluster: string; readonly incarnation: number };
  readonly wallMs: () => number;
}

/** Handles a client request and calls `answer` exactly once. */
export function respond(request: ClientRequest, service: PaxosService, answer: (answer: Answer) => void): void {
  const { method, path } = request;
  if (method === 'GET' && path === '/status') return answer({ status: 200, body: statusBody(service) });
  if (method === 'GET' && path === '/metrics') return answer(metricsAnswer(service));
  let parsed: Request;
  try {
    if (!('text' in request)) parsed = requestOf(path, request.body);
    else if (request.text !== undefined) parsed = parseRequest(method, path, request.text);
    else return answer(refusal(413, 'too-large', `the body must be at most ${MAX_BODY_BYTES} bytes`));
  } catch (error) {
    return answer(refusalOf(error));
  }
  service.host.request(parsed, (reply) => answer(answerOf(reply)));
}

function metricsAnswer({ host, about }: PaxosService): Answer {
  const status = host.status();
  const counters = { ...status.counters, ...host.counters() };
  const body = metricsText(status, counters, { ...about, longestStopMs: host.longestStopMs });
  return { status: 200, contentType: 'text/plain; version=0.0.4', body };
}

/** Builds the response to GET /status. */
function statusBody({ about, host, wallMs }: PaxosService): unknown {
  const status = host.status();
  // This is a hot path. Use a single spread and put it last, because adding properties after it is 20 times slower.
  const { walWrites, walFsyncs, walBytes, peerMessagesDropped } = host.counters();
  const counters = { walWrites, walFsyncs, walBytes, peerMessagesDropped, ...status.counters };
  const { id, cluster, incarnation } = about;
  return { id, cluster, incarnation, longestStopMs: host.longestStopMs, wallMs: wallMs(), ...status, counters };
}

/** Converts the core's reply to an HTTP response. */
function answerOf(reply: Reply): Answer {
  if (reply.ok)
    return {
      status: 200,
      body: reply.at === undefined ? { value: reply.value } : { value: reply.value, at: reply.at },
    };
  const { code, message, definite, actual, leader } = reply;
  return {
    status: STATUS[code],
    body: {
      error: {
        code,
        message,
        definite,
        ...(actual === undefined ? {} : { actual }),
        ...(leader === undefined ? {} : { leader }),
      },
    },
  };
}

/** Converts a parse error to an HTTP response. */
function refusalOf(error: unknown): Answer {
  if (error instanceof RequestError) return refusal(error.status, error.code, error.message);
  const message = error instanceof z.ZodError ? (error.issues[0]?.message ?? 'bad request') : String(error);
  return refusal(400, 'bad-request', message);
}
