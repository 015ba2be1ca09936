/** The built-in workloads. */
import { requiredIn, type OperationForm, type Workload, type WorkloadOperation } from '../src/internal.js';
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
  const {
    rate: _,
    concurrency: __,
    takesSpareClients: ___,
    ...original
  }: Partial<Workload> = WORKLOADS.find(
    ({ name, operations, onlyIfGrouped = false }) =>
      name === workload.name && !onlyIfGrouped && requiredIn(operations).every((f) => f in workload.operations),
  ) ?? {};
  const operations = Object.entries(workload.operations).map(([f, operation]) => {
    const namesake = original.operations?.[f];
    const hasForm = Object.keys(formOf(operation)).length > 0;
    const defaultForm = namesake === undefined ? usualForm(f) : formOf(namesake);
    const inherited = hasForm ? {} : defaultForm;
    const isOwn = namesake === undefined && !USUAL_NAMES.includes(f);
    return [f, { ...(isOwn && { mayBeRejected: true }), ...inherited, ...operation }] as const;
  });
  return { ...original, ...workload, operations: Object.fromEntries(operations) };
}

/** Results are not converted, because a plug-in's `read` may return anything. */
function usualForm(f: string): OperationForm {
  const lender = USUAL_NAMES.includes(f) ? WORKLOADS.find(({ operations }) => f in operations) : undefined;
  const { result: _, ...form } = formOf(lender?.operations[f] ?? {});
  return f === 'write' ? { ...form, result: 'ignored' } : form;
}

function formOf({ meaning: _, optional: __, readOnly: ___, ...form }: Partial<WorkloadOperation>): OperationForm {
  return form;
}
