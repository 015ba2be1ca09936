// The services of compose.yaml. The first argument chooses one.
import { createServer } from 'node:http';
import { createServer as createSecureServer } from 'node:https';

const { FIXED, PEM } = process.env;
const ATTEMPTS = 3;

/** Answers each request with the JSON that `answer` returns, or with a 502 if that throws. */
const handler = (answer) => async (request, response) => {
  try {
    response.end(JSON.stringify(await answer(request)));
  } catch {
    response.writeHead(502).end();
  }
};

async function call(url, method, headers) {
  const response = await fetch(url, { method, headers });
  return response.json();
}

function proxy() {
  createServer(({ url }, response) => response.writeHead(308, { location: `https://localhost${url}` }).end()).listen(
    80,
  );
  const passOn = ({ url, method }) => call(`http://orders:3000${url}`, method);
  createSecureServer({ key: PEM, cert: PEM }, handler(passOn)).listen(443);
}

/** Unless it is fixed, it repeats a debit without a reference by which the bank could recognize it. */
function orders() {
  const debit = async ({ url }) => {
    for (let attempt = 1; ; attempt++) {
      try {
        return await call(`http://bank:4000${url}`, 'POST', FIXED ? { reference: url } : {});
      } catch (error) {
        if (attempt === ATTEMPTS) throw error;
      }
    }
  };
  createServer(handler(debit)).listen(3000);
}

function ui() {
  createServer(handler(({ url }) => url)).listen(8080);
}

function bank() {
  const references = new Set();
  const accounts = new Map();
  const answer = ({ url, method, headers: { reference } }) => {
    const [, account, amount] = url.split('/');
    const debits = accounts.get(account) ?? [];
    if (method === 'GET') return debits;
    if (!references.has(reference)) accounts.set(account, [...debits, Number(amount)]);
    if (reference !== undefined) references.add(reference);
    return true;
  };
  createServer(handler(answer)).listen(4000);
}

({ proxy, orders, ui, bank })[process.argv[2]]();
