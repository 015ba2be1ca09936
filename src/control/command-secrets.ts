import { knownSecrets } from '../secrets/known.js';
import { secretsOf } from '../secrets/passwords.js';
import { simpleCommandsIn } from './shell-words.js';

const VARIABLE = /^\$[A-Z_]+$/;

/** Learns the passwords in lines for a shell. A reference to a variable is none. */
export function learnSecretsOfCommands(lines: readonly string[]): void {
  const commands = lines.flatMap(simpleCommandsIn).map((words) => words.map(({ text }) => text));
  const found = secretsOf({ env: {}, commands: [...commands, ...lines.map((line) => [line])] });
  knownSecrets().addPasswords(found.filter((secret) => !VARIABLE.test(secret)));
}
