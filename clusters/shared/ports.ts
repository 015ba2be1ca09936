import type { ProvisionRequest } from '../../src/internal.js';

/** The first port of a node that has its own address. */
export const FIRST_PORT = 7001;

/** Numbers a node's ports. Those without a fixed number get the remaining ones from `first` on. */
export function numberPorts(
  { ports, portNumbers = {} }: Pick<ProvisionRequest, 'ports' | 'portNumbers'>,
  first = FIRST_PORT,
): ReadonlyMap<string, number> {
  const free = ports.map((_, i) => first + i).filter((port) => !Object.values(portNumbers).includes(port));
  return new Map(ports.map((name) => [name, portNumbers[name] ?? free.shift() ?? 0]));
}
