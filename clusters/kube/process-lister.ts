import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { createInterface } from 'node:readline';
import { Turns } from '../shared/async.js';
import { listingScript, parseListing, type ListedProcess, type ProcListing } from '../shared/programs/process-list.js';
import type { Kubectl } from './kubectl.js';

const END = '==> end <==';
/** Answers each line of its input with a listing, and ends with that input. */
const LISTER = `while read -r _; do
${listingScript(['self', '[0-9]*'])}
echo; echo '${END}'
done 2> /dev/null`;

export interface ListerPlace {
  readonly pod: string;
  /** Where the shell runs: in the program's own container, or in a helper that sees its processes. */
  readonly container: string;
  /** That of the program's container, as in containerd://4f3a. */
  readonly containerId: string;
}

interface Shell {
  readonly child: ChildProcessWithoutNullStreams;
  readonly lines: AsyncIterator<string, undefined>;
}

/** Lists the processes of one start of a container through a shell, which is started again if its connection breaks. */
export class ProcessLister {
  readonly #turns = new Turns();
  #shell: Shell | undefined;
  #isClosed = false;

  constructor(
    private readonly kubectl: Pick<Kubectl, 'stream'>,
    private readonly place: ListerPlace,
  ) {}

  /** See `ProcessSource`. */
  list(): Promise<readonly ListedProcess[]> {
    return this.#turns.take(async () => programIn(parseListing(await this.#ask()), this.place.containerId));
  }

  close(): void {
    this.#isClosed = true;
    this.#shell?.child.stdin.end();
    this.#shell?.child.kill();
  }

  async #ask(): Promise<string> {
    if (this.#isClosed) return '';
    const { child, lines } = (this.#shell ??= this.#connect());
    child.stdin.write('\n');
    const answer: string[] = [];
    for (let line = await lines.next(); line.done !== true; line = await lines.next()) {
      if (line.value === END) return answer.join('\n');
      answer.push(line.value);
    }
    this.#shell = undefined;
    return '';
  }

  #connect(): Shell {
    const { pod, container } = this.place;
    const child = this.kubectl.stream(['exec', '--stdin', pod, '-c', container, '--', 'sh', '-c', LISTER]);
    child.stderr.resume();
    return { child, lines: createInterface({ input: child.stdout })[Symbol.asyncIterator]() };
  }
}

/**
 * The first process of a container and its descendants. A probe or `kubectl exec` is no descendant, and other
 * containers may share the process namespace. From the inside, a container's cgroup does not always show its ID.
 */
export function programIn({ processes, ownCgroup }: ProcListing, containerId: string): readonly ListedProcess[] {
  const id = containerId.replace(/^.*\//, '');
  const first =
    processes.find(({ cgroup }) => cgroup.includes(id)) ?? processes.find(({ cgroup }) => cgroup === ownCgroup);
  if (first === undefined) return [];
  const family = new Set([first.pid]);
  for (const { pid, parent } of processes) if (family.has(parent)) family.add(pid);
  return processes.filter(({ pid }) => family.has(pid));
}
