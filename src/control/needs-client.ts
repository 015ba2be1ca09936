import { FaultlineError } from '../errors.js';

/** The nodes run a product that only speaks a known database's protocol, and the user must say how to test them. */
export class NeedsClient extends FaultlineError {
  constructor(message: string, hint: string) {
    super('cannot-test', message, { kind: 'usage', hint });
  }
}
