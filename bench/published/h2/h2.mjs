// The client files use these functions to start the server and to call it.
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';

const built = (name) => fileURLToPath(new URL(`target/${name}`, import.meta.url));

/** Returns the command line of a node whose JDBC URL has the given settings, and by default names a file. */
export function serverCommand(node, settings, database = join(node.dataDir, 'db')) {
  const { host, port } = node.listen('client');
  const classPath = [built('classes'), built('h2.jar')].join(delimiter);
  // H2 2.x always works as with MVCC and MULTI_THREADED, and no longer knows these settings.
  const url = [`jdbc:h2:${database}`, 'IGNORE_UNKNOWN_SETTINGS=TRUE', ...settings].join(';');
  return ['java', '-cp', classPath, 'Server', host, String(port), url];
}

/** Returns the words of the server's answer, or false if it has rolled the transaction back. */
export async function call({ host, port }, operation, words, signal) {
  const body = words.map((word) => `${encodeURIComponent(word)}\n`).join('');
  const response = await fetch(`http://${host}:${port}/${operation}`, { method: 'POST', body, signal });
  const text = await response.text();
  if (response.status === 409) return false;
  if (!response.ok) throw new Error(text);
  return text.split('\n').slice(0, -1).map(decodeURIComponent);
}
