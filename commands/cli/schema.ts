import type { Command } from 'commander';
import { z } from 'zod';
import { EXIT } from '../../src/errors.js';
import { nemesisNames } from '../../runner/run/plan/nemeses.js';
import { lookUp } from '../../runner/shared/suggest.js';
import { clusters, systems, workloads } from '../../runner/registry/built-ins.js';
import { planFileSchema, resultsFileSchema } from '../../runner/store/migrate.js';
import { runSchema } from '../../runner/store/schema.js';
import { suiteSchema } from '../../src/options/suite-schema.js';
import type { CliContext } from '../../runner/shared/context.js';
import { commandWith } from './options.js';

/** The schema and title of each kind of file. */
export const SCHEMAS = {
  suite: { schema: suiteSchema, title: 'A faultline suite, as read by faultline test --suite' },
  results: {
    schema: resultsFileSchema,
    title: 'results.json of a faultline run: the verdict and its evidence',
  },
  plan: {
    schema: planFileSchema,
    title: 'plan.json of a faultline run: the settings chosen before it started',
  },
  run: { schema: runSchema, title: 'run.json of a faultline run: the version and environment that ran it' },
} as const;

/**
 * `faultline schema`: prints JSON schemas for editors and for programs that read stored runs. It also generates the
 * schemas in the docs; a test fails if those are stale.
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

/** Returns a JSON schema as text. It uses draft 7, which editors support. */
export function schemaText(name: keyof typeof SCHEMAS): string {
  const { schema, title } = SCHEMAS[name];
  const { $schema, ...rest } = z.toJSONSchema(schema, { target: 'draft-7', io: 'input', unrepresentable: 'any' });
  return `${JSON.stringify({ $schema, title, ...(name === 'suite' ? (withNames(rest) as object) : rest) }, null, 2)}\n`;
}

/** The allowed values of suite options, for completion in editors. */
const NAMES: Readonly<Record<string, readonly string[]>> = {
  system: Object.keys(systems),
  cluster: Object.keys(clusters).filter((name) => clusters[name]?.layout === undefined),
  workload: [...Object.keys(workloads), 'all'],
  nemesis: [...nemesisNames(), 'all', 'none'],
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

/** Patterns for values that an enum cannot express: comma-separated names, and fault kinds like `partition/leader`. */
const SEVERAL: Readonly<Record<string, string>> = { workload: ',', nemesis: '[,/]', bug: ',' };

/** Restricts every string in a schema to the given names. */
function onlyNames(schema: unknown, names: object): unknown {
  if (Array.isArray(schema)) return schema.map((item) => onlyNames(item, names));
  if (typeof schema !== 'object' || schema === null) return schema;
  const { type, ...rest } = schema as Readonly<Record<string, unknown>>;
  if (type === 'string') return { ...rest, ...names };
  return Object.fromEntries(
    Object.entries(schema).map(([key, value]: [string, unknown]) => [key, onlyNames(value, names)]),
  );
}
