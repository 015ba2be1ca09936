/** One program of a command line or of its shell script. */
export interface Call {
  /** The name of its file. */
  readonly program: string;
  readonly args: readonly string[];
  /** Whether it takes the place of the shell. */
  readonly isExec: boolean;
}

const KEYWORD = /^(if|then|else|elif|fi|while|until|do|done|[!{}]|-.*|\w+=.*)$/;
const LAUNCHER = /^((ba|da|a)?sh|exec|env|nohup|tini\S*|dumb-init|\S*entrypoint\S*)$/;
/** These take the name of a user first. */
const AS_USER = /^(gosu|su-exec)$/;

/** Comments, here-documents, and redirections that look like the end of a command. */
const NOISE = /^\s*#.*|<<-? *['"]?(\w+)[^]*?\n\s*\1\b|\d?>&\d|&>/gm;
const TOKEN = /[;&|\n()]|(?:"(?:\\.|[^"\\])*"|'[^']*'|[^\s;&|()"'])+/g;

export const lastPart = (path: string): string => path.slice(path.lastIndexOf('/') + 1);

/** The programs that a container's command runs, in order, without the shells and entry points that launch them. */
export function callsIn(argv: readonly string[]): Call[] {
  const at = argv.findIndex((word, i) => /^-\w*c$/.test(word) && argv.slice(0, i).some(isShell));
  if (at < 0) return callOf(argv);
  const script = (argv[at + 1] ?? '').replaceAll('\\\n', ' ').replaceAll(NOISE, '');
  const lines: string[][] = [[]];
  for (const [token] of script.matchAll(TOKEN))
    if (/^[;&|\n()]/.test(token)) lines.push([]);
    else lines.at(-1)?.push(token.replaceAll(/["']/g, ''));
  return lines.flatMap(callsIn);
}

const isShell = (word: string): boolean => /^(ba|da|a)?sh$/.test(lastPart(word));

function callOf([word, ...args]: readonly string[], isExec = false): Call[] {
  if (word === undefined) return [];
  const program = lastPart(word);
  if (AS_USER.test(program)) return callOf(args.slice(1), isExec);
  const launches = LAUNCHER.test(program) || (program.endsWith('.sh') && !program.includes('-server'));
  // A script that is followed by options, or by nothing, is the program itself.
  const isWrapper = launches && (!program.includes('.') || /^[^-]/.test(args[0] ?? ''));
  return KEYWORD.test(word) || isWrapper ? callOf(args, isExec || word === 'exec') : [{ program, args, isExec }];
}
