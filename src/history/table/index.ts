export { TableBuilder, tableBy, tableFrom, tableOf, type ReadOp } from './builder.js';
export { isNamedClient, mayBeClient, numbersFor, type IsOperation, type PassedOver } from './named-clients.js';
export { OUTCOME, valueOf, type OpTable, type OtherWrite, type TimedTable } from './op-table.js';
export { ValueTable } from './values.js';
