import { isRecord } from './is-record.js';

/** An HTTP request that an operation made. Each attempt is recorded by itself. */
export interface RecordedRequest {
  readonly method: string;
  readonly path: string;
  /** The start of its body, without passwords. */
  readonly body?: string;
  /** The node to which it went. */
  readonly node: string;
  /** Absent if there was no response. */
  readonly status?: number;
  /** Why there was no response, or the start of a response with which the operation did not end. */
  readonly remark?: string;
  /** Set if it repeats the previous request. */
  readonly isRepeat?: true;
  /** Set if the test has named its status as an ordinary answer. */
  readonly isExpected?: true;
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
