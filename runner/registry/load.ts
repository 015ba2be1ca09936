import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { extname, resolve } from 'node:path';
import { FaultlineError, messageOf } from '../../src/errors.js';
import { importFenced, type Role } from '../shared/fence/client-code.js';
import { exemptMethods } from './exempt-methods.js';
import { importModule } from './import-module.js';
import { kindOf, type PluginKind, type PluginKinds } from '../../src/plugin/kinds.js';
import { notePluginFile } from '../shared/plugin-files.js';

/** A part that a plug-in provides. */
export type Brought = { readonly [K in PluginKind]: { readonly kind: K; readonly thing: PluginKinds[K] } }[PluginKind];

/**
 * Loads a plug-in from a file or an installed package. Returns the exports created by the define functions, including
 * those inside an exported array or object. Only a client file that exports `start` may have none. Throws
 * FaultlineError `bad-plugin` (usage) with its name.
 */
export async function loadPlugin(name: string): Promise<readonly Brought[]> {
  const module = await imported(name);
  const parts = new Set(Object.values(module).flatMap(partsIn));
  const brought = [...parts].map((thing) => ({ kind: kindOf(thing), thing }) as Brought);
  for (const { kind, thing } of brought) if (kind === 'cluster') exemptMethods(thing);
  if (brought.length > 0 || startsNodes(module)) return brought;
  throw badPlugin(
    `--plugin ${name}: it exports nothing that faultline can use`,
    'Export the result of defineSystem, defineDatabase, defineWorkload, defineNemesis, defineChecker or defineCluster.',
  );
}

/** Returns an export if a define function has created it, and otherwise such values directly inside it. */
function partsIn(exported: unknown): readonly unknown[] {
  if (kindOf(exported) !== undefined) return [exported];
  if (typeof exported !== 'object' || exported === null) return [];
  return Object.values(exported).filter((value) => kindOf(value) !== undefined);
}

function startsNodes(module: Readonly<Record<string, unknown>>): boolean {
  return typeof module['start'] === 'function' && Object.values(module).flatMap(partsIn).length === 0;
}

function roleOf(module: Readonly<Record<string, unknown>>): Role {
  const kinds = Object.values(module).flatMap(partsIn).map(kindOf);
  if (!kinds.includes('database') && !kinds.includes('system') && !startsNodes(module)) return undefined;
  return kinds.includes('cluster') ? 'client with cluster' : 'client';
}

async function imported(name: string): Promise<Readonly<Record<string, unknown>>> {
  const path = pathOf(name);
  try {
    const module = await importFenced(path, () => importModule(path), roleOf);
    notePluginFile(name, path);
    return module;
  } catch (error) {
    if (error instanceof FaultlineError) {
      throw new FaultlineError(error.code, `--plugin ${name}: ${error.message}`, {
        kind: 'usage',
        cause: error,
        hint: error.hint,
      });
    }
    throw badPlugin(
      `--plugin ${name} cannot be loaded: ${messageOf(error)}`,
      'A plug-in must be a module that Node can import.',
      error,
    );
  }
}

/** Resolves a name as a file if one exists, and otherwise as a package from the working directory. */
function pathOf(name: string): string {
  if (existsSync(name) && extname(name) !== '') return resolve(name);
  try {
    return createRequire(resolve('package.json')).resolve(name);
  } catch (error) {
    throw badPlugin(
      `--plugin ${name}: there is no such file or installed package`,
      'Pass the path of a module, such as ./mydb.mjs, or the name of an installed package.',
      error,
    );
  }
}

function badPlugin(message: string, hint: string, cause?: unknown): FaultlineError {
  return new FaultlineError('bad-plugin', message, { kind: 'usage', hint, cause });
}
