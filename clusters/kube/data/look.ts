/** Looks at the files of a running container. It only reads, and needs a shell there. */
import { readFileSync } from 'node:fs';
import { lastLine, type Kubectl } from '../kubectl.js';
import type { Container, Pod } from '../objects.js';

/** What a container shows. No path has a symbolic link in it, except for the keys of the maps. */
export interface Sight {
  /** The mount points of its mountinfo. */
  readonly mounts: readonly string[];
  /** Where each `mountPath` of its manifest leads. */
  readonly mountPaths: ReadonlyMap<string, string>;
  /** Those of the folders in question that exist and are not empty. */
  readonly folders: readonly string[];
  /** The symbolic links within them that lead to other folders. */
  readonly links: ReadonlyMap<string, string>;
  /** The regular files that its processes have open for writing. */
  readonly openFiles: readonly string[];
  /** Whether a folder has one of the empty copies that replace PostgreSQL's unlogged tables after a crash. */
  readonly hasUnloggedTables?: boolean;
}

export interface NoSight {
  readonly why: string;
  readonly lacksShell: boolean;
}

/** Folders that may hold data, and variables of the image that may name others. */
export interface Question {
  readonly folders: readonly string[];
  readonly variables: readonly string[];
}

const SCRIPT = new URL('./look.sh', import.meta.url);
const OPEN_FILES = new URL('./open-files.sh', import.meta.url);

const MOUNT_POINT = /^\d+ \d+ \d+:\d+ \S+ (\S+) /gm;
/** The mode of a descriptor's link tells how the file was opened. */
const WRITTEN_FILE = /^l.w.*? -> (\/.*)$/gm;
const NO_SHELL = /executable file.* not found|"sh".*no such file/i;

export async function lookInside(
  kubectl: Kubectl,
  pod: Pod,
  container: Container,
  question: Question,
): Promise<Sight | NoSight> {
  const { exitCode, stdout, stderr } = await kubectl.exec(pod, container.name, lookCommand(container, question));
  const sight = parseSight(stdout);
  if (exitCode === 0 && sight.mounts.length > 0) return sight;
  if (NO_SHELL.test(stderr + stdout)) return { why: 'its image has no shell', lacksShell: true };
  return { why: lastLine(stderr) || 'its mounts could not be read', lacksShell: false };
}

function lookCommand({ volumeMounts = [] }: Container, question: Question): string[] {
  const requests = [
    ...volumeMounts.map(({ mountPath }) => ['mount', mountPath]),
    ...question.folders.map((folder) => ['folder', folder]),
    ...question.variables.map((variable) => ['variable', variable]),
  ];
  return ['sh', '-c', readFileSync(SCRIPT, 'utf8'), 'sh', readFileSync(OPEN_FILES, 'utf8'), ...requests.flat()];
}

function parseSight(output: string): Sight {
  const rows = output.split('\n').map((line) => line.split('\t'));
  const resolved = (tag: string): ReadonlyMap<string, string> =>
    new Map(rows.filter(([first]) => first === tag).map(([, path = '', real = '']) => [path, real]));
  const captured = (pattern: RegExp): string[] => [...output.matchAll(pattern)].map(([, path = '']) => path);
  return {
    mounts: captured(MOUNT_POINT).map(unescaped),
    mountPaths: resolved('mount'),
    folders: [...resolved('folder').values()],
    links: resolved('link'),
    hasUnloggedTables: rows.some(([tag]) => tag === 'unlogged'),
    openFiles: [...new Set(captured(WRITTEN_FILE))].filter((path) => !path.endsWith(' (deleted)')),
  };
}

/** mountinfo has octal escapes for white space. */
function unescaped(path: string): string {
  return path.replace(/\\(\d{3})/g, (_, octal: string) => String.fromCharCode(Number.parseInt(octal, 8)));
}
