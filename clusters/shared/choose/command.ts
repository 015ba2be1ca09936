/** One program of a command line or of its shell script. */
export interface Call {
  /** The name of its file. */
  readonly program: string;
  readonly args: readonly string[];
  /** Whether it takes the place of the shell. */
  readonly isExec: boolean;
}

const SHELL = /^(ba|da|a)?sh$/;
/** The option that hands a script to a shell, such as `-c` or `-ec`. */
const SCRIPT_OPTION = /^-\w*c$/;
/** Comments, here-documents, and redirections that look like the end of a command. */
const NOISE = /^\s*#.*|<<-? *['"]?(\w+)[^]*?\n\s*\1\b|\d?>&\d|&>/gm;
/** A separator, or a word with its quoted parts. */
const TOKEN = /[;&|\n()]|(?:"(?:\\.|[^"\\])*"|'[^']*'|[^\s;&|()"'])+/g;
const ALL_ARGUMENTS = /^\$([@*]|\{[@*]\})$/;
const SEPARATOR = /^[;&|\n()]/;
/** What may stand before a program: a keyword, a launcher's option, or the setting of a variable. */
const PREFIX = /^(if|then|else|elif|fi|while|until|do|done|[!{}]|-.*|\w+=.*)$/;
const LAUNCHER = /^((ba|da|a)?sh|exec|env|nohup|tini\S*|dumb-init|\S*entrypoint\S*)$/;
/** These take the name of a user first. */
const AS_USER = /^(gosu|su-exec)$/;

export const lastPart = (path: string): string => path.slice(path.lastIndexOf('/') + 1);

export const lineOf = ({ program, args }: Call): string => [program, ...args].join(' ');

/** The programs that a container's command runs, in order, without the shells and entry points that launch them. */
export function callsIn(argv: readonly string[]): Call[] {
  const option = argv.findIndex((word, i) => SCRIPT_OPTION.test(word) && argv.slice(0, i).some(isShell));
  if (option < 0) return callOf(argv);
  // The word after the script is its name, and the others are its arguments.
  const [script = '', , ...args] = argv.slice(option + 1);
  const expand = (word: string): readonly string[] => (ALL_ARGUMENTS.test(word) && args.length > 0 ? args : [word]);
  return commandsIn(script).flatMap((words) => callsIn(words.flatMap(expand)));
}

const isShell = (word: string): boolean => SHELL.test(lastPart(word));

/** The words of each command in a script, without their quotes. */
function commandsIn(script: string): string[][] {
  const plain = script.replaceAll('\\\n', ' ').replaceAll(NOISE, '');
  const commands: string[][] = [[]];
  for (const [token] of plain.matchAll(TOKEN)) {
    if (SEPARATOR.test(token)) commands.push([]);
    else commands.at(-1)?.push(token.replaceAll(/["']/g, ''));
  }
  return commands;
}

function callOf([word, ...args]: readonly string[], isExec = false): Call[] {
  if (word === undefined) return [];
  const program = lastPart(word);
  if (AS_USER.test(program)) return callOf(args.slice(1), isExec);
  if (PREFIX.test(word) || isWrapper(program, args)) return callOf(args, isExec || word === 'exec');
  return [{ program, args, isExec }];
}

/** Whether a program only launches the one that follows it. */
function isWrapper(program: string, [next = '']: readonly string[]): boolean {
  const isStartScript = program.endsWith('.sh') && !program.includes('-server');
  if (!LAUNCHER.test(program) && !isStartScript) return false;
  // A script that is followed by options, or by nothing, is the program itself.
  const isScript = program.includes('.');
  return !isScript || (next !== '' && !next.startsWith('-'));
}
