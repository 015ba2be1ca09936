import type { Command } from 'commander';
import type { CleanOptions, ClusterProvider } from '../../src/control/provider.js';
import { accessOf, HOST_OPTIONS } from '../../src/options/host-options.js';
import { parseFlags } from '../../runner/shared/load-options.js';
import { flag, list, text, usageError, type OptionSpec } from '../../src/options/option-spec.js';
import { EXIT, FaultlineError, messageOf } from '../../src/errors.js';
import { lookUp } from '../../runner/shared/suggest.js';
import { clusters } from '../../runner/registry/built-ins.js';
import { defined } from '../../runner/shared/defined.js';
import { reportFailure } from '../../runner/shared/failure.js';
import { endedPrivateFolders, isOrphan, removePrivateFolder } from '../../runner/store/private-folder.js';
import { askConsent, canAsk } from './clean-question.js';
import { notice, printLine, type CliContext } from '../../runner/shared/context.js';
import { commandWith } from './options.js';

const OPTIONS = {
  cluster: {
    flag: '--cluster <names>',
    help: 'clusters to clean, separated by commas',
    defaultText: 'all',
    parse: list,
  } satisfies OptionSpec<readonly string[]>,
  dryRun: {
    flag: '--dry-run',
    help: 'list the leftovers without removing them',
    parse: flag,
  } satisfies OptionSpec<boolean>,
  run: { flag: '--run <id>', help: 'remove only the leftovers of this run', parse: text } satisfies OptionSpec<string>,
  kube: {
    flag: '--kube <namespace>',
    help: 'also clean this namespace of the current Kubernetes context',
    parse: text,
  } satisfies OptionSpec<string>,
  yes: { flag: '--yes', help: 'do not ask before removing leftovers of runs from other folders', parse: flag },
  ...HOST_OPTIONS,
} as const;

/** `faultline clean`: removes the leftovers of killed runs and the nodes' kept data, but no stored results. */
export function cleanCommand(context: CliContext, done: (code: number) => void): Command {
  return commandWith('clean', OPTIONS).action(async (flags: Record<string, unknown>) => {
    const options = parseFlags(OPTIONS, flags);
    const access = accessOf(options);
    const names = options.cluster?.join() === 'all' ? undefined : options.cluster;
    const providers = (names ?? Object.keys(clusters))
      .map((name) => lookUp('cluster', name, clusters))
      // Providers on the same engine share one cleanup.
      .filter((provider, i, all) => all.findIndex((other) => other.clean === provider.clean) === i);
    const withoutHosts = providers.filter(({ hosts }) => hosts === true && access === undefined);
    if (names !== undefined && withoutHosts[0] !== undefined)
      throw usageError(`--cluster ${withoutHosts[0].name} needs --hosts`, 'For example: --hosts user@h1,user@h2');
    if (names?.includes('kube') === true && options.kube === undefined)
      throw usageError('--cluster kube needs --kube', 'For example: --kube NAMESPACE');
    const request = { dryRun: options.dryRun === true, ...defined({ runId: options.run, access, kube: options.kube }) };
    const asks = canAsk(context) && !request.dryRun && options.run === undefined && options.yes !== true;
    const outcomes: Outcome[] = [];
    const failures: unknown[] = [];
    for (const provider of providers)
      await cleanCluster(provider, request, { asks, isNamed: names !== undefined }, context).then(
        (outcome) => outcomes.push(outcome),
        (error: unknown) => failures.push(error),
      );
    try {
      outcomes.push(cleanData(request, names, context));
    } catch (error) {
      failures.push(error);
    }
    for (const { name } of withoutHosts) notice(context, `Did not check ${name}: name its hosts with --hosts.`);
    if (failures.length === 0 && !outcomes.includes('found'))
      printLine(
        context,
        outcomes.includes('unchecked') ? 'Found nothing on the other clusters.' : 'Nothing was left behind.',
      );
    const codes = failures.map((error) => reportFailure(error, context));
    done(codes[0] ?? EXIT.valid);
  });
}

type Outcome = 'empty' | 'found' | 'unchecked';

/** Removes the private folders of the named run, or else of deleted runs and of those that were started here. */
function cleanData(
  { runId, dryRun }: CleanOptions,
  clusterNames: readonly string[] | undefined,
  context: CliContext,
): Outcome {
  const folders = endedPrivateFolders()
    .filter(({ cluster }) => clusterNames?.includes(cluster) ?? true)
    .filter((one) => (runId === undefined ? one.startedIn === process.cwd() || isOrphan(one) : one.runId === runId));
  const failures: string[] = [];
  for (const { dir, runId: id } of folders) {
    try {
      if (!dryRun) removePrivateFolder(dir);
      printLine(context, `${dryRun ? 'would remove' : 'removed'} the nodes' files of run ${id}: ${dir}`);
    } catch (error) {
      failures.push(messageOf(error));
    }
  }
  if (failures.length > 0) throw leftBehind(failures);
  return folders.length > 0 ? 'found' : 'empty';
}

/** Cleans one cluster and prints each removal. Throws if a removal fails or a requested cluster cannot be checked. */
async function cleanCluster(
  provider: ClusterProvider,
  selection: CleanOptions,
  { asks, isNamed }: { readonly asks: boolean; readonly isNamed: boolean },
  context: CliContext,
): Promise<Outcome> {
  // The dry run before a question may report the same problems as the removal.
  const failures = new Set<string>();
  const unchecked = new Map<string, string | undefined>();
  const request: CleanOptions = {
    ...selection,
    onFailure: (line) => failures.add(line),
    onUnchecked: (cause, remedy) => unchecked.set(cause, remedy),
  };
  const { requests, declined } = asks
    ? await askConsent(provider, request, context)
    : { requests: [request], declined: false };
  let count = 0;
  for (const each of requests) {
    const lines = await provider.clean(each);
    for (const line of lines) printLine(context, line);
    count += lines.length;
  }
  if (declined)
    notice(context, 'Kept the listed leftovers. To clean up after a single run, use faultline clean --run ID.');
  for (const [cause, hint] of unchecked) {
    if (isNamed) throw new FaultlineError('unchecked', cause, { hint });
    notice(context, `Could not check ${provider.name}: ${cause}\n${hint === undefined ? '' : `  ${hint}`}`);
  }
  if (failures.size > 0) throw leftBehind([...failures]);
  if (count > 0 || declined) return 'found';
  return unchecked.size > 0 ? 'unchecked' : 'empty';
}

function leftBehind(failures: readonly string[]): FaultlineError {
  return new FaultlineError('left-behind', ['not everything could be removed:', ...failures].join('\n  '), {
    hint: 'Fix the cause and run faultline clean again.',
  });
}
