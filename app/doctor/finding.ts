/** What came of one check of an adapter. */
export interface Finding {
  /** The workload that it was checked with; undefined for what concerns all. */
  readonly workload?: string;
  /** Kebab-case and stable: `starts`, `operations`, `other-nodes` ... */
  readonly check: string;
  readonly status: 'ok' | 'failed' | 'not-checked';
  /** What was seen, or why nothing was, in one or two sentences. */
  readonly detail: string;
  /** What its author can do about it. */
  readonly remedy?: string;
}

export function ok(check: string, detail: string): Finding {
  return { check, status: 'ok', detail };
}

export function failure(check: string, detail: string, remedy?: string): Finding {
  return { check, status: 'failed', detail, ...(remedy === undefined ? {} : { remedy }) };
}

export function notChecked(check: string, detail: string): Finding {
  return { check, status: 'not-checked', detail };
}
