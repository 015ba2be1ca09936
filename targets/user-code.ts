import { existsSync } from 'node:fs';
import type { Deployment } from '../src/control/deployment.js';
import type { Ownership } from '../src/control/ownership.js';
import { usageError } from '../src/options/option-spec.js';
import type { DeployedSystem } from '../src/plugin/known-database.js';
import { knownDatabases } from '../runner/registry/built-ins.js';
import type { Target, TargetTest } from '../runner/run/target.js';
import { guess } from '../runner/shared/suggest.js';
import type { LoadedFile } from './client-file/load.js';
import { knownDatabase } from './known-database.js';

export const TO_TEST_APPLICATION = 'To test an application, run faultline init app, and add --app with its file.';

/** The user's part of a target: a client file, or the test file of an application. */
export interface UserCode extends Omit<LoadedFile, 'choice'> {
  readonly path: string;
  /** What the file says about the services. */
  readonly choice: Deployment;
  /** The part of `choice` that a plan does not store. A replay takes it from the file. */
  readonly commands?: Deployment;
  /** Set if its calls could reach data that they have not made. */
  readonly onlyInCopy?: boolean;
  /** Set if it names one service as the primary, and leaves open whether another can replace it. */
  readonly hasFixedPrimary?: boolean;
  /** Replaces the test of a database. */
  readonly test?: TargetTest;
  /** The options that follow from the file. */
  readonly impliedOptions?: Target['impliedOptions'];
}

/** The options, or the fields of a plan, that name the user's code. */
export interface NamedCode {
  readonly client?: string | undefined;
  readonly app?: string | undefined;
  readonly tests?: readonly string[] | undefined;
}

/** Returns undefined if no file is named. Throws a usage error that says what to change in it. */
export type CodeLoader = (named: NamedCode) => Promise<UserCode | undefined>;

export function namesFile({ client, app }: NamedCode): boolean {
  return app !== undefined || (client !== undefined && knownDatabase(client) === undefined);
}

/** Loads the file that `--client` names. Returns undefined if it names none. */
export async function loadClient(client: string | undefined): Promise<UserCode | undefined> {
  if (client === undefined || !namesFile({ client })) return undefined;
  if (/^[\w-]+$/.test(client) && !existsSync(client)) {
    const known = [...new Set(knownDatabases().flatMap(({ names }) => names))];
    throw usageError(
      `--client ${client}: there is no such file or known database.${guess(client, known)}`,
      `Name a client file, such as client.mjs, or one of: ${known.join(', ')}.`,
    );
  }
  const { loadClientFile } = await import('./client-file/load.js');
  const file = await loadClientFile(client);
  const hasFixedPrimary = file.system?.failover === false && file.traits.failover === undefined;
  return { ...file, path: client, hasFixedPrimary };
}

/** Throws a usage error if the file has only settings. */
export function systemIn({ path, system }: UserCode): DeployedSystem {
  if (system !== undefined) return system;
  throw usageError(`${path} exports no operations`, 'Export at least read(db, key) and write(db, key, value).');
}

/** Throws a usage error if the file needs consent on such nodes, and lacks it. Call it before anything starts. */
export function requireCopyOrConsent(code: UserCode | undefined, { data }: Ownership, yesHarmIt = false): void {
  if (code?.onlyInCopy !== true || data === 'disposable' || yesHarmIt) return;
  throw usageError(
    `${code.path} exports onlyInCopy, because its requests may replace or delete data, send mail or take payments`,
    'Use a private copy instead: --compose compose.yaml. To go on, add --yes-harm-it to the command line.',
  );
}
