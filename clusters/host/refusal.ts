import { FaultlineError } from '../../src/internal.js';

export function refusal(message: string, hint: string): FaultlineError {
  return new FaultlineError('host-start', message, { kind: 'usage', hint });
}
