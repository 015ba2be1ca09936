/** What to check if a call of the trial fails. */
import { labelOf, type Node } from '../../src/control/cluster.js';
import { isTransaction } from '../../src/history/changes.js';
import type { OpError } from '../../src/history/op.js';
import type { Call } from '../../src/plugin/client.js';
import type { ClientFileSession } from './session.js';
import { mayBeHandled } from './watch.js';

export const HINTS: Readonly<Record<string, string>> = {
  'open-failed':
    'Check the port and the credentials, and that the promise of connect resolves. ' +
    'To wait for a slow start, define ready.',
  'no-primary': 'Check that primary can log in, and that it returns one of its nodes, a service, or host:port.',
};

/** The words with which servers reject a write at a replica, or report that something has not been created. */
const NOT_PRIMARY = /read.?only|not.{0,9}(leader|primary|master)/i;
const MISSING_KEY = /does(n't| not) (exist|host)|no such|no stream|not.?found|unknown.topic|no.?responders/i;
const MISSING_TABLE = /does(n't| not) exist|no such table/i;

/** `accepting` is a node at which a change has succeeded, if there is one. */
export function adviceOn(
  session: ClientFileSession,
  call: Call,
  node: Node,
  { code, message = '' }: OpError,
  accepting?: Node,
): string {
  const anotherAccepts = accepting !== undefined && accepting !== node;
  const isReplica = anotherAccepts || NOT_PRIMARY.test(message);
  const isFile = session.file.adapter === undefined;
  if (isFile && session.isWrite(call) && isReplica) return adviceOnReplica(session, node, accepting);
  if (code === 'aborted' && isTransaction(call.f))
    return 'It returned false, although no other transaction was running. Throw every error that is not a conflict.';
  if (message.includes('not done within')) return adviceOnTimeout(session, call);
  if (!isFile) return adviceOnRequest(session, call);
  const usual = adviceOnMissingData(session, message) ?? adviceOnRequest(session, call);
  return withStatusAdvice(usual, call.f, code);
}

/** Adds advice for a function that returned after a status such as 409, which faultline counts as an error. */
export function withStatusAdvice(advice: string, f: string, code: string): string {
  const status = Number(/^http-(\d+)$/.exec(code)?.[1]);
  if (!mayBeHandled(status)) return advice;
  return (
    `${advice} If ${f} checks for this status, and returns only after a success: ` +
    `export const handledStatuses = { ${f}: [${status}] };`
  );
}

function adviceOnReplica({ file, nodes }: ClientFileSession, replica: Node, accepting: Node | undefined): string {
  if (file.primary !== undefined) return 'Check that primary names the node that accepts writes.';
  const writer = accepting ?? nodes.find((other) => other !== replica) ?? replica;
  return (
    `If only one node accepts writes, name it: export const primary = '${labelOf(writer)}'; ` +
    'If another can take over, export a function primary(nodes) that finds it.'
  );
}

function adviceOnTimeout(session: ClientFileSession, { f }: Call): string {
  return session.formOf(f).result === 'records'
    ? `${f} must not block until a record arrives. Let it return [] if there is none within about 100 ms.`
    : `${f} must not wait: check that its promise always settles.`;
}

/** Suggests the hook that would create what the server misses, unless the file has that hook. */
function adviceOnMissingData({ workload, functions, run }: ClientFileSession, message: string): string | undefined {
  const lacksCreate = workload.fixedKeys !== undefined && functions['create'] === undefined;
  if (lacksCreate && MISSING_KEY.test(message))
    return `If it must exist first, put create(db, key) in the group: export const ${run.workload} = { create, ... };`;
  if (functions['setup'] === undefined && MISSING_TABLE.test(message))
    return 'Create the table before the run: export async function setup(db) { ... }';
  return undefined;
}

/** For an error that says nothing in particular, names the usual mistake with this kind of operation. */
function adviceOnRequest(session: ClientFileSession, call: Call): string {
  const { f } = call;
  const { refusal, result } = session.formOf(f);
  const isProgram = session.file.program !== undefined;
  if (isProgram && session.functions['connect'] === undefined)
    return `Check the request. The program exports no connect, so ${f} gets the node instead of a connection.`;
  if (refusal !== undefined) return `If it is refused, ${f} must return false instead of throwing.`;
  if (result === 'records') return `Check the request. At or beyond the end, ${f} must return [] instead of throwing.`;
  const values = session.sizes === undefined ? 'signed 32-bit numbers' : 'text, because the file exports valueBytes';
  if (session.isWrite(call))
    return `Check the request. Keys are strings, and may be written many times. Values are ${values}.`;
  if (result === 'ignored') return `Check the request. ${f} must also work a second time.`;
  if (isProgram) return `Check the request. For a missing key, ${f} must return nothing instead of an error.`;
  return `Check the request. For a missing key, ${f} must return null instead of throwing, as with rows[0]?.value.`;
}
