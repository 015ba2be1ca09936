// A driver for server.mjs, with one lasting connection.
import { once } from 'node:events';
import { createConnection } from 'node:net';
import { createInterface } from 'node:readline';

export async function connect({ host, port }) {
  const socket = createConnection({ host, port, noDelay: true });
  await once(socket, 'connect');
  const lines = createInterface({ input: socket }).on('error', () => socket.destroy());
  const answers = lines[Symbol.asyncIterator]();
  return {
    close: () => socket.destroy(),
    async ask(...request) {
      socket.write(`${JSON.stringify(request)}\n`);
      const { value, done } = await answers.next();
      if (done) throw new Error('the connection is closed');
      return JSON.parse(value);
    },
  };
}
