import type { ClientParts } from '../../../src/plugin/define-client.js';
import type { Field } from '../../../src/plugin/system-fields/field.js';
import { REQUIRED_FIELDS, SYSTEM_PARTS } from '../../../src/plugin/system-fields/table.js';
import { rowDocsOf } from './declarations.js';
import { code, table, type Blocks } from './markdown.js';

const HEADINGS: Readonly<Record<keyof typeof SYSTEM_PARTS, string>> = {
  nodes: 'Its nodes',
  client: 'Its client',
  controls: 'Its status and controls',
  promises: 'Its promises',
  behavior: 'Its behavior',
};

/** A table for each part of a system. */
export function systemFieldBlocks(): Blocks {
  return Object.entries(SYSTEM_PARTS).flatMap(([part, fields]) => {
    const docs = rowDocsOf(`src/plugin/system-fields/${part}`);
    const rows = Object.entries<Field>(fields).map(([name, { example }]) => {
      const isRequired = REQUIRED_FIELDS.some((field) => field === name);
      return [code(name), code(example), `${isRequired ? 'Required. ' : ''}${docs(name)}`];
    });
    return [`### ${HEADINGS[part as keyof typeof HEADINGS]}`, table(['field', 'example', 'meaning'], rows)];
  });
}

/** The fields of a system's `client`. */
export const CLIENT_FIELDS: Readonly<Record<keyof ClientParts<unknown>, string>> = {
  setup: '`(run, signal)` runs once, after all nodes are ready and before any client connects. Create tables here.',
  setupMs: "How long `setup` may take, in milliseconds. The default is 2 min, and grows with the system's `startMs`.",
  connect: "Required. `({ node }, run, signal)` returns one client's connection to its node.",
  operations:
    'Required. A function `(connection, { key, value }, signal)` for each operation, which returns the result or ' +
    'throws. The signal aborts when the operation times out.',
  isDefinite:
    '`(error)` returns true if the operation had no effect and never will. By default, only errors created with ' +
    '`failed` are definite.',
  readOnly:
    'The operations that change nothing. Any error in one of them counts as a definite failure. Defaults to the ' +
    "workload's read-only operations.",
  routes:
    "Whether the driver picks its nodes by itself. By default, faultline finds out by watching the driver's sockets. " +
    'It assumes so of a native driver.',
  pauses:
    'Set it to `true` to test [transactions that pause between ' +
    'reads](../guide/transactions.md). If a call has a `pauseMs`, `txn` and `balances` must ' +
    'then wait that long after their first read. Leave it out if reads take locks.',
  close: '`(connection)` closes a connection.',
};
