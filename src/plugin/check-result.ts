import { z } from 'zod';
import { FaultlineError } from '../errors.js';
import { isRecord } from '../history/is-record.js';
import type { CheckResult } from './checker.js';

const edgeSchema = z.object({
  from: z.int(),
  to: z.int(),
  reason: z.string(),
  label: z.string().exactOptional(),
  fromStep: z.int().exactOptional(),
  toStep: z.int().exactOptional(),
});

const actorSchema = z.object({
  event: z.int(),
  name: z.string(),
  by: z.string().exactOptional(),
  steps: z.array(z.string()).readonly(),
  omitted: z.int().exactOptional(),
  outcome: z.string().exactOptional(),
});

const momentSchema = z.object({
  text: z.string(),
  time: z.number().exactOptional(),
  event: z.int().exactOptional(),
  client: z.string().exactOptional(),
  node: z.string().exactOptional(),
  sent: z.string().exactOptional(),
  received: z.string().exactOptional(),
  wrong: z.boolean().exactOptional(),
});

const turnSchema = z.object({ session: z.string(), lines: z.array(z.string()).readonly() });

const logCellSchema = z.object({
  column: z.int(),
  event: z.int(),
  value: z.string().exactOptional(),
  note: z.string().exactOptional(),
  isSubject: z.boolean().exactOptional(),
  isPlacedByOthers: z.boolean().exactOptional(),
  wrong: z.boolean().exactOptional(),
});

const logRowSchema = z.object({
  client: z.string(),
  isSend: z.boolean().exactOptional(),
  group: z.string().exactOptional(),
  node: z.string().exactOptional(),
  time: z.number().exactOptional(),
  outcome: z.string().exactOptional(),
  alike: z.int().exactOptional(),
  cells: z.array(logCellSchema).readonly(),
});

const logColumnSchema = z.object({ offset: z.string().exactOptional(), isAfterGap: z.boolean().exactOptional() });

const partitionSchema = z.object({
  name: z.string(),
  columns: z.array(logColumnSchema).readonly(),
  rows: z.array(logRowSchema).readonly(),
  isPartial: z.boolean().exactOptional(),
});

const anomalySchema = z.object({
  kind: z.string(),
  message: z.string(),
  /** One short sentence without event numbers. */
  brief: z.string().exactOptional(),
  /** Indices of the events to look at. */
  ops: z.array(z.int()),
  key: z.union([z.string(), z.number()]).exactOptional(),
  /** The index of an event of the operation at fault. */
  culprit: z.int().exactOptional(),
  /** The orderings that prove the finding, between the operations of two events. */
  edges: z.array(edgeSchema).readonly().exactOptional(),
  /** The plain name of the kind, and its name in the literature. */
  title: z.string().exactOptional(),
  code: z.string().exactOptional(),
  /** The operations that the message and the edges call by name. */
  cast: z.array(actorSchema).readonly().exactOptional(),
  /** What happened, in order and in plain sentences. */
  story: z.array(momentSchema).readonly().exactOptional(),
  /** What was sent and read at a few offsets of a log. */
  log: z.object({ partitions: z.array(partitionSchema).readonly(), omitted: z.int().exactOptional() }).exactOptional(),
  /** Statements that show it again, in turns of its sessions. */
  script: z.array(turnSchema).readonly().exactOptional(),
  /** Why the promised guarantee forbids it. */
  rule: z.string().exactOptional(),
  advice: z.string().exactOptional(),
  quote: z.string().exactOptional(),
  /** How often the kind occurs. */
  tally: z.string().exactOptional(),
  /** Findings of a lower rank come first. */
  rank: z.number().exactOptional(),
  repeat: z.object({ write: z.number().exactOptional(), isDoubtful: z.boolean().exactOptional() }).exactOptional(),
  /** In the results of a run, the values of --known that name it. */
  knownAs: z.array(z.string()).readonly().exactOptional(),
});

const reasonSchema = z.object({
  kind: z.enum(['time-limit', 'memory-limit', 'heap-limit', 'wrong-type', 'repeated-values', 'too-little-evidence']),
  brief: z.string().exactOptional(),
  message: z.string().exactOptional(),
  advice: z.string().exactOptional(),
});

const extentSchema = z.object({
  unit: z.string(),
  total: z.number().exactOptional(),
  affected: z.number().exactOptional(),
  state: z.string().exactOptional(),
  undecided: z.number().exactOptional(),
  remarks: z.array(z.string()).readonly().exactOptional(),
});

const figureSchema = z.object({
  label: z.string(),
  value: z.union([z.number(), z.string()], 'expected a finite number or a string'),
});

/** A `CheckResult`, as a checker returns it and results.json stores it. */
export const checkResultSchema = z.object({
  valid: z.union([z.boolean(), z.literal('unknown')], 'expected true, false or "unknown"'),
  summary: z.string(),
  anomalies: z.array(anomalySchema),
  reason: reasonSchema.exactOptional(),
  extent: extentSchema.exactOptional(),
  figures: z.array(figureSchema).readonly().exactOptional(),
  details: z.record(z.string(), z.unknown()).exactOptional(),
});

/**
 * Makes sure that a result can be stored and read again. Throws FaultlineError `bad-checker`, which names the first
 * field that is missing or malformed.
 */
export function usableResult(checker: string, result: CheckResult): CheckResult {
  // Like results.json, the copy has no undefined fields. The details may hold anything, and may be large.
  const withoutDetails = function (this: unknown, name: string, value: unknown): unknown {
    if (this === result && name === 'details' && isRecord(value)) return {};
    return typeof value === 'bigint' ? null : value;
  };
  const [copy] = JSON.parse(JSON.stringify([result], withoutDetails)) as [unknown];
  const [issue] = checkResultSchema.safeParse(copy, { reportInput: true }).error?.issues ?? [];
  if (issue === undefined) return result;
  const { path, input, message } = issue;
  const flaw = `${path.join('.') || 'the result'} ${input === undefined ? 'is missing' : `is invalid (${message})`}`;
  throw new FaultlineError('bad-checker', `the checker ${checker} returned a malformed result: ${flaw}`, {
    hint: 'Return { valid, summary, anomalies }. See docs/guide/extending.md.',
  });
}
