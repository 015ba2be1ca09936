import { createServer } from 'node:net';
import { z } from 'zod';

const HIGHEST = 32_000;

export const portsRequestSchema = z.object({
  first: z.int().min(1024).max(65_000),
  count: z.int().min(1).max(50),
  fixed: z.boolean(),
});

/**
 * The first port of a row that is free on this host: the first that was asked for or, unless that is fixed, the next.
 * Null: none is.
 */
export async function firstFree({ first, count, fixed }: z.infer<typeof portsRequestSchema>): Promise<number | null> {
  for (let from = first; from + count <= (fixed ? first + count : HIGHEST); from += count) {
    const free = await Promise.all(Array.from({ length: count }, (_, i) => isFree(from + i)));
    if (free.every(Boolean)) return from;
  }
  return null;
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false));
    server.listen({ port, host: '0.0.0.0', exclusive: true }, () => server.close(() => resolve(true)));
  });
}
