import type { Command } from 'commander';
import { z } from 'zod';
import { EXIT } from '../../src/errors.js';
import { lookUp } from '../shared/suggest.js';
import { clusters, nemeses, systems, workloads } from '../registry/built-ins.js';
import { planSchema, resultsSchema, runSchema } from '../store/schema.js';
import { suiteSchema } from '../../src/options/suite-schema.js';
import type { CliContext } from '../shared/context.js';
import { commandWith } from './options.js';

/** What there is a schema of, and its title. */
export const SCHEMAS = {
  suite: { schema: suiteSchema, title: 'A faultline suite, as read by faultline test --suite' },
  results: {
    schema: resultsSchema,
    title: 'results.json of a faultline run: the verdict and its evidence',
  },
  plan: {
    schema: planSchema,
    title: 'plan.json of a faultline run: the settings chosen before it started',
  },
  run: { schema: runSchema, title: 'run.json of a faultline run: the version and environment that ran it' },
} as const;

/**
 * `faultline schema`: JSON schemas, for editors and for programs that read stored runs. Those in docs/schema are made
 * by it; a test fails when they are stale.
 */
export function schemaCommand(context: CliContext, done: (code: number) => void): Command {
  return commandWith('schema', {})
    .argument('<file>', `the kind of file: ${Object.keys(SCHEMAS).join(', ')}`)
    .action((name: string) => {
      lookUp('file', name, SCHEMAS);
      context.out(schemaText(name as keyof typeof SCHEMAS));
      done(EXIT.valid);
    });
}

/** A JSON schema (draft 7, which editors know) as text. */
export function schemaText(name: keyof typeof SCHEMAS): string {
  const { schema, title } = SCHEMAS[name];
  const { $schema, ...rest } = z.toJSONSchema(schema, { target: 'draft-7', io: 'input', unrepresentable: 'any' });
  return `${JSON.stringify({ $schema, title, ...(name === 'suite' ? (withNames(rest) as object) : rest) }, null, 2)}\n`;
}

/** The names that options of a suite may have: an editor completes them. */
const NAMES: Readonly<Record<string, readonly string[]>> = {
  system: Object.keys(systems),
  cluster: Object.keys(clusters),
  workload: [...Object.keys(workloads), 'all'],
  nemesis: [...Object.keys(nemeses), 'all', 'none'],
  bug: [...new Set(Object.values(systems).flatMap(({ bugs = [] }) => bugs.map((bug) => bug.name)))],
};

function withNames(schema: unknown): unknown {
  if (Array.isArray(schema)) return schema.map(withNames);
  if (typeof schema !== 'object' || schema === null) return schema;
  return Object.fromEntries(
    Object.entries(schema).map(([key, value]: [string, unknown]) => [
      key,
      key === 'properties' ? propertiesWithNames(value as object) : withNames(value),
    ]),
  );
}

function propertiesWithNames(properties: object): object {
  return Object.fromEntries(
    Object.entries(properties).map(([key, value]: [string, unknown]) => [
      key,
      NAMES[key] === undefined
        ? withNames(value)
        : onlyNames(
            value,
            SEVERAL[key] !== undefined
              ? { anyOf: [{ enum: NAMES[key] }, { type: 'string', pattern: SEVERAL[key] }] }
              : { enum: NAMES[key] },
          ),
    ]),
  );
}

/**
 * Of these there may be several, as a list or with commas; and of nemeses single kinds (`partition/leader`). What no
 * list of names can say fits this pattern.
 */
const SEVERAL: Readonly<Record<string, string>> = { workload: ',', nemesis: '[,/]', bug: ',' };

/** Every text in a schema becomes one of the names. */
function onlyNames(schema: unknown, names: object): unknown {
  if (Array.isArray(schema)) return schema.map((item) => onlyNames(item, names));
  if (typeof schema !== 'object' || schema === null) return schema;
  const { type, ...rest } = schema as Readonly<Record<string, unknown>>;
  if (type === 'string') return { ...rest, ...names };
  return Object.fromEntries(
    Object.entries(schema).map(([key, value]: [string, unknown]) => [key, onlyNames(value, names)]),
  );
}
