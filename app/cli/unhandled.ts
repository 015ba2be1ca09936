import { FaultlineError } from '../../src/errors.js';
import { messageWithPlace } from '../../src/plugin/client-errors.js';

/** An error that reached nobody, in words: most often a client library emits one, and the adapter does not listen. */
export function unhandledError(error: unknown): FaultlineError {
  const frames =
    error instanceof Error
      ? (error.stack ?? '').split('\n').filter((line) => /^\s+at .*:\d+:\d+\)?$/.test(line) && !line.includes('node:'))
      : [];
  const ours =
    frames.length > 0 && frames.every((line) => /[/\\]dist[/\\]/.test(line) && !line.includes('node_modules'));
  return new FaultlineError('unhandled', `nobody handled this error: ${messageWithPlace(error)}`, {
    cause: error,
    hint: ours
      ? 'This looks like a defect of faultline. FAULTLINE_DEBUG=1 shows where it happened.'
      : "A client that emits errors needs somebody who listens: client.on('error', () => {}). " +
        'FAULTLINE_DEBUG=1 shows where it came from.',
  });
}
