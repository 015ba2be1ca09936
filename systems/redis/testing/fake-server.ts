import { createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { encodeCommand, replyParser } from '../resp.js';

/** Returns the raw reply to a command, or the word `silence` or `break`. */
type Behaviour = (words: readonly string[]) => string;

export function arrayReply(words: readonly string[]): string {
  return encodeCommand(words).toString();
}

/** A scripted server that records its commands. */
export class FakeServer implements AsyncDisposable {
  readonly asked: string[] = [];
  behaviour: Behaviour = () => '+OK\r\n';
  readonly #sockets = new Set<Socket>();
  readonly #server: Server = createServer((socket) => {
    this.#sockets.add(socket);
    socket.on('error', () => undefined);
    // Commands use the same encoding as replies.
    const parser = replyParser();
    socket.on('data', (bytes: Buffer) => {
      for (const command of parser.feed(bytes)) this.#answer(socket, (command as readonly string[]).map(String));
    });
  });

  async listen(): Promise<void> {
    await new Promise<void>((resolve) => this.#server.listen({ host: '127.0.0.1', port: 0 }, resolve));
  }

  get port(): number {
    return (this.#server.address() as AddressInfo | null)?.port ?? 1;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const socket of this.#sockets) socket.destroy();
    if (this.#server.listening) await new Promise<void>((resolve) => this.#server.close(() => resolve()));
  }

  #answer(socket: Socket, words: readonly string[]): void {
    this.asked.push(words.join(' '));
    const answer = this.behaviour(words);
    if (answer === 'break') socket.resetAndDestroy();
    else if (answer !== 'silence') socket.write(answer);
  }
}
