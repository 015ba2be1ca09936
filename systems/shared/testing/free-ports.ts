import { createServer } from 'node:net';

/** Below the ports that the kernel and the local cluster hand out, so that none is taken while its server is down. */
const [FIRST, COUNT] = [7200, 2800];
/** Processes that run at the same time start in different places. */
let next = process.pid * 211;

/** Returns loopback ports that are currently free. */
export async function freePorts(count: number): Promise<readonly number[]> {
  const ports: number[] = [];
  for (let tries = 0; ports.length < count; tries++) {
    if (tries === COUNT) throw new Error(`fewer than ${count} ports are free`);
    const port = FIRST + (next++ % COUNT);
    if (await isFree(port)) ports.push(port);
  }
  return ports;
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer().on('error', () => resolve(false));
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)));
  });
}
