import type { Endpoint } from './cluster.js';

/** Tries to connect to the address behind a forwarded port. Returns the reason if that fails. */
export type Probe = () => Promise<string | undefined>;

const probes = new Map<string, Probe>();
const keyOf = ({ host, port }: Endpoint): string => `${host}:${port}`;

/** Notes that this process forwards a port, which accepts connections even while its node is down. */
export function noteForwarder(endpoint: Endpoint, probe: Probe): Disposable {
  probes.set(keyOf(endpoint), probe);
  return { [Symbol.dispose]: () => void probes.delete(keyOf(endpoint)) };
}

/** The probe of a port that this process forwards. */
export function forwarderAt(endpoint: Endpoint): Probe | undefined {
  return probes.get(keyOf(endpoint));
}
