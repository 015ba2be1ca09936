import { FaultlineError } from '../errors.js';

/** The nodes do not form one cluster. Those of a new copy may still join each other, so that is not always final. */
export class SeparateServers extends FaultlineError {
  constructor(message: string, hint: string) {
    super('cannot-test', message, { kind: 'usage', hint });
  }
}
