/** The result of one adapter check. */
export interface DoctorFinding {
  /** The workload used for the check, or undefined if the result applies to all workloads. */
  readonly workload?: string;
  /** A stable kebab-case name, such as `starts` or `operations`. */
  readonly check: string;
  readonly status: 'ok' | 'failed' | 'not-checked';
  /** The observation, or the reason for skipping, in one or two sentences. */
  readonly detail: string;
  /** Advice for the adapter's author. */
  readonly remedy?: string;
  /** For the check `leader`: the term in the leader's own status. */
  readonly term?: string;
  /** For the check `leader`: the groups that a run would follow. */
  readonly groups?: readonly FoundGroup[];
  /** For the check `leader`: the nodes that lead at the same time, although the system reports no groups. */
  readonly rivals?: readonly string[];
}

export interface FoundGroup {
  readonly name: string;
  readonly nodes: readonly string[];
  readonly leader?: string;
  /** The term in the leader's own status. */
  readonly term?: string;
}

export function ok(check: string, detail: string): DoctorFinding {
  return { check, status: 'ok', detail };
}

export function failure(check: string, detail: string, remedy?: string): DoctorFinding {
  return { check, status: 'failed', detail, ...(remedy === undefined ? {} : { remedy }) };
}

export function isFailure({ status }: DoctorFinding): boolean {
  return status === 'failed';
}

export function notChecked(check: string, detail: string): DoctorFinding {
  return { check, status: 'not-checked', detail };
}

/** The skipped checks that no other workload has made up for. */
export function neverChecked(findings: readonly DoctorFinding[]): readonly DoctorFinding[] {
  const made = new Set(findings.filter(({ status }) => status !== 'not-checked').map(({ check }) => check));
  return findings.filter(({ check }) => !made.has(check));
}
