/** Some commands give each start an empty folder, so that no volume keeps their data. */
import { posix } from 'node:path';
import type { Candidate } from './candidate.js';
import { callsIn } from './command.js';
import { expanded } from './settings.js';

/** Says how these commands of a service may discard the data at these paths. The reason follows its name. */
export function whatStartDiscards(
  commands: readonly (readonly string[])[],
  paths: readonly string[],
  service: Candidate,
): string | undefined {
  const removed = commands
    .flatMap(callsIn)
    .flatMap(({ program, args }) => (program === 'rm' ? args : []))
    .map((word) => expanded(word, service))
    .filter((word) => word !== '' && !word.startsWith('-'))
    .map((word) => posix.resolve('/', service.storage?.workingDir ?? '', word.replace(/\*$/, '')))
    .find((start) => start !== '/' && paths.some((path) => path.startsWith(start)));
  if (removed !== undefined) return `has a command that may remove ${removed} when it starts`;
  const makesFolder = commands.flat().some((text) => /\bmktemp +-d/.test(text));
  return makesFolder ? 'has a command that may give each start a new folder (mktemp)' : undefined;
}
