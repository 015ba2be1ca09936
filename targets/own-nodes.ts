/** Decides whether the `start` of a client file counts. It does only if no option names other nodes. */
import { DEPLOYMENT_KEYS } from '../src/options/deployment-options.js';
import { usageError } from '../src/options/option-spec.js';
import type { TestOptions } from '../src/options/test-options.js';
import type { System } from '../src/plugin/system.js';
import { systems } from '../runner/registry/built-ins.js';
import { clientFilesAmongPlugins, hasPluginOf } from '../runner/registry/registered.js';
import { lookUp } from '../runner/shared/suggest.js';
import { orList } from '../runner/shared/text.js';
import { hasOwnNodes, type TargetSource } from './outline.js';
import { loadClient, type UserCode } from './user-code.js';

type Options = Partial<Pick<TestOptions, 'system' | 'client' | 'app' | (typeof DEPLOYMENT_KEYS)[number]>>;

/** The options that select a client file together with its own nodes. */
export interface OwnChoice {
  readonly client: string;
  readonly system: string;
}

/** Returns undefined unless the options mean the nodes that a client file starts. */
export async function ownNodesFor(options: Options): Promise<OwnChoice | undefined> {
  const { system, client, app } = options;
  if (app !== undefined || DEPLOYMENT_KEYS.some((key) => options[key] !== undefined)) return undefined;
  if (system === undefined && hasPluginOf('system')) return undefined;
  const choices: OwnChoice[] = [];
  for (const path of client === undefined ? clientFilesAmongPlugins() : [client]) {
    const name = (await loadClient(path))?.ownNodes?.name;
    if (name === undefined) continue;
    const choice = { client: path, system: unusedName(name) };
    // As a plug-in, the file replaces a built-in system of its name.
    const replaces = system === name && client === undefined;
    if (system === undefined || system === choice.system || replaces) choices.push(choice);
    // A misspelled name would otherwise pass for that of the file's nodes.
    else if (client !== undefined) lookUp('system', system, systems);
  }
  if (choices.length > 1)
    throw usageError(
      'several files of --plugin start nodes',
      `Use ${orList(choices.map((choice) => `--client ${choice.client}`))} instead.`,
    );
  return choices[0];
}

/** Whether `--client` selects this system by itself, so that a command needs no `--system`. */
export function impliesSystem(choice: Pick<TargetSource, 'client' | 'system'>): boolean {
  return hasOwnNodes(choice) && !hasPluginOf('system');
}

/** A plan tells the file's own nodes from those of an adapter by their name alone. */
export function unusedName(name: string): string {
  return Object.hasOwn(systems, name) ? `my-${name}` : name;
}

/** Returns the system of this name if it stands for the nodes that the file starts. */
export function ownSystemOf(name: string | undefined, file: UserCode | undefined): System | undefined {
  return name === undefined || Object.hasOwn(systems, name) ? undefined : file?.ownNodes?.system(name);
}
