import { FaultlineError } from '../../../src/internal.js';

/** Throws FaultlineError `no-such-port`. */
export function noPort(node: string, port: string, ports: ReadonlyMap<string, number>): never {
  const hint = `Available ports: ${[...ports.keys()].join(', ')}.`;
  throw new FaultlineError('no-such-port', `${node} has no port "${port}"`, { hint });
}

/** The same error with the node's name before its message. */
export function onNode(node: string, cause: FaultlineError): FaultlineError {
  const { code, message, hint } = cause;
  return new FaultlineError(code, `${node}: ${message}`, { cause, ...(hint === undefined ? {} : { hint }) });
}
