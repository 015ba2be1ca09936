/** Sends single HTTP requests. `fetch` would take more processor time, follow redirects and refuse some ports. */
import { Agent, request, type IncomingMessage } from 'node:http';
import type { Endpoint } from '../../../src/control/cluster.js';
import type { AppResponse } from '../../../src/plugin/app-tests.js';
import { mistake } from '../client-file/mistake.js';

/** Every answer is stored in the history. */
const MAX_BODY_BYTES = 256 * 1024;

export interface Message {
  readonly method: string;
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly content: Uint8Array | undefined;
}

/** The connections of one client. They stay open, so that the calls of a volley arrive together. */
export class Connections implements Disposable {
  readonly #agent = new Agent({ keepAlive: true, noDelay: true, timeout: 60_000 });

  /** `isUsersAddress` says that the user has written the hosts of the endpoints, as with --at. */
  constructor(private readonly isUsersAddress: boolean) {}

  async send({ host, port }: Endpoint, message: Message, signal: AbortSignal): Promise<AppResponse> {
    const { method, path, content } = message;
    const length = content === undefined ? {} : { 'content-length': String(content.length) };
    // A server chooses its site by the host, but frameworks reject one that they do not know, such as a container's.
    const site = this.isUsersAddress ? {} : { host: `localhost:${port}` };
    const headers = { ...site, ...length, ...message.headers };
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      request({ host, port, method, path, headers, agent: this.#agent, signal }, resolve)
        .on('error', reject)
        .end(content);
    });
    return {
      status: response.statusCode ?? 0,
      headers: response.headers,
      body: parsed(await textOf(response, message)),
    };
  }

  [Symbol.dispose](): void {
    this.#agent.destroy();
  }
}

/** Returns the bytes of a request's body, and their type. */
export function encoded(body: unknown): { readonly content: Uint8Array; readonly type: string } {
  if (body instanceof Uint8Array) return { content: body, type: 'application/octet-stream' };
  if (body instanceof URLSearchParams)
    return { content: Buffer.from(String(body)), type: 'application/x-www-form-urlencoded' };
  return { content: Buffer.from(JSON.stringify(body)), type: 'application/json' };
}

async function textOf(response: IncomingMessage, { method, path }: Message): Promise<string> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (bytes > MAX_BODY_BYTES)
      throw mistake(
        `the response to ${method} ${path} is larger than ${MAX_BODY_BYTES / 1024} KiB`,
        "Request only the data of the round's id.",
      );
    chunks.push(chunk);
  }
  return new TextDecoder().decode(Buffer.concat(chunks));
}

/** The data in a body, or its text if that is not JSON. */
export function parsed(text: string): unknown {
  if (text === '') return null;
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}
