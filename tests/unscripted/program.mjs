// A program that serves one client of server.mjs.
// usage: node program.mjs hides|reports [HOST|advertised]. That is what it does with errors. With a host, it ignores
// the address that it is given, as a driver does that has learned another. It may also ask the server for the port.
import { createInterface } from 'node:readline';
import { connect } from './driver.mjs';

const AFTER_ERROR = process.argv[2] === 'hides' ? { type: 'ok', value: false } : { type: 'info', error: 'lost' };
let db;

async function addressFrom(given) {
  const host = process.argv[3];
  if (host !== 'advertised') return host ? { host, port: 7001 } : given;
  const seed = await connect(given);
  return { host: given.host, port: await seed.ask('advertise').finally(seed.close) };
}

async function perform({ f, key, value, endpoints }) {
  if (f !== 'open') return { type: 'ok', value: await db.ask(f, key, value) };
  db = await connect(await addressFrom(endpoints.client));
  return { type: 'ok' };
}

for await (const line of createInterface({ input: process.stdin })) {
  const request = JSON.parse(line);
  console.log(JSON.stringify({ id: request.id, ...(await perform(request).catch(() => AFTER_ERROR)) }));
}
db?.close();
