import { addAbortSignal, type Readable } from 'node:stream';

/** A stream as the body of a response. It ends with the signal, and when the reader goes away. */
export function bodyOf(source: Readable, signal: AbortSignal): ReadableStream<Uint8Array> {
  addAbortSignal(signal, source);
  const chunks = source[Symbol.asyncIterator]() as AsyncIterator<Uint8Array>;
  return new ReadableStream<Uint8Array>({
    async pull(controller) {
      const next = await chunks.next();
      if (next.done === true) controller.close();
      else controller.enqueue(next.value);
    },
    cancel() {
      source.destroy();
    },
  });
}
