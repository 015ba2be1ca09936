import type { Exchange, ExchangeRequest, TraceEvent } from '../../src/internal.js';
import type { SimClock } from './clock.js';
import type { SimNode } from './node.js';

/** The network between the clients and the nodes of a simulation. */
export interface ClientNetwork {
  readonly clock: SimClock;
  /** The range of one-way latency between a client and a node. */
  readonly clientMs: readonly [number, number];
  /** Uniform in [0, 1). */
  readonly draw: (from: string, node: string) => number;
  readonly trace: ((event: TraceEvent) => void) | undefined;
}

/** Simulates a client's request and its response. The request is lost if the program exits before answering. */
export function exchange(
  { clock, trace, clientMs: [low, high], draw }: ClientNetwork,
  node: SimNode,
  { method, path, body, timeoutMs, signal, from = 'client' }: ExchangeRequest,
): Promise<Exchange> {
  const afterTransit = (arrive: () => void): void =>
    void clock.in(low + (high - low) * draw(from, node.name), arrive, 'plain');
  const sentNs = clock.now();
  return new Promise((resolve) => {
    let open = true;
    let forget: (() => void) | undefined;
    const end = (result: Exchange): void => {
      if (!open) return;
      open = false;
      deadline.run = undefined;
      forget?.();
      signal?.removeEventListener('abort', late);
      resolve(result);
      clock.stir();
    };
    const late = (): void => end({ kind: 'lost', code: 'timeout', message: 'no answer in time' });
    const deadline = clock.in(timeoutMs, late, 'plain');
    if (signal?.aborted === true) return late();
    signal?.addEventListener('abort', late);
    afterTransit(() => {
      const program = node.program;
      const serves = program?.serves === true;
      trace?.({
        kind: 'message',
        from,
        to: node.name,
        sentNs,
        ...(serves ? { arrivedNs: clock.now() } : { lost: 'down' }),
        sort: method === 'GET' ? 'status' : 'request',
        detail: `${path} ${wordsOf(body)}`,
        ...(method === 'GET' ? { routine: true } : {}),
      });
      if (program === undefined || !serves)
        return end({ kind: 'not-sent', message: `connection refused: ${node.name} is down` });
      forget = program.onceOver(() =>
        afterTransit(() => end({ kind: 'lost', code: 'connection-lost', message: 'the connection was closed' })),
      );
      program.request({ method, path, body }, (answer) => {
        const answeredNs = clock.now();
        afterTransit(() => {
          trace?.({
            kind: 'message',
            from: node.name,
            to: from,
            sentNs: answeredNs,
            ...(open ? { arrivedNs: clock.now() } : { lost: 'late' }),
            sort: 'answer',
            detail:
              `${answer.status === 200 ? '' : `${answer.status} `}` + `${method === 'GET' ? '' : wordsOf(answer.body)}`,
            ...(method === 'GET' ? { routine: true } : {}),
          });
          end({ kind: 'answer', status: answer.status, body: answer.body });
        });
      });
    });
  });
}

function wordsOf(body: unknown): string {
  const text = JSON.stringify(body) ?? '';
  return text.length > 120 ? `${text.slice(0, 119)}…` : text;
}
