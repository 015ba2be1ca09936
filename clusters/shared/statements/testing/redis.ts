/** Builds messages of Redis's protocol. */

export const lines = (...texts: readonly string[]): Buffer => Buffer.from(texts.map((text) => `${text}\r\n`).join(''));

export const bulk = (text: string): Buffer => lines(`$${Buffer.byteLength(text)}`, text);

export function aggregate(type: '*' | '>', ...items: readonly (string | number)[]): Buffer {
  const element = (item: string | number): Buffer => (typeof item === 'number' ? lines(`:${item}`) : bulk(item));
  return Buffer.concat([lines(`${type}${items.length}`), ...items.map(element)]);
}

export const command = (...words: readonly string[]): Buffer => aggregate('*', ...words);
