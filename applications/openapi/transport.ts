/** How the draft reaches the server. */
import type { AppResponse, RequestOptions } from '../../src/plugin/app-tests.js';

/**
 * Sends one request with the user's credentials, as `api.send` does in a test.
 *
 * `path` is the one that the test would write: it starts with the document's `basePath`, and may have a query. Plain
 * data is sent as JSON, and a `URLSearchParams` as a form. Every status is returned, and no redirect is followed.
 * Throws `NoAnswer` if only this request has failed. Any other error, such as an interruption, ends the draft.
 */
export type Send = (method: string, path: string, body?: unknown, options?: SendOptions) => Promise<AppResponse>;

export type SendOptions = Pick<RequestOptions, 'headers'>;

export interface Transport {
  readonly send: Send;
  /** Sends a GET once, with the session as it is or without any credentials. Throws like `send`, but never gives up. */
  readonly look: (path: string, as: 'session' | 'nobody') => Promise<AppResponse>;
  /** Calls the user's `login` again. Returns whether there is one, and it has worked. */
  readonly logIn: () => Promise<boolean>;
}

/** A request was not sent, took too long, lost its connection, or got a response that cannot be read. */
export class NoAnswer extends Error {
  override readonly name = 'NoAnswer';
}
