/** Signed requests to one server. It never repeats a request, follows a redirect or asks anyone else for a key. */
import { once } from 'node:events';
import * as http from 'node:http';
import { LARGEST_OBJECT_BYTES, messageOf, type Endpoint } from '../../src/internal.js';
import { parseXml, textOf, type Xml } from './xml.js';

export interface Keys {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string;
}

export interface Login {
  /** Undefined for a store without authentication. */
  readonly keys: Keys | undefined;
  readonly region: string;
}

export interface Request {
  readonly method: 'GET' | 'HEAD' | 'PUT' | 'POST' | 'DELETE';
  /** The bucket and the key, separated by a slash. */
  readonly path: string;
  readonly query?: Readonly<Record<string, string | undefined>>;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Buffer;
}

export interface Response {
  readonly status: number;
  readonly headers: http.IncomingHttpHeaders;
  readonly body: Buffer;
}

/** Counts requests and their bytes. It throws once a limit is reached. */
export interface Meter {
  charge(requests: number, bytes: number): void;
}

/** The request has not left, because there is no connection. */
export class NotSent extends Error {}

/** The server has answered with an error. */
export class S3Error extends Error {
  readonly code: string;

  constructor(
    readonly status: number,
    readonly details: Xml,
    readonly headers: http.IncomingHttpHeaders = {},
  ) {
    const code = textOf(details, 'Code') ?? `status-${status}`;
    super([`${status} ${code}`, textOf(details, 'Message')].filter(Boolean).join(': '));
    this.code = code;
  }
}

const MAX_BODY_BYTES = 2 * LARGEST_OBJECT_BYTES;
/** To hash every large body would cost more than to send it. Reads verify the bytes anyway. */
const MAX_HASHED_BYTES = 65_536;

export class S3Connection implements Disposable {
  #agent: http.Agent | undefined;

  /** The address of a container may change when it restarts. */
  constructor(
    private readonly endpoint: () => Endpoint,
    private readonly login: Login,
    private readonly meter?: Meter,
  ) {}

  [Symbol.dispose](): void {
    this.#agent?.destroy();
  }

  /** Rejects with S3Error unless the status is 2xx. */
  async send(request: Request, signal: AbortSignal): Promise<Response> {
    const response = await this.exchange(request, signal);
    if (response.status < 300) return response;
    // Some servers close the connection after an error without saying so, and the next write would be in doubt.
    if (request.body !== undefined) this.#agent?.destroy();
    throw new S3Error(response.status, (await parseXml(response.body)).root, response.headers);
  }

  /** Like `send`, for an answer that is a document called `name`. An error may come after the status 200. */
  async ask(request: Request, name: string, signal: AbortSignal): Promise<Xml> {
    const { status, body } = await this.send(request, signal);
    const document = await parseXml(body);
    if (document.name === 'Error') throw new S3Error(status, document.root);
    if (document.name !== name) throw new Error(`the answer is no ${name}`);
    return document.root;
  }

  async exchange(request: Request, signal: AbortSignal): Promise<Response> {
    this.meter?.charge(1, request.body?.length ?? 0);
    const { host, port, usesTls } = this.endpoint();
    const transport = usesTls ? await import('node:https') : http;
    const agent = (this.#agent ??= new transport.Agent({ keepAlive: true }));
    const call = transport.request({ host, port, agent, signal, ...(await this.#signed(request)) });
    let isConnected = false;
    call.on('error', () => undefined);
    call.once('socket', (socket) => {
      isConnected = call.reusedSocket;
      if (!isConnected) socket.once(usesTls ? 'secureConnect' : 'connect', () => (isConnected = true));
    });
    call.end(request.body);
    try {
      const [response] = (await once(call, 'response')) as [http.IncomingMessage];
      const body = await bodyOf(response);
      this.meter?.charge(0, body.length);
      return { status: response.statusCode ?? 0, headers: response.headers, body };
    } catch (cause) {
      throw isConnected ? cause : new NotSent(messageOf(cause), { cause });
    }
  }

  async #signed({ method, path, query = {}, headers, body }: Request) {
    const { keys, region } = this.login;
    const parameters = Object.entries(query).flatMap(([name, value]) =>
      value === undefined ? [] : `${name}=${encodeURIComponent(value)}`,
    );
    const encodedPath = `/${path.split('/').map(encodeURIComponent).join('/')}`;
    const plain = {
      method,
      path: parameters.length === 0 ? encodedPath : `${encodedPath}?${parameters.join('&')}`,
      headers: {
        Host: hostHeaderOf(this.endpoint()),
        ...(body && { 'Content-Type': 'application/octet-stream', 'Content-Length': String(body.length) }),
        ...(body && body.length > MAX_HASHED_BYTES && { 'X-Amz-Content-Sha256': 'UNSIGNED-PAYLOAD' }),
        ...headers,
      },
    };
    if (keys === undefined) return plain;
    const { default: aws4 } = await import('aws4');
    const signed = aws4.sign({ ...plain, ...(body && { body }), service: 's3', region }, keys);
    return { method, path: signed.path, headers: signed.headers };
  }
}

function hostHeaderOf({ host, port, usesTls }: Endpoint): string {
  const name = host.includes(':') ? `[${host}]` : host;
  const usualPort = usesTls ? 443 : 80;
  return port === usualPort ? name : `${name}:${port}`;
}

/** Rejects if the connection ends before the body does. */
async function bodyOf(response: http.IncomingMessage): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let length = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    length += chunk.length;
    if (length > MAX_BODY_BYTES) throw new Error('the answer is longer than any object of this run');
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}
