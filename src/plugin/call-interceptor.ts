/** Lets a fault come between the runner and the clients of a run. */
import type { Cluster } from '../control/cluster.js';
import type { Call, Client, Outcome } from './client.js';
import type { Run } from './system.js';

/** Makes a call for a thread in place of `client.invoke`. After an `info` outcome, the runner closes the client. */
export type CallInterceptor = (client: Client, call: Call, signal: AbortSignal, thread: number) => Promise<Outcome>;

/** By cluster, because a fault may get a copy of the run. */
const interceptors = new WeakMap<Cluster, CallInterceptor>();

/** Passes the calls of a run through an interceptor, until the result is disposed. A run has one at a time. */
export function interceptCalls({ cluster }: Pick<Run, 'cluster'>, interceptor: CallInterceptor): Disposable {
  interceptors.set(cluster, interceptor);
  return { [Symbol.dispose]: () => void interceptors.delete(cluster) };
}

export function interceptorOf({ cluster }: Pick<Run, 'cluster'>): CallInterceptor | undefined {
  return interceptors.get(cluster);
}
