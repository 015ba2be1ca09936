/** What the console says about the fence. */
import { basename } from 'node:path';
import {
  andList,
  ENGINE_ENTRY,
  FaultlineError,
  howToAllow,
  isUsageError,
  type Deployment,
} from '../../../src/internal.js';
import { howToRedirect, type Door } from '../doors.js';
import { APP } from '../node.js';
import { refusal } from '../refusal.js';
import type { Setting } from '../variables.js';

const MAX_LISTED = 3;
/** How sudo and snap complain if the kernel denies them their privileges. */
const LACK_OF_PRIVILEGES = /no new privileges|snap-confine|\bsuid\b/i;

export interface Project {
  readonly folder: string;
  readonly settings: readonly Setting[];
  readonly doors: readonly Door[];
}

export interface Denials {
  readonly withheld: readonly string[];
  readonly wasUnreadable: boolean;
}

/** Says before a run what will be enforced. */
export function describeFence({ mayReach = [] }: Deployment, isEnforced: boolean): readonly string[] {
  if (!isEnforced)
    return [`warning: needsPrivileges turns the fence off, so ${APP} can change your servers and files.`];
  const exceptions = mayReach.length === 0 ? '' : `, except for ${mayReach.join(', ')} (mayReach)`;
  return [`It is kept from your files and from all servers outside the run${exceptions}.`];
}

export function noFenceRefusal(obstacle: string): FaultlineError {
  return refusal(
    `--start: faultline cannot keep ${APP} from your own servers and files, because ${obstacle}`,
    'Nothing was started. The fence needs Linux and python3. You can also run the application in the copy, with ' +
      '--compose and without --start.\n  To run it without a fence, add to the test file: ' +
      'export const needsPrivileges = true;',
  );
}

export function refusalOf32Bit(program: string): FaultlineError {
  return refusal(
    `--start: faultline cannot keep ${program} from your own servers and files, because it is a 32-bit program`,
    'It was stopped before it did anything. Use a 64-bit build of it.\n  To run the commands without a fence, add to ' +
      'the test file: export const needsPrivileges = true;',
  );
}

export function engineRefusal(): FaultlineError {
  return refusal(
    '--start: the application or a command of prepare has called Docker or Podman',
    'faultline did not let the call through, because it could change your own containers and volumes. Remove it ' +
      'from the command or its script. With --compose, faultline starts an empty copy of the services itself.\n  ' +
      howToAllow([ENGINE_ENTRY], 'If the call is harmless'),
  );
}

export function serverRefusal(address: string, { doors, settings }: Project): FaultlineError {
  const port = Number(/\d+$/.exec(address)?.[0]);
  const published = doors.find((door) => door.published.includes(port));
  const door = published ?? doors.find(({ product }) => product?.port === port);
  const setting = settingNaming([address], settings);
  const origin =
    door === undefined && setting !== undefined
      ? `See ${setting.name} in ${setting.source}.`
      : 'The address may be in the code, or in a file that overrides the environment.';
  const advice = [
    `faultline did not let that connection through. ${origin}`,
    ...(door === undefined ? [] : [howToRedirect(door)]),
    ...(published === undefined ? [] : [`Or stop your own server, and port ${port} will lead to the copy.`]),
    howToAllow([address], 'If the tests may change what is there'),
  ];
  return refusal(
    `--start: ${APP} has tried to connect to ${address}, which is no part of the run`,
    advice.join('\n  '),
  );
}

/** Adds to the error of a step what the kernel has denied the application. */
export function explained(error: unknown, { withheld, wasUnreadable }: Denials, project: Project): unknown {
  if (!isUsageError(error)) return error;
  const withHint = (lines: readonly string[]): FaultlineError =>
    new FaultlineError(error.code, error.message, { kind: 'usage', hint: lines.join('\n  '), flag: error.flag });
  if (wasUnreadable || LACK_OF_PRIVILEGES.test(error.message))
    return withHint([
      'A program inside the fence cannot gain privileges, as sudo and snap do, and may be unable to change its user.',
      "To turn off the kernel's fence, add to the test file: export const needsPrivileges = true;",
    ]);
  if (withheld.length === 0) return error;
  const setting = settingNaming(withheld, project.settings);
  const source = setting === undefined ? '' : ` See ${setting.name} in ${setting.source}.`;
  return withHint([
    `${describeWithheld(withheld)}${source}`,
    ...howToUseCopy(setting, project.doors),
    howToAllow(withheld, 'If the tests may change what is there'),
    ...(error.hint === undefined ? [] : [`If that is not the cause: ${error.hint}`]),
  ]);
}

export function warningsAbout(withheld: readonly string[]): readonly string[] {
  return withheld.length === 0 ? [] : [`${describeWithheld(withheld)} ${howToAllow(withheld, `If ${APP} needs that`)}`];
}

function describeWithheld(names: readonly string[]): string {
  return `faultline has kept ${APP} from ${listOf(names)}, which may hold data of yours.`;
}

function listOf(names: readonly string[]): string {
  const others = names.length - MAX_LISTED;
  return andList(others > 0 ? [...names.slice(0, MAX_LISTED), `${others} more`] : names);
}

function settingNaming(names: readonly string[], settings: readonly Setting[]): Setting | undefined {
  const marks = names.map((name) => basename(name).replace(/^localhost/, ''));
  return settings.findLast(({ value }) => marks.some((mark) => value.includes(mark)));
}

function howToUseCopy(setting: Setting | undefined, doors: readonly Door[]): readonly string[] {
  const door = doors.find(({ product }) => product?.keeps !== undefined) ?? doors.find(({ isDatabase }) => isDatabase);
  if (door === undefined) return [];
  const url = Object.values(door.usualVariables).find((value) => value.includes('://'));
  if (url === undefined || setting?.value.includes(':') !== true) return [howToRedirect(door)];
  const example = `${setting.name}: '${url.replace(/:[^:/]*@/, ':***@')}'`;
  return [`To use the copy of ${door.service}, add to the test file: export const startEnv = { ${example} };`];
}
