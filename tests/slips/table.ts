/** The slips that a newcomer makes in a client, each as the bodies of its functions. */

/** The verdict VALID, or else the words with which the run names the mistake and ends. */
export type Expected = 'valid' | RegExp;

export interface Functions {
  readonly connect: string;
  readonly read: string;
  readonly write: string;
  readonly cas: string;
}

export interface Slip extends Partial<Functions> {
  readonly name: string;
  /** The mood of server.mjs that brings the slip out. */
  readonly mood?: string;
  readonly expected: Expected;
  /** What an adapter gets, if that differs. */
  readonly adapter?: Expected;
  /** Whether only the long tier tries it. */
  readonly isLong?: true;
}

/** `ask` sends a request and returns the response. `sure` returns its text, and throws at an error status. */
export const CORRECT: Functions = {
  connect: 'return { host, port };',
  read: `const response = await ask(db, 'GET', key);
    return response.status === 404 ? null : Number(await sure(response));`,
  write: `await sure(await ask(db, 'PUT', key, value));`,
  cas: `const response = await ask(db, 'POST', key, from + ' ' + to);
    return response.status !== 409 && (await sure(response)) === '1';`,
};

const reading = (found: string, missing = 'null'): string =>
  `const response = await ask(db, 'GET', key); return response.status === 404 ? ${missing} : ${found};`;
const NUMBER = 'Number(await sure(response))';
const PUT = `ask(db, 'PUT', key, value)`;
const POST = `ask(db, 'POST', key, from + ' ' + to)`;
/** A driver whose requests faultline cannot watch. */
const DRIVER = 'return { host, port, isUnseen: true };';

export const SLIPS: readonly Slip[] = [
  { name: 'makes no slip', expected: 'valid' },
  { name: 'reads text', read: reading('response.text()'), expected: 'valid' },
  { name: 'ignores a 503', mood: 'refuses', write: `await ${PUT};`, expected: 'valid' },
  {
    name: 'returns a row count from cas',
    mood: 'counts',
    cas: `return Number(await sure(await ${POST}));`,
    expected: 'valid',
    adapter: /cas returned 0 when the value was not `from`, and 1 when/,
  },
  { name: 'lacks an await', write: `void ${PUT};`, expected: /write returned before the server answered/ },
  { name: 'reads a Buffer', read: reading('Buffer.from(await sure(response))'), expected: 'valid' },
  { name: 'reads undefined for a missing key', read: reading(NUMBER, 'undefined'), expected: 'valid' },
  {
    name: 'reads 0 for a missing key',
    mood: 'blank',
    read: reading(NUMBER),
    expected: /read (at n1 )?returned 0 .*for a key that was never written/,
  },
  { name: 'returns the Response of a read', read: reading('response'), expected: /read returned a Response/ },
  {
    name: 'swallows the error of a request',
    mood: 'hangs-up',
    write: `await ${PUT}.catch(() => undefined);`,
    expected: 'valid',
  },
  {
    name: "swallows a driver's error in a read",
    connect: DRIVER,
    read: `try { ${CORRECT.read} } catch { return null; }`,
    expected: /read hides errors/,
  },
  {
    name: 'reports a timeout as a failure',
    mood: 'dawdles',
    write: `await ask(db, 'PUT', key, value, timeout(100)).catch(() => { throw failed('timeout'); });`,
    expected: 'valid',
  },
  {
    name: 'returns nothing from cas',
    mood: 'counts',
    cas: `await sure(await ${POST});`,
    expected: /cas has no return statement/,
    adapter: /cas returned undefined when the value was not `from`, and had no effect/,
  },
  {
    name: "reads '' for a missing key",
    mood: 'blank',
    read: reading('response.text()'),
    expected: 'valid',
    isLong: true,
  },
  {
    name: 'reads the text of a 404',
    read: `return (await ask(db, 'GET', key)).text();`,
    expected: 'valid',
    isLong: true,
  },
  {
    name: 'reads a whole row',
    read: reading(`{ value: ${NUMBER} }`),
    expected: /read returned \{ value \} instead of a number/,
    isLong: true,
  },
  { name: 'ignores a 429', mood: 'limits', write: `await ${PUT};`, expected: 'valid', isLong: true },
  {
    name: 'returns the Response of a write',
    mood: 'refuses',
    write: `return ${PUT};`,
    expected: 'valid',
    isLong: true,
  },
  { name: 'returns the Response of cas', cas: `return ${POST};`, expected: 'valid', isLong: true },
  { name: 'returns response.ok from cas', cas: `return (await ${POST}).ok;`, expected: 'valid', isLong: true },
  {
    name: 'returns an error instead of throwing it',
    mood: 'refuses',
    write: `return ${PUT}.then(sure).catch((error) => error);`,
    expected: 'valid',
    isLong: true,
  },
  {
    name: "swallows a driver's error in a write",
    connect: DRIVER,
    write: `try { ${CORRECT.write} } catch {}`,
    expected: /write hides errors/,
    isLong: true,
  },
];

/** What adapters have always been allowed to do, although a client file is not. */
export const LIBERTIES: readonly Slip[] = [
  {
    name: 'returns 0 after a successful cas',
    cas: `if (!(await ${POST}).ok) throw failed('cas-mismatch'); return 0;`,
    expected: 'valid',
  },
  {
    name: 'takes a 500 for a missing key',
    mood: 'clumsy',
    read: `const text = await (await ask(db, 'GET', key)).text(); return text === 'not found' ? null : Number(text);`,
    expected: 'valid',
  },
  {
    name: 'first tries a node that refuses',
    write: `if (!(await ask(db, 'PUT', 'follower', value)).ok) ${CORRECT.write}`,
    expected: 'valid',
    isLong: true,
  },
  {
    name: 'knows only the keys of the load',
    write: `if (key.length < 8) ${CORRECT.write}`,
    expected: 'valid',
    isLong: true,
  },
];
