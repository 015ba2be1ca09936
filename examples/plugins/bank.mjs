// A workload with its own checker, and a small system to try it on. The first run passes and the second fails:
//   npx faultline test --plugin examples/plugins/bank.mjs --system ledger --nemesis none --time 2s
//   npx faultline test --plugin examples/plugins/bank.mjs --system ledger --nemesis none --time 2s -o atomic=false
//   npx faultline check results/latest/history.ndjson --plugin examples/plugins/bank.mjs --model bank
import { defineChecker, defineSystem, defineWorkload, gen, neverConnected } from 'faultline';

const succeeded = ({ completion }) => completion?.type === 'ok';
// A transfer with an unknown outcome may take effect at any later time.
const endOf = (operation) => (succeeded(operation) ? operation.completion.index : Infinity);
const overlap = (a, b) => a.invoke.index < endOf(b) && b.invoke.index < endOf(a);

/** Returns a finding if the audit saw only one half of the transfer. */
function halfSeen(audit, transfer) {
  const { key, value: id, index: from } = transfer.invoke;
  const { debits, credits } = audit.completion.value;
  if (debits.includes(id) === credits.includes(id)) return [];
  const [seen, missed] = debits.includes(id) ? ['debit', 'credit'] : ['credit', 'debit'];
  const to = audit.invoke.index;
  return {
    kind: 'half-transfer',
    key,
    brief: `An audit of ${key} saw the ${seen} of transfer ${id}, but not its ${missed}.`,
    message: `Audit #${to} saw the ${seen} of transfer #${from} without its ${missed}.`,
    ops: [transfer, audit]
      .flatMap(({ invoke, completion }) => [invoke.index, completion?.index ?? []].flat())
      .sort((a, b) => a - b),
    culprit: to,
    // Each of the two must come before the other.
    edges: [
      { from, to, reason: `#${to} saw the ${seen} of #${from}` },
      { from: to, to: from, reason: `#${to} missed the ${missed} of #${from}` },
    ],
  };
}

const balanced = defineChecker({
  name: 'balanced',
  description: 'An audit sees both halves of a transfer, or neither.',
  judges: 'safety',
  check: async (history) => {
    const books = [...history.byKey().values()].map((operations) => ({
      transfers: operations.filter(({ invoke }) => invoke.f === 'transfer'),
      audits: operations.filter((operation) => operation.invoke.f === 'audit' && succeeded(operation)),
    }));
    // For each audit: its findings, and whether it had a chance to see half a transfer.
    const results = books.flatMap(({ transfers, audits }) =>
      audits.map((audit) => ({
        findings: transfers.flatMap((transfer) => halfSeen(audit, transfer)),
        raced: transfers.some((transfer) => succeeded(transfer) && overlap(audit, transfer)),
      })),
    );
    const anomalies = results.flatMap(({ findings }) => findings.slice(0, 1));
    const raced = results.filter((result) => result.raced).length;
    const facts = {
      anomalies,
      extent: { unit: 'audit', total: results.length, affected: anomalies.length, state: 'unbalanced' },
      figures: [
        { label: 'transfers', value: books.flatMap(({ transfers }) => transfers.filter(succeeded)).length },
        { label: 'audits during a transfer', value: raced },
      ],
    };
    if (anomalies.length > 0) return { ...facts, valid: false, summary: 'The books did not balance.' };
    if (raced > 0) return { ...facts, valid: true, summary: 'The books balanced in every audit.' };
    const reason = { kind: 'too-little-evidence', advice: 'Use more clients, or a higher rate.' };
    return { ...facts, valid: 'unknown', summary: 'No audit ran during a transfer.', reason };
  },
});

export const bank = defineWorkload({
  name: 'bank',
  description: 'Enters each transfer in a book as a debit and a credit, and audits the book meanwhile.',
  // `parameters` and `result` say how the functions of a client file are called.
  operations: {
    transfer: { meaning: 'a unique number -> anything', parameters: ['book', 'number'], result: 'ignored' },
    audit: {
      meaning: 'null -> { debits, credits }, two lists of the numbers of transfers',
      readOnly: true,
      parameters: ['book'],
    },
  },
  // What a client must get right before the load begins.
  trial: [
    { f: 'transfer', value: 1 },
    { f: 'audit', value: null, expected: [{ debits: [1], credits: [1] }], when: 'after one transfer' },
  ],
  // A new book after every 20 operations keeps the audits short.
  generator: () =>
    gen.withState(
      null,
      () => null,
      (_, context, serial) => ({
        key: `book-${Math.floor(serial / 20)}`,
        ...(context.draw(0) < 0.5 ? { f: 'transfer', value: serial } : { f: 'audit', value: null }),
      }),
    ),
  final: (run, keys) => gen.eachThread(gen.fromArray(keys.map((key) => gen.untilOk(gen.repeat({ f: 'audit', key }))))),
  checkers: [balanced],
});

// A transfer takes 30 ms. Unless it is atomic, its debit is visible during that time.
const SERVER = `
  const [port, host, atomic] = process.argv.slice(1);
  const books = new Map();
  require('node:http').createServer(({ url }, response) => {
    const [, key, id] = url.split('/');
    const book = books.get(key) ?? books.set(key, { debits: [], credits: [] }).get(key);
    if (id === undefined) return response.end(JSON.stringify(book));
    if (atomic === 'false') book.debits.push(Number(id));
    setTimeout(() => {
      if (atomic === 'true') book.debits.push(Number(id));
      book.credits.push(Number(id));
      response.end('null');
    }, 30);
  }).listen(port, host);`;

const ask = async ({ host, port }, path, signal) =>
  (await fetch(`http://${host}:${port}/${path}`, { method: 'POST', signal })).json();

export const ledger = defineSystem({
  name: 'ledger',
  workloads: ['bank'],
  nodes: 1,
  durable: false,
  options: { atomic: true },
  start: (node, run) => {
    const { port, host } = node.listen('client');
    return ['node', '-e', SERVER, String(port), host, String(run.systemOptions.atomic)];
  },
  client: {
    connect: ({ node }) => node.endpoint('client'),
    operations: {
      transfer: (server, { key, value }, signal) => ask(server, `${key}/${value}`, signal),
      audit: (server, { key }, signal) => ask(server, key, signal),
    },
    isDefinite: neverConnected,
  },
});
