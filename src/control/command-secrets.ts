import { isNamingKey } from '../secrets/fields.js';
import { knownSecrets } from '../secrets/known.js';
import { secretsOf } from '../secrets/passwords.js';
import type { ProgramSpec } from './cluster.js';
import { simpleCommandsIn } from './shell-words.js';

const VARIABLE = /^\$[A-Z_]+$/;

/** Learns the passwords in lines for a shell. A reference to a variable is none. */
export function learnSecretsOfCommands(lines: readonly string[]): void {
  const commands = lines.flatMap(simpleCommandsIn).map((words) => words.map(({ text }) => text));
  const found = secretsOf({ env: {}, commands: [...commands, ...lines.map((line) => [line])] });
  knownSecrets().addPasswords(found.filter((secret) => !VARIABLE.test(secret)));
}

/** Learns the passwords that a node's program gets. An adapter may have made them up, or loaded them just now. */
export function learnSecretsOfProgram({ argv, env = {} }: Pick<ProgramSpec, 'argv' | 'env'>): void {
  knownSecrets().addEnvironment();
  const own = Object.entries(env).filter(([name, value]) => value !== process.env[name] && !isNamingKey(name, value));
  const found = secretsOf({ env: Object.fromEntries(own), commands: [argv] });
  knownSecrets().addPasswords(found.filter((secret) => !VARIABLE.test(secret)));
}
