import { createInterface } from 'node:readline';
import type { CleanOptions, ClusterProvider, Leftover } from '../../src/control/provider.js';
import { notice, type CliContext } from '../../runner/shared/context.js';
import { printable } from '../../runner/shared/text.js';
import { countByKind } from '../doctor/leftovers.js';

/** The user's decision about the leftovers on one cluster. */
export interface Consent {
  /** The options for each call of the provider's `clean`. */
  readonly requests: readonly CleanOptions[];
  readonly declined: boolean;
}

/** Whether a person can answer. Some CI services give their jobs a terminal. */
export function canAsk({ terminal, inTerminal, environment }: CliContext): boolean {
  return terminal && inTerminal === true && ['', '0', 'false'].includes(environment['CI'] ?? '');
}

/** Lists the leftovers that are not known to come from the current folder, and asks whether to remove them. */
export async function askConsent(
  provider: ClusterProvider,
  request: CleanOptions,
  context: CliContext,
): Promise<Consent> {
  // If this fails, the dry run reports why.
  const leftovers = await provider.leftovers?.().catch(() => undefined);
  if (leftovers === undefined) {
    const lines = await provider.clean({ ...request, dryRun: true });
    if (lines.length === 0) return { requests: [], declined: false };
    const agreed = await confirm(`${provider.name}: these may belong to runs from other folders:`, lines, context);
    return { requests: agreed ? [request] : [], declined: !agreed };
  }
  const runs = byRun(leftovers);
  const isFromHere = ({ folder }: KilledRun): boolean => folder === process.cwd();
  const lines = runs
    .filter((run) => !isFromHere(run))
    .map(({ runId, folder = 'folder unknown', parts }) => `${folder}: run ${runId}, ${countByKind(parts)}`);
  if (lines.length === 0) return { requests: [request], declined: false };
  const agreed = await confirm(`${provider.name}: killed runs from other folders left these:`, lines, context);
  // Select runs by ID, because the answer does not cover a run that is killed while the prompt is open.
  const chosen = agreed ? runs : runs.filter(isFromHere);
  return { requests: chosen.map(({ runId }) => ({ ...request, runId })), declined: !agreed };
}

interface KilledRun extends Omit<Leftover, 'kind'> {
  readonly parts: Leftover[];
}

function byRun(leftovers: readonly Leftover[]): readonly KilledRun[] {
  const runs = new Map<string, KilledRun>();
  for (const leftover of leftovers) {
    const run: KilledRun = runs.get(leftover.runId) ?? { ...leftover, parts: [] };
    run.parts.push(leftover);
    runs.set(run.runId, run);
  }
  return [...runs.values()];
}

/** Anything but yes means no, and so does the end of the input. */
async function confirm(title: string, lines: readonly string[], context: CliContext): Promise<boolean> {
  notice(context, [title, ...lines.map((line) => `  ${printable(line)}`)].join('\n'));
  context.err('Remove them? [y/N] ');
  const answer = context.stdin.readable ? await readLine(context.stdin) : undefined;
  if (answer === undefined) context.err('\n');
  return /^\s*y(es)?\s*$/i.test(answer ?? '');
}

async function readLine(input: NodeJS.ReadableStream): Promise<string | undefined> {
  const reader = createInterface({ input });
  const line = await new Promise<string | undefined>((resolve) => {
    reader.once('line', resolve).once('close', () => resolve(undefined));
  });
  reader.close();
  return line;
}
