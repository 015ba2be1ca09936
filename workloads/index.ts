/** The built-in workloads. */
import type { OperationForm, Workload } from '../src/internal.js';
import { appendWorkload } from './append/index.js';
import { bankWorkload } from './bank/index.js';
import { consensusWorkload } from './consensus/index.js';
import { counterWorkload } from './counter/index.js';
import { listAppendWorkload } from './list-append/index.js';
import { lockWorkload } from './lock/index.js';
import { logWorkload } from './log/index.js';
import { multiRegisterWorkload } from './multi-register/index.js';
import { deletedObjectsWorkload, objectStoreWorkload, plainObjectsWorkload } from './object-store/index.js';
import { predicatesWorkload } from './predicates/index.js';
import { queueWorkload } from './queue/index.js';
import { registerWorkload } from './register/index.js';
import { setWorkload } from './set/index.js';
import { uniqueIdsWorkload } from './unique-ids/index.js';

/** Add new workloads at the end. */
export const WORKLOADS: readonly Workload[] = [
  registerWorkload,
  appendWorkload,
  counterWorkload,
  setWorkload,
  lockWorkload,
  consensusWorkload,
  queueWorkload,
  listAppendWorkload,
  multiRegisterWorkload,
  bankWorkload,
  logWorkload,
  uniqueIdsWorkload,
  objectStoreWorkload,
  plainObjectsWorkload,
  deletedObjectsWorkload,
  predicatesWorkload,
];

/** These names imply their form in any workload. Adding one would change how existing plug-ins are called. */
const USUAL_NAMES = 'read write cas append add acquire release propose enqueue dequeue drain txn'.split(' ');

/**
 * Fills in what a plug-in's workload leaves open. One that replaces a built-in one with its operations inherits, except
 * for the load. Names such as `bank` are common in plug-ins, so their namesakes pass nothing on.
 */
export function withDefaults(workload: Workload): Workload {
  const names = Object.keys(workload.operations);
  const {
    rate: _,
    concurrency: __,
    takesSpareClients: ___,
    ...original
  }: Partial<Workload> = WORKLOADS.find(
    ({ name, operations, optional = [], onlyIfGrouped = false }) =>
      name === workload.name &&
      !onlyIfGrouped &&
      Object.keys(operations).every((f) => names.includes(f) || optional.includes(f)),
  ) ?? {};
  const forms = names.map((f) => {
    const form = workload.forms?.[f] ?? original.forms?.[f] ?? usualForm(f);
    const isOwn = !USUAL_NAMES.includes(f) && original.operations?.[f] === undefined;
    return [f, isOwn ? { mayBeRejected: true, ...form } : form] as const;
  });
  // A workload may be an instance of a class, whose methods and getters a spread would lose.
  const { name, description, operations, checkers, optional = [] } = workload;
  const methods = { generator: workload.generator.bind(workload), final: workload.final.bind(workload) };
  const required = { name, description, operations, checkers, optional, ...methods };
  return { ...original, ...workload, ...required, forms: Object.fromEntries(forms) };
}

/** Results are not converted, because a plug-in's `read` may return anything. */
function usualForm(f: string): OperationForm {
  const lender = USUAL_NAMES.includes(f) ? WORKLOADS.find(({ operations }) => f in operations) : undefined;
  const { result: _, ...form } = lender?.forms?.[f] ?? {};
  return f === 'write' ? { ...form, result: 'ignored' } : form;
}
