/** The `admin` of a client file. */
import { isAdmin, type Admin, type AdminCall } from '../../src/plugin/admin.js';
import { heeding } from '../../src/time/within.js';
import { withPlainOutcomes } from '../admin.js';
import type { Exports } from './members.js';
import { mistake, show } from './mistake.js';
import { fileNode, type FileNode } from './nodes.js';
import { Watch } from './watch.js';

const FORM = 'Write export const admin = defineAdmin({ ... }), with defineAdmin from faultline.';

/** Throws a usage error unless `admin`, and only that export, comes from `defineAdmin`. */
export function adminExport(exports: Exports): Admin<FileNode> | undefined {
  const { admin } = exports;
  if (isAdmin<FileNode>(admin)) return admin;
  if (admin !== undefined) throw mistake(`admin is ${show(admin)}, not the result of defineAdmin`, FORM);
  const misnamed = Object.keys(exports).find((key) => isAdmin(exports[key]));
  if (misnamed === undefined) return undefined;
  throw mistake(`the result of defineAdmin is exported as ${misnamed}`, FORM);
}

/** Adapts the calls of a file to a run. `port` names the port that its clients use. */
export function fileCalls({ calls }: Admin<FileNode>, port: string): Admin['calls'] {
  const adapted =
    (call: AdminCall<FileNode>): AdminCall =>
    async (nodes, random, signal, options) => {
      // Deadlines do not keep the process alive, so it would exit silently on a promise that never settles.
      using _alive = setInterval(() => undefined, 60_000);
      // A driver may emit an error that nothing listens to, which must not end the run.
      const watch = new Watch(() => undefined);
      const fileNodes = nodes.map((node) => fileNode(node, port, options));
      const calling = watch.run(() => call(fileNodes, random, signal, options));
      return (await heeding(signal, calling)) as string;
    };
  const all = Object.fromEntries(Object.entries(calls).map(([name, call]) => [name, adapted(call)]));
  return withPlainOutcomes(all);
}
