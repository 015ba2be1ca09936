import { statSync, type Stats } from 'node:fs';
import { resolve } from 'node:path';
import { FaultlineError, shellWord } from '../../../src/internal.js';
import { tryOr } from '../../shared/fallback.js';
import { toolEnvironment } from '../../shared/helpers/run-tool.js';
import { runCommand } from '../../shared/programs/command.js';

/** Long enough to copy a node's data. */
const SCRIPT_MS = 300_000;

/** A shell command in which every word is taken literally. */
export function line(...words: readonly string[]): string {
  return words.map(shellWord).join(' ');
}

/** A shell command that gets these lines as its input. */
export function fed(command: string, lines: readonly string[]): string {
  return `${line('printf', '%s\\n', ...lines)} | ${command}`;
}

/** Runs shell commands until one fails. Throws FaultlineError `namespaces`, saying that it cannot do `what`. */
export async function runScript(what: string, commands: readonly string[]): Promise<void> {
  const options = { cwd: '/', env: { PATH: searchPath() }, timeoutMs: SCRIPT_MS };
  const { exitCode, stderr } = await runCommand(['sh', '-ec', commands.join('\n')], options);
  if (exitCode !== 0) throw new FaultlineError('namespaces', `cannot ${what}: ${stderr || `exit code ${exitCode}`}`);
}

/** The absolute path of a program, or its name if it is not installed. */
export function toolPath(name: string): string {
  const paths = searchPath()
    .split(':')
    .map((folder) => resolve(folder, name));
  return paths.find(isProgram) ?? name;
}

/** access(2) would not do: it ignores the capabilities that a path through a holder's root needs. */
export function isProgram(path: string): boolean {
  const found = statOf(path);
  return found?.isFile() === true && (found.mode & 0o111) !== 0;
}

export function statOf(path: string): Stats | undefined {
  return tryOr(() => statSync(path), undefined);
}

export function searchPath(): string {
  return toolEnvironment().PATH ?? '';
}
