import { existsSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import type { Command } from 'commander';
import type { FaultlineError } from '../../src/errors.js';
import { option, text, usageError } from '../../src/options/option-spec.js';
import { liveNodes, type LiveNode } from '../../runner/registry/built-ins.js';
import { hasLocalProcesses } from '../../runner/registry/cluster-facts.js';
import { shellAdvice } from '../../runner/run/keep-running.js';
import { shortPath } from '../../runner/run/report.js';
import { controllerOf, isController } from '../server/controller.js';
import { columns } from '../../runner/shared/columns.js';
import { notice, type CliContext } from '../../runner/shared/context.js';
import { parseFlags, readConfigFile } from '../../runner/shared/load-options.js';
import { openPrivateFolder } from '../../runner/store/private-folder.js';
import { RunFolder } from '../../runner/store/run-folder.js';
import { commandWith } from './options.js';

const OPTIONS = {
  run: option({
    flag: '--run <id|folder>',
    help: 'the run to enter, if several are in progress; must come before the node',
    defaultText: 'the only one, or the only one started in this folder',
    parse: text,
  }),
} as const;

const START_ONE = 'Start one with faultline test --keep-running, which keeps its nodes up after the verdict.';

/** `faultline enter`: runs a program in the namespaces of a node. */
export function enterCommand(context: CliContext, done: (code: number) => void): Command {
  return commandWith('enter', OPTIONS)
    .argument('<node>', 'the name of a node, such as n2')
    .argument('[program...]', 'a program and its arguments, which are passed on unchanged (default: your shell)')
    .passThroughOptions()
    .action(async (name: string, words: readonly string[], flags: Record<string, unknown>) => {
      const argv = words[0] === '--' ? words.slice(1) : words;
      if (argv[0]?.startsWith('-') === true)
        throw usageError(`${argv[0]} is not a program`, 'Put the options of faultline enter before the node.');
      if (context.environment['FAULTLINE_INSIDE'] !== undefined)
        throw usageError('this command already runs inside a node', 'Leave that node first.');
      const node = chooseNode(liveNodes(), name, parseFlags(OPTIONS, flags).run, context);
      const code = await node.enter(argv.length > 0 ? argv : [context.environment['SHELL'] || 'sh']);
      if (code !== 0 && !node.isUp()) notice(context, `faultline: the run has ended, and ${name} was removed`);
      done(code);
    });
}

/** Finds the node that the user means. Throws a usage error if there is none, or one in each of several runs. */
export function chooseNode(
  live: readonly LiveNode[],
  name: string,
  run: string | undefined,
  context: CliContext,
): LiveNode {
  const nodes = run === undefined ? nearestNodes(live, name, context) : nodesOfRun(live, name, run);
  if (new Set(nodes.map(({ runId }) => runId)).size > 1)
    throw usageError('several runs are in progress', choiceOf(nodes));
  const node = nodes.find((each) => each.name === name);
  if (node === undefined) {
    const names = nodes.map((each) => each.name).sort((a, b) => a.localeCompare(b, 'en', { numeric: true }));
    throw usageError(`the run has no node "${name}"`, `Choose from: ${names.join(', ')}.`);
  }
  if (run === undefined && node.startedIn !== process.cwd())
    notice(context, `faultline: entering ${name} of ${shortPath(storedIn(node))}`);
  return node;
}

/** The nodes of the runs that were started in this folder or, if there are none, of all runs. */
function nearestNodes(live: readonly LiveNode[], name: string, { environment }: CliContext): readonly LiveNode[] {
  const here = live.filter(({ startedIn }) => startedIn === process.cwd());
  if (here.length > 0) return here;
  const root = environment['FAULTLINE_RESULTS'] ?? readConfigFile(undefined).values['results'] ?? 'results';
  const latest = join(String(root), 'latest');
  if (isInProgress(latest)) return nodesOfRun(live, name, latest);
  if (live.length > 0) return live;
  throw usageError('you have no run in progress on the local cluster with --links packets', START_ONE);
}

function nodesOfRun(live: readonly LiveNode[], name: string, run: string): readonly LiveNode[] {
  const dir = existsSync(run) ? realpathSync(run) : undefined;
  const nodes = live.filter(
    (node) => node.runId === run || (existsSync(storedIn(node)) && realpathSync(storedIn(node)) === dir),
  );
  if (nodes.length > 0) return nodes;
  if (dir !== undefined) throw refusal(RunFolder.open(dir), name);
  throw usageError(
    `--run: "${run}" is neither a folder nor the ID of a run that can be entered`,
    live.length > 0 ? choiceOf(live) : START_ONE,
  );
}

/** The folder of a node's run in the results. */
function storedIn({ runDir }: LiveNode): string {
  return openPrivateFolder(runDir)?.storedIn ?? runDir;
}

function isInProgress(dir: string): boolean {
  const controller = controllerOf(dir);
  return controller !== undefined && isController(controller);
}

/** Explains why a stored run has no nodes to enter. */
function refusal(folder: RunFolder, name: string): FaultlineError {
  const cannot = `cannot enter ${shortPath(folder.dir)}`;
  if (!isInProgress(folder.dir))
    return usageError(`${cannot}: the run has ended`, 'Repeat it with --keep-running to keep its nodes up.');
  const plan = folder.plan();
  if (plan.links === 'packets')
    return usageError(`${cannot}: its nodes are not up, or belong to another user`, 'If it is starting, try again.');
  if (hasLocalProcesses(plan.cluster))
    return usageError(
      `${cannot}: it uses relays, so its nodes have no namespaces`,
      'Run the program directly: the nodes listen on 127.0.0.1, and --keep-running lists their ports.',
    );
  const shell = shellAdvice(plan, folder.run().id, name);
  return usageError(
    `${cannot}: it runs on the cluster ${plan.cluster}`,
    `Only local nodes can be entered.${shell === undefined ? '' : ` Use this instead:\n    ${shell}`}`,
  );
}

function choiceOf(nodes: readonly LiveNode[]): string {
  const runs = new Map(nodes.map((node) => [`--run ${node.runId}`, shortPath(storedIn(node))]));
  return ['Put one of these before the node:', ...columns([...runs])].join('\n    ');
}
