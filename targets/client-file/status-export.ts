import { distance } from 'fastest-levenshtein';
import type { CommandLine } from '../../src/plugin/define-system.js';
import { workloads } from '../../runner/registry/built-ins.js';
import { mistake, show } from './mistake.js';
import { tiersExport } from './tiers-export.js';

const SIGNATURE = 'status({ host, port }) or status(node)';
/** The start of a function whose first parameter is a node. */
const TAKES_NODE = /^(?:async\s+)?(?:[\w\s]*\(\s*)?(?:\{[^}]*\b(?:host|port|service|name|env)\b|_?(?:node|leader)\b)/;
const SYNONYMS = /^(?:get|node|raft)_?status$/i;

type Ask = (...args: unknown[]) => unknown;

/** Where a client file's status comes from: a function, or its program. */
export interface StatusSource {
  readonly ask: Ask | CommandLine;
  readonly oneLeaderPerTerm: boolean;
  /** False if the function may be a helper that happens to have this name. It is then ignored if it does not work. */
  readonly isCertain: boolean;
  /** What the lists in the file's `tiers` contain. That export means something else unless they name services. */
  readonly tiered: readonly unknown[];
}

/** What a file says about the status of its nodes. */
export interface StatusExport {
  readonly source?: StatusSource;
  readonly warning?: string;
}

/**
 * Finds a file's `status`. Files may use that name for something of their own, so a function counts only if it takes a
 * node, or if nothing else can be meant. For the same reason, a likely typo is only a warning.
 */
export function statusExport(
  exports: Readonly<Record<string, unknown>>,
  command: CommandLine | undefined,
  isAlone: boolean,
): StatusExport {
  const { status, operations, oneLeaderPerTerm } = exports;
  if (isWorkloadOperation('status') && oneLeaderPerTerm === undefined) return {};
  const tiered = Object.values(tiersExport(exports) ?? {}).flat();
  const declared = { oneLeaderPerTerm: oneLeaderPerTerm === true, tiered };
  const isListed = Array.isArray(operations) && operations.includes('status');
  if (command !== undefined && isListed) return { source: { ask: command, isCertain: true, ...declared } };
  if (typeof status !== 'function') return withoutStatus(exports);
  const isCertain = isAlone || oneLeaderPerTerm !== undefined;
  if (isCertain || takesNode(status)) return { source: { ask: status as Ask, isCertain, ...declared } };
  return { warning: `ignoring status, because it does not take a node; for leaders and terms, write ${SIGNATURE}` };
}

/** Whether a workload has an operation of this name. A client that has it then means that operation. */
export function isWorkloadOperation(name: string): boolean {
  return Object.values(workloads).some((workload) => name in workload.operations);
}

/** For a file without the function, warns of a likely typo. Throws if the file's `oneLeaderPerTerm` needs it. */
function withoutStatus(exports: Readonly<Record<string, unknown>>): StatusExport {
  const { status, oneLeaderPerTerm } = exports;
  const similar = Object.keys(exports).find((key) => resemblesStatus(key) && takesNode(exports[key]));
  const typo = similar === undefined ? undefined : `unknown export "${similar}". Did you mean status?`;
  if (oneLeaderPerTerm !== true) return typo === undefined ? {} : { warning: typo };
  const problem = status === undefined ? 'oneLeaderPerTerm needs status' : `status is ${show(status)}, not a function`;
  throw mistake(typo ?? problem, `Export ${SIGNATURE}, which returns the node's role and term.`);
}

function resemblesStatus(key: string): boolean {
  return distance(key.toLowerCase(), 'status') <= 1 || SYNONYMS.test(key);
}

export function takesNode(value: unknown): boolean {
  return typeof value === 'function' && TAKES_NODE.test(String(value));
}
