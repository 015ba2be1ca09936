/** The types of the test file for `--app`. docs/guide/applications.md explains it. */

/** A parsed response body. Its shape is the application's own, so a test may use it freely. */
// oxlint-disable-next-line typescript/no-explicit-any
export type AppValue = any;

/** The last argument of a request. */
export interface RequestOptions {
  /** The statuses that mean that the request had no effect and tells nothing, such as 423 for a busy lock. */
  readonly refusedBy?: number | readonly number[];
  /** The statuses that are ordinary answers here, although they usually show a failure or a mistake, such as 429. */
  readonly answeredBy?: number | readonly number[];
  /** Further headers for this request. */
  readonly headers?: Readonly<Record<string, string>>;
}

export interface AppResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>;
  /** The parsed JSON, the text of any other body, or null if there is none. */
  readonly body: AppValue;
}

/** A request as `outcome` sees it. `path` and `body` are what the test has passed. */
export interface AppRequest {
  readonly method: string;
  readonly path: string;
  readonly body: AppValue;
}

/** The response is treated like a 200, a 409 or a 500. */
export type ResponseOutcome = 'ok' | 'refused' | 'unknown';

/** The export `outcome`. It says what a response means, and returns nothing to let the status decide. */
export type AppOutcome = (response: AppResponse, request: AppRequest) => ResponseOutcome | undefined | void;

/** The export `outside`: the port of each service that stands in for another company's, such as a payment provider. */
export type AppOutside = Readonly<Record<string, number>>;

/**
 * Sends a request to the application, and returns the parsed body, also of a 4xx. A 5xx or no response makes the
 * outcome of the call unknown, and a 401 or 429 makes it a failure. The methods then throw. A body is sent as JSON,
 * unless it is a URLSearchParams, a FormData, a Blob, bytes, or a string with a `content-type` header.
 */
export interface AppApi {
  /** Sends a request, and returns the parsed body, also of a 4xx. */
  get(path: string, options?: RequestOptions): Promise<AppValue>;
  post(path: string, body?: unknown, options?: RequestOptions): Promise<AppValue>;
  put(path: string, body?: unknown, options?: RequestOptions): Promise<AppValue>;
  patch(path: string, body?: unknown, options?: RequestOptions): Promise<AppValue>;
  delete(path: string, body?: unknown, options?: RequestOptions): Promise<AppValue>;
  /** Like the others, but returns the status and the headers too. */
  send(method: string, path: string, body?: unknown, options?: RequestOptions): Promise<AppResponse>;
  /** The `api` of a user of this repetition, who has cookies of their own. `headers` are kept for the repetition. */
  as(name: string | number, headers?: Readonly<Record<string, string>>): AppApi;
  /** The `api` of another service: one of the application, or one that `outside` names. */
  at(service: string): AppApi;
  /** Ends an action that has nothing to do. It counts as refused, and must not have written anything. */
  skip(): never;
  /** The address of the call's replica, such as `http://127.0.0.1:3000`, for a client of your own. */
  readonly url: string;
}

/** A call of an action, as a rule sees it. One that is neither `ok` nor `refused` may or may not have taken effect. */
export interface AppCall {
  /** The name of its action. */
  readonly action: string;
  /** Its number within the repetition, from 1. */
  readonly n: number;
  /** Whether it had succeeded before the read began. */
  readonly ok: boolean;
  /** Whether it has certainly had no effect, as after a 4xx or `api.skip`. */
  readonly refused: boolean;
  /** The status of its last request, if that was answered. */
  readonly status: number | undefined;
  /** What the action returned, if it was answered. */
  readonly result: AppValue;
}

/**
 * Judges what `read` has returned. `calls` are the actions of the repetition that began before the read ended. It
 * returns whether the value is right, or uses `assert` or `expect` and returns nothing.
 */
export type AppRule = (value: AppValue, calls: readonly AppCall[]) => unknown;

/** One test. It is repeated many times, each time on a new `id`. `Api` is what `connect` returns, if it is there. */
export interface AppTest<Api = AppApi> {
  /** Prepares a repetition. It may return `{ id }` to replace the id, and `{ headers }` for its requests. */
  readonly setup?: (api: Api, id: string) => unknown;
  /** What the clients do at the same time. `n` numbers the calls of a repetition from 1. */
  readonly actions: Readonly<Record<string, (api: Api, id: AppValue, n: number) => unknown>>;
  /** Returns the state to judge. Without rules, it must fit a serial order of the calls. It must change nothing. */
  readonly read?: (api: Api, id: AppValue) => unknown;
  /** Must hold for every read. */
  readonly always?: AppRule;
  /** Must hold once the faults are over and the application has settled. */
  readonly eventually?: AppRule;
  /** Must hold for some read of the run. Otherwise the test has proved too little. */
  readonly sometimes?: AppRule;
  /**
   * A class with a method for each action and for `read`, which gets `n` and returns the correct answer. The answers of
   * a repetition must fit some order of its calls. Only the fields that a method returns are compared.
   */
  readonly model?: new () => object;
  /**
   * For a test without rules, which is compared with the serial orders of its calls: the fields of `read` to leave out,
   * such as `items[].position`. `buy()` leaves out the answers of the action `buy`.
   */
  readonly ignore?: string | readonly string[];
  /** Repeats each request of an action until it is answered, with the same `Idempotency-Key`. */
  readonly retry?: boolean;
  /** Fails the test on a 5xx before the first fault. The export `noErrors` is the default for all tests. */
  readonly noErrors?: boolean;
  /** The number of calls in a repetition, from 2 to 64. Defaults to 16. */
  readonly calls?: number;
  /** Set it if the data expires by itself. Old repetitions are then not read again at the end of the run. */
  readonly expires?: boolean;
}

/** The export `tests`. */
export type AppTests<Api = AppApi> = Readonly<Record<string, AppTest<Api>>>;
