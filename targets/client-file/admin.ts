/** The `admin` of a client file. */
import { isRecord } from '../../src/history/is-record.js';
import { isAdmin, type Admin, type AdminCall } from '../../src/plugin/admin.js';
import { heeding } from '../../src/time/within.js';
import { withPlainOutcomes } from '../admin.js';
import type { Exports } from './members.js';
import { mistake } from './mistake.js';
import { fileNode, type FileNode } from './nodes.js';
import { Watch } from './watch.js';

/** Returns the file's `admin` if it comes from `defineAdmin`. Throws if such a value has another name. */
export function adminExport(exports: Exports): Admin<FileNode> | undefined {
  const { admin } = exports;
  if (isAdmin<FileNode>(admin)) return admin;
  const misnamed = Object.keys(exports).find((key) => isAdmin(exports[key]));
  if (misnamed === undefined) return undefined;
  throw mistake(`the result of defineAdmin is exported as ${misnamed}`, 'Write export const admin = defineAdmin(...).');
}

/** Warns of an `admin` that has only functions, but lacks `defineAdmin`. It may also be a helper of the file's own. */
export function adminWarning({ admin }: Exports): string | undefined {
  const members = isRecord(admin) ? Object.values(admin) : [];
  const looksLikeCalls = members.length > 0 && members.every((member) => typeof member === 'function');
  return looksLikeCalls ? 'ignoring admin; to have its calls made, write admin = defineAdmin({ ... })' : undefined;
}

/** Adapts the calls of a file to a run. `port` names the port that its clients use. */
export function fileCalls({ calls }: Admin<FileNode>, port: string): Admin['calls'] {
  const adapted =
    (call: AdminCall<FileNode>): AdminCall =>
    async (nodes, random, signal) => {
      // Deadlines do not keep the process alive, so it would exit silently on a promise that never settles.
      using _alive = setInterval(() => undefined, 60_000);
      // A driver may emit an error that nothing listens to, which must not end the run.
      const watch = new Watch(() => undefined);
      const fileNodes = nodes.map((node) => fileNode(node, port));
      const calling = watch.run(() => call(fileNodes, random, signal));
      return (await heeding(signal, calling)) as string;
    };
  const all = Object.fromEntries(Object.entries(calls).map(([name, call]) => [name, adapted(call)]));
  return withPlainOutcomes(all);
}
