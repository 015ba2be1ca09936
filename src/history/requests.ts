import { isRecord } from './is-record.js';

/** An HTTP request that an operation made. Each attempt is recorded by itself. */
export interface RecordedRequest {
  readonly method: string;
  readonly path: string;
  /** Its body in short and without passwords, such as `mutation Add {"n":3}`. */
  readonly body?: string;
  /** The node to which it went. */
  readonly node: string;
  /** Absent if there was no response. */
  readonly status?: number;
  /** Why there was no response, or the response in short, unless it is a success and the operation's result. */
  readonly remark?: string;
  /** Set if it repeats the previous request. */
  readonly isRepeat?: true;
  /** Set if the test has named its status as an ordinary answer. */
  readonly isExpected?: true;
  /** The user that `api.as` has named, and the service that `api.at` has. */
  readonly user?: string;
  readonly service?: string;
  /** Set if that service is no part of the application. */
  readonly isOutside?: true;
  /** Set for a POST that only reads, as a GraphQL query does. */
  readonly isReadOnly?: true;
  /** What the response meant, if its status did not decide that. */
  readonly outcome?: 'ok' | 'refused' | 'unknown';
  /** Set if the response has GraphQL's `errors`. */
  readonly hasErrors?: true;
  /** Set if a write got a 2xx whose body reports an error, or a page although its test expects a redirect. */
  readonly mayBeRefusal?: true;
  /**
   * Set if a write of an action counts as a success, but its response is unlike all that the trial has seen.
   * Each pair has the hashes of a field's place and of its value.
   */
  readonly novelty?: readonly (readonly [place: number, value: number])[];
  /**
   * On the last request of an action: what the action has done as a whole, if this request's status does not tell.
   * It is `unclear` if the last write may be a refusal, or got a redirect that the test does not explain.
   */
  readonly effect?: 'none' | 'partial' | 'unclear';
}

/** Whether an answered request got a 2xx, or a redirect that its test expects. Another may lead to a login. */
export function isSuccess(request: Pick<RecordedRequest, 'status' | 'isExpected' | 'outcome'>): boolean {
  const { status = 0, isExpected, outcome } = request;
  return outcome === undefined ? status < (isExpected ? 400 : 300) : outcome === 'ok';
}

/** Whether a request got a redirect that its test does not explain. One may follow a success as well as a refusal. */
export function isUnexplainedRedirect({ status = 0, isExpected, outcome }: RecordedRequest): boolean {
  return status >= 300 && status < 400 && outcome === undefined && isExpected !== true;
}

/** Whether an answered request has certainly changed nothing. */
export function isRefusal({ status = 0, outcome }: RecordedRequest): boolean {
  return outcome === undefined ? status >= 400 : outcome === 'refused';
}

/** Whether a field of a history or of an outcome is a list of requests. */
export function areRequests(value: unknown): value is readonly RecordedRequest[] {
  return Array.isArray(value) && value.length > 0 && value.every(isRequest);
}

function isRequest(value: unknown): boolean {
  if (!isRecord(value)) return false;
  const { method, path, node, body = '', remark = '', status = 0 } = value;
  return typeof status === 'number' && [method, path, node, body, remark].every((text) => typeof text === 'string');
}
