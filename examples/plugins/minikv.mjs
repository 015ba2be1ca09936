// A known database in one file. See docs/guide/known-databases.md. To try it:
//   node minikv-server.mjs &
//   npx faultline test --plugin minikv.mjs --at minikv://127.0.0.1 --time 5s
import { defineClient, defineDatabase, failed, neverConnected } from 'faultline';

async function ask({ host, port }, method, path, body, signal) {
  const response = await fetch(`http://${host}:${port}/${path}`, { method, body: JSON.stringify(body), signal });
  if (response.status === 409) throw failed('cas-mismatch');
  if (!response.ok) throw new Error(`${method} /${path}: status ${response.status}`);
  return response.json();
}

// Each run has a bucket of its own, so that it touches no other data.
const client = defineClient({
  connect:
    ({ node }, run) =>
    (method, key, body, signal) =>
      ask(node.endpoint('client'), method, `${run.id}/${key}`, body, signal),
  operations: {
    read: (send, { key }, signal) => send('GET', key, undefined, signal),
    write: (send, { key, value }, signal) => send('PUT', key, { to: value }, signal),
    cas: (send, { key, value: [from, to] }, signal) => send('PUT', key, { from, to }, signal),
  },
  isDefinite: neverConnected,
  routes: false,
});

export default defineDatabase({
  // The name is also its URL scheme for --at, and the word that marks its image in a compose file.
  name: 'minikv',
  port: 7411,

  // This request goes to servers of any kind, so it must be harmless.
  recognizes: async (endpoint, signal) => (await ask(endpoint, 'GET', '', undefined, signal)).product === 'minikv',

  // The result is stored with the run, so it must not contain a password.
  async inspect([first], signal) {
    const { version, persistent } = await ask(first.endpoint('client'), 'GET', '', undefined, signal);
    return { summary: `minikv ${version}: reads and writes are linearizable.`, settings: { persistent } };
  },

  system: ({ settings }) => ({
    workloads: ['register'],
    durable: settings.persistent,
    footprint: (runId) => `to a new bucket, ${runId}, and removes it afterward`,
    client: {
      ...client,
      teardown: (run) =>
        ask(run.cluster.nodes[0].endpoint('client'), 'DELETE', run.id, undefined, run.clock.within(5000)),
    },
  }),
});
