/** Reads the fields of `defineSystem` that a client file can export with or without `start`. */
import { z } from 'zod';
import type { DeployedSystem } from '../../src/plugin/known-database.js';
import { SYSTEM_FIELDS, SYSTEM_PARTS } from '../../src/plugin/system-fields/table.js';
import { usedFields } from '../../src/plugin/system-fields/use.js';
import { schemaOf } from '../../src/plugin/system-options.js';
import { defined } from '../../runner/shared/defined.js';
import { requireFaults } from './excluded-faults.js';
import { isOperation, type Exports } from './members.js';
import { invalidExport, mistake } from './mistake.js';

/** What a file says about its system. It overrules an adapter or a known database, but adds to their lists. */
export type Traits = Partial<Omit<DeployedSystem, 'client' | 'promise' | 'status' | 'admin'>>;

/** A client file has these fields in a simpler form, whose functions get its own kind of node. */
export const SIMPLER_FIELDS: readonly string[] = [
  'promise',
  'ready',
  'status',
  'members',
  'compact',
  'transfer',
  'admin',
];
/** The operations of a file are its client, and they need real sockets. */
export const ONLY_IN_ADAPTERS: readonly string[] = ['client', 'simulate'];

const isShared = (name: string): boolean => ![...SIMPLER_FIELDS, ...ONLY_IN_ADAPTERS].includes(name);
/** The fields that count only beside `start`. */
export const NODE_FIELDS = Object.keys(SYSTEM_PARTS.nodes).filter(isShared);
export const TRAIT_FIELDS = Object.keys(SYSTEM_FIELDS).filter((name) => isShared(name) && !NODE_FIELDS.includes(name));

/** Throws a usage error with an example for the first invalid export. */
export function traitsOf(path: string, exports: Exports): Traits & { readonly compactKeepsLog?: boolean } {
  requireFaults(exports);
  const names = TRAIT_FIELDS.filter((name) => exports[name] !== undefined && !isOperation(name));
  for (const [name, field] of Object.entries(SYSTEM_FIELDS)) {
    if (names.includes(name) && !field.schema.safeParse(exports[name]).success)
      throw invalidExport(name, exports[name], field);
  }
  const given = Object.fromEntries(names.map((name) => [name, exports[name]]));
  const { advice, sqlBegin, options, durable, promise: _, ...fields } = usedFields(given, path);
  return defined({
    ...fields,
    advice: advice && ((workload: string, parsed: unknown, nodes?: number) => advice(parsed, workload, nodes)),
    sqlBegin: sqlBegin && ((workload: string, parsed: unknown, nodes?: number) => sqlBegin(parsed, workload, nodes)),
    options: options && optionsOf(path, options),
    // A known database may have settings that make it forget, whatever the file says.
    durable: durable === false || fields.survivesOneLoss === true ? false : undefined,
  });
}

function optionsOf(path: string, options: unknown): z.ZodObject {
  const schema = schemaOf(path, options);
  if (schema instanceof z.ZodObject) return schema;
  throw mistake('options is a schema, but not that of an object', 'Use z.strictObject({ ... }).');
}
