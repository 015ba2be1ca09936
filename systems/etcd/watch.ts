/** One watch of etcd's JSON API, which answers with a line of JSON for each batch of events. */
import { request, type ClientRequest, type IncomingMessage } from 'node:http';
import { createInterface } from 'node:readline';
import { z } from 'zod';
import { messageOf, type Endpoint } from '../../src/internal.js';

/** A node that lost its power has closed no connection. Only a probe shows that the watch is gone. */
const PROBE_MS = 1000;

const eventSchema = z.object({
  type: z.string().default('PUT'),
  kv: z.object({ key: z.string().transform((key) => atob(key)), mod_revision: z.coerce.number() }),
});
const lineSchema = z.object({
  result: z
    .object({
      events: z.array(eventSchema).default([]),
      canceled: z.boolean().default(false),
      compact_revision: z.coerce.number().optional(),
    })
    .optional(),
});

export type WatchEvent = z.infer<typeof eventSchema>;

export interface WatchEnd {
  readonly message: string;
  /** The oldest revision that remains, if the watch needed an earlier one. */
  readonly oldest?: number | undefined;
}

export class Watch implements Disposable {
  /** Set once no further events will arrive. */
  end: WatchEnd | undefined;
  readonly #events: WatchEvent[] = [];
  readonly #request: ClientRequest;

  /** Watches the keys that start with `folder` and a slash. */
  constructor({ host, port }: Endpoint, headers: Readonly<Record<string, string>>, folder: string, revision: number) {
    const range = { key: btoa(`${folder}/`), range_end: btoa(`${folder}0`) };
    this.#request = request({ host, port, method: 'POST', path: '/v3/watch', headers, agent: false });
    this.#request.setSocketKeepAlive(true, PROBE_MS);
    this.#request.on('error', (error) => this.#fail(error));
    this.#request.on('response', (response) => this.#listen(response));
    this.#request.end(JSON.stringify({ create_request: { ...range, start_revision: revision } }));
  }

  /** Returns the events since the last call, exactly as they arrived. */
  take(): readonly WatchEvent[] {
    return this.#events.splice(0);
  }

  [Symbol.dispose](): void {
    this.#request.destroy();
  }

  #listen(response: IncomingMessage): void {
    response.on('error', (error) => this.#fail(error));
    createInterface({ input: response })
      .on('line', (line) => this.#receive(line))
      .on('error', (error) => this.#fail(error))
      .on('close', () => this.#fail('the node has closed the watch'));
  }

  #receive(line: string): void {
    // After a line that could not be read, the next would look like a skip.
    if (this.end !== undefined) return;
    try {
      const { result } = lineSchema.parse(JSON.parse(line));
      for (const event of result?.events ?? []) this.#events.push(event);
      if (result === undefined || result.canceled) this.end = { message: line, oldest: result?.compact_revision };
    } catch (error) {
      this.#fail(error);
    }
  }

  #fail(error: unknown): void {
    this.end ??= { message: messageOf(error) };
  }
}
