// A key-value store on Raft. Its only argument is the configuration as JSON, which adapter.mjs describes.
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import { clearTimeout, setTimeout } from 'node:timers';
import { Disk } from './disk.mjs';
import { Raft } from './raft.mjs';
import { http, readJson, tcp } from './transports.mjs';

const { name, listen, peers, options } = JSON.parse(process.argv[2]);
const values = new Map();
/** The callbacks of the commands that were forwarded to the leader, by ID. */
const forwarded = new Map();

function apply({ f, key, value }) {
  const old = values.get(key) ?? null;
  if (f === 'read') return old;
  if (f === 'cas' && old !== value[0]) return false;
  values.set(key, f === 'append' ? [...(old ?? []), value] : f === 'cas' ? value[1] : value);
  return true;
}

function receive(message, reply) {
  const { type, id, command, result } = message;
  const answer = (body) => reply(body && { from: name, ...body });
  if (type === 'forward') raft.submit(command, (outcome) => answer({ type: 'result', id, result: outcome }));
  else if (type === 'result') forwarded.get(id)?.(result);
  else answer(raft.receive(message));
}

function execute(command, respond) {
  const { leader, isDeadlocked } = raft;
  if (isDeadlocked) return respond({ error: 'timeout' });
  if (leader === null) return respond({ error: 'not-leader' });
  if (leader !== name && options.followers === 'redirect') return respond({ error: 'not-leader', leader });
  const id = randomUUID();
  const timer = setTimeout(() => done({ error: 'timeout' }), options.requestMs);
  const done = (result) => {
    clearTimeout(timer);
    if (forwarded.delete(id)) respond(result);
  };
  forwarded.set(id, (result) => {
    if (options.reads !== 'local' || result.index === undefined) done(result);
    else raft.whenApplied(result.index, () => done({ value: apply(command) }));
  });
  if (leader === name) raft.submit(command, done);
  else send(leader, { type: 'forward', from: name, id, command }, options.requestMs);
}

const send = { tcp, http }[options.transport](listen.peer, peers, receive);
const disk = new Disk('raft.jsonl');
const raft = new Raft({
  name,
  peers: Object.keys(peers),
  options,
  disk,
  apply,
  send: (peer, message) => send(peer, { from: name, ...message }, options.rpcMs),
  say: (text) => process.stdout.write(`${new Date().toISOString()} ${text}\n`),
});

createServer({ keepAliveTimeout: 60_000 }, (request, response) => {
  const respond = (body) => response.end(JSON.stringify(body));
  if (request.method === 'POST') readJson(request, (command) => execute(command, respond));
  else respond({ role: raft.role, leader: raft.leader, term: disk.term, commit: raft.commit });
}).listen(listen.client);
