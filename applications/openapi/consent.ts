import { isIPv4 } from 'node:net';
import { usageError } from '../../src/options/option-spec.js';

/** Throws a usage error unless every address is on this machine. Call it before any request. */
export function requireLoopback(addresses: readonly string[]): void {
  const remote = addresses.find((address) => !isLoopback(address));
  if (remote === undefined) return;
  throw usageError(
    `this would create, change and delete data at ${remote}, which is not a loopback address.`,
    'The draft names only what it has created, but it cannot know what else your server does with a request. Its ' +
      'data stays behind, and your other clients see it.\n  ' +
      'Use a private copy instead: --compose compose.yaml. To go on, add --yes-harm-it to the command line.',
  );
}

/** `address` is `[scheme://]host[:port][/path]`, in lowercase. */
function isLoopback(address: string): boolean {
  const [, host = ''] = /^(?:\w+:\/\/)?(\[.*?\]|[^:/]*)/.exec(address) ?? [];
  return host === 'localhost' || host === '[::1]' || (isIPv4(host) && host.startsWith('127.'));
}
