import { FaultlineError } from '../../../src/errors.js';
import type { DraftHints } from './draft.js';

/** The usage error for a history whose values stand in other fields than those that were read. */
export class Misread extends FaultlineError {
  readonly fields: DraftHints;

  constructor(message: string, hint: string, fields: DraftHints) {
    super('history-format', message, { kind: 'usage', hint });
    this.fields = fields;
  }
}
