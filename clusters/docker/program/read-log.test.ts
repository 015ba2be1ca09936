import type Docker from 'dockerode';
import { expect, it } from 'vitest';
import { readLog } from './log.js';

const PART = 'x'.repeat(16_384);

/** Reads a log with these entries, and counts the bytes that the engine has sent. */
async function read(entries: readonly string[]) {
  let sentBytes = 0;
  const logs = async ({ tail }: { readonly tail: number }): Promise<Buffer> => {
    const answer = Buffer.from(entries.slice(-tail).join(''));
    sentBytes += answer.length;
    return answer;
  };
  const text = await readLog({ logs } as unknown as Docker.Container, { tty: true });
  return { text, sentBytes };
}

const repeated = (count: number, entry: string): string[] => Array.from({ length: count }, () => entry);

it('reads thousands of ordinary lines', async () => {
  expect((await read(['panic: gap\n', ...repeated(5000, 'a frame\n')])).text).toMatch(/^panic: gap\n/);
});

it('fetches only the end of an endless line', async () => {
  const { text, sentBytes } = await read([...repeated(20_000, PART), '\n', 'bye\n']);
  expect(text.slice(-6)).toBe('xx\nbye');
  expect(sentBytes).toBeLessThan(4e6);
});

it('keeps only the end of a long line that others have followed', async () => {
  const { text } = await read([...repeated(1000, PART), ...repeated(300, 'ok\n')]);
  expect(text.length).toBeLessThan(9e6);
});
