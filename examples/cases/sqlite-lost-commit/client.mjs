export const survivesPower = true;

export async function read({ host, port }, key) {
  const response = await fetch(`http://${host}:${port}/kv/${key}`);
  return response.status === 404 ? null : response.text();
}

export async function write({ host, port }, key, value) {
  await fetch(`http://${host}:${port}/kv/${key}`, { method: 'PUT', body: String(value) });
}
