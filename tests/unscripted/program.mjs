// A program that serves one client of server.mjs.
// usage: node program.mjs hides|reports. That is what it does with errors.
import { createInterface } from 'node:readline';
import { connect } from './driver.mjs';

const AFTER_ERROR = process.argv[2] === 'hides' ? { type: 'ok', value: false } : { type: 'info', error: 'lost' };
let db;

async function perform({ f, key, value, endpoints }) {
  if (f !== 'open') return { type: 'ok', value: await db.ask(f, key, value) };
  db = await connect(endpoints.client);
  return { type: 'ok' };
}

for await (const line of createInterface({ input: process.stdin })) {
  const request = JSON.parse(line);
  console.log(JSON.stringify({ id: request.id, ...(await perform(request).catch(() => AFTER_ERROR)) }));
}
db?.close();
