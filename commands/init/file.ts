export const SUITE_FILE = 'faultline.suite.yaml';

/** A suite or a job that `init` writes. */
export interface NewFile {
  readonly to: string;
  readonly text: string;
  /** What it does, and what the user should do next. */
  readonly about: string;
  readonly next: string;
}
