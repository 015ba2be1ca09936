// A client file for compose.yaml.
import { failed } from 'faultline';

export const port = 8000;

async function execute({ host, port }, command, signal) {
  const response = await fetch(`http://${host}:${port}/`, { method: 'POST', body: JSON.stringify(command), signal });
  const { error, value } = await response.json();
  if (error === 'not-leader') throw failed(error);
  if (error !== undefined) throw new Error(error);
  return value;
}

export const read = (node, key, signal) => execute(node, { f: 'read', key }, signal);
export const write = (node, key, value, signal) => execute(node, { f: 'write', key, value }, signal);
export const cas = (node, key, from, to, signal) => execute(node, { f: 'cas', key, value: [from, to] }, signal);

export async function status({ host, port }, signal) {
  const response = await fetch(`http://${host}:${port}/`, { signal });
  const { role, term } = await response.json();
  return { role, term };
}
