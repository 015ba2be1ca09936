/** Sends single HTTP requests. `fetch` would take more processor time, follow redirects and refuse some ports. */
import http, { type IncomingMessage } from 'node:http';
import https from 'node:https';
import { TLSSocket } from 'node:tls';
import type { Endpoint } from '../../src/control/cluster.js';
import type { AppResponse } from '../../src/plugin/app-tests.js';
import { mistake } from '../../targets/client-file/mistake.js';
import { decoded, MAX_RESPONSE_BYTES } from './body.js';

const AGENT = { keepAlive: true, noDelay: true, timeout: 60_000 };
const LOOPBACK_HOST = /^(localhost|127(\.\d+){3}|::1)$/;

export interface Message {
  readonly method: string;
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly content: Uint8Array | undefined;
}

/** The connections of one client. They stay open, so that the calls of a volley arrive together. */
export class Connections implements Disposable {
  readonly #plain = new http.Agent(AGENT);
  readonly #secure = new https.Agent(AGENT);

  /** `isUsersAddress` says that the user has written the hosts of the endpoints, as with --at. */
  constructor(private readonly isUsersAddress: boolean) {}

  async send(endpoint: Endpoint, message: Message, signal: AbortSignal): Promise<AppResponse> {
    const response = await this.open(endpoint, message, signal);
    return {
      status: response.statusCode ?? 0,
      headers: response.headers,
      body: await bodyOf(response, message),
    };
  }

  /** Resolves with the head of the response. The caller must read its body. */
  open(endpoint: Endpoint, message: Message, signal: AbortSignal): Promise<IncomingMessage> {
    const { host, port, usesTls } = endpoint;
    const { method, path, content } = message;
    const length = content === undefined ? {} : { 'content-length': String(content.length) };
    // A server chooses its site by the host, but frameworks reject one that they do not know, such as a container's.
    const site = this.isUsersAddress ? {} : { host: `localhost:${port}` };
    const options = { host, port, method, path, headers: { ...site, ...length, ...message.headers }, signal };
    // Development servers and private copies sign their own certificates.
    const rejectUnauthorized = this.isUsersAddress && !LOOPBACK_HOST.test(host);
    return new Promise((resolve, reject) => {
      const request = usesTls
        ? https.request({ ...options, agent: this.#secure, rejectUnauthorized }, resolve)
        : http.request({ ...options, agent: this.#plain }, resolve);
      request.on('error', (error) => {
        const { socket } = request;
        const isDistrusted = rejectUnauthorized && socket instanceof TLSSocket && Boolean(socket.authorizationError);
        reject(isDistrusted ? untrusted(endpoint, error) : error);
      });
      request.end(content);
    });
  }

  [Symbol.dispose](): void {
    this.#plain.destroy();
    this.#secure.destroy();
  }
}

/** Such as `http://localhost:3000`. */
export function originOf({ host, port, usesTls }: Endpoint): string {
  const scheme = usesTls ? 'https' : 'http';
  const name = host.includes(':') ? `[${host}]` : host;
  return `${scheme}://${name}:${port}`;
}

function untrusted({ host }: Endpoint, error: Error): Error {
  return mistake(
    `the certificate of ${host} is not trusted: ${error.message}`,
    'If your own authority has signed it, name the file of that authority in NODE_EXTRA_CA_CERTS.',
  );
}

async function bodyOf(response: IncomingMessage, message: Message): Promise<unknown> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (bytes > MAX_RESPONSE_BYTES) throw tooLarge(message);
    chunks.push(chunk);
  }
  try {
    return decoded(Buffer.concat(chunks), response.headers);
  } catch (error) {
    throw error instanceof RangeError ? tooLarge(message) : error;
  }
}

function tooLarge({ method, path }: Message): Error {
  return mistake(
    `the response to ${method} ${path} is larger than ${MAX_RESPONSE_BYTES / 1024 ** 2} MiB`,
    "Request only the data of the round's id.",
  );
}
