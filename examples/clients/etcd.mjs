// A faultline client for etcd's JSON API.
const b64 = (text) => Buffer.from(String(text)).toString('base64');

async function ask({ host, port }, path, body, signal) {
  const response = await fetch(`http://${host}:${port}/v3/kv/${path}`, {
    method: 'POST',
    body: JSON.stringify(body),
    signal,
  });
  if (!response.ok) throw new Error(await response.text());
  return response.json();
}

export async function read(node, key, signal) {
  const { kvs } = await ask(node, 'range', { key: b64(key) }, signal);
  return kvs && Buffer.from(kvs[0].value, 'base64');
}

export async function write(node, key, value, signal) {
  await ask(node, 'put', { key: b64(key), value: b64(value) }, signal);
}

export async function cas(node, key, from, to, signal) {
  const compare = [{ key: b64(key), target: 'VALUE', result: 'EQUAL', value: b64(from) }];
  const success = [{ requestPut: { key: b64(key), value: b64(to) } }];
  const { succeeded } = await ask(node, 'txn', { compare, success }, signal);
  return succeeded === true;
}

export async function remove(node, key, signal) {
  await ask(node, 'deleterange', { key: b64(key) }, signal);
}
