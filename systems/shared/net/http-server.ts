import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { Answer, ClientApi } from '../machine.js';
import { listening } from './transport.js';

/** Serves clients over HTTP. Throws ServerError if the address is taken. */
export async function serveHttp({ listen, maxBodyBytes, respond }: ClientApi): Promise<void> {
  const server = createServer({ keepAliveTimeout: 60_000, noDelay: true }, (request, response) => {
    const { method = '', url: path = '' } = request;
    readBody(request, maxBodyBytes, (text) => respond({ method, path, text }, (answer) => send(response, answer)));
  });
  await listening(server, listen, '--client');
}

/** Reads a request body, passing undefined if it exceeds `maxBytes`. `done` is not called if the request is aborted. */
function readBody(request: IncomingMessage, maxBytes: number, done: (body: string | undefined) => void): void {
  const chunks: Buffer[] = [];
  let size = 0;
  request.on('data', (chunk: Buffer) => {
    size += chunk.length;
    if (size <= maxBytes) chunks.push(chunk);
  });
  request.on('error', () => undefined);
  request.on('end', () => done(size <= maxBytes ? Buffer.concat(chunks).toString('utf8') : undefined));
}

/** Sends the response, unless one was already sent or the client has disconnected. */
function send(response: ServerResponse, { status, body, contentType }: Answer): void {
  if (response.destroyed || response.headersSent) return;
  const text = contentType === undefined ? `${JSON.stringify(body)}\n` : String(body);
  response.writeHead(status, {
    'content-type': contentType ?? 'application/json',
    'content-length': Buffer.byteLength(text),
  });
  response.end(text);
}
