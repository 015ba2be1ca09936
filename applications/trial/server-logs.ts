/** Explains a trial that got a 5xx or no response with what the nodes have logged. */
import { open, readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { labelOf, type Node } from '../../src/control/cluster.js';
import { hintForEmptyCopy, loggedError, type LoggedError } from '../../src/control/logged-error.js';
import { hintOf } from '../../src/errors.js';
import { LOOK_BACK } from '../../src/log-tail.js';
import type { Run } from '../../src/plugin/system.js';
import { mistake } from '../../targets/client-file/mistake.js';
import { refuseExited } from '../../targets/recognize/complete.js';

/** A server may log an error after it has answered, and the line must still reach the run's folder. */
const FLUSH_MS = 500;
const SHOWN_NODES = 2;
/** Laravel, Rails and Symfony log to these folders of the project instead of the standard output. */
const READ_OWN_LOGS = `find storage/logs log var/log -maxdepth 1 -name '*.log' -mmin -2 -exec tail -c 200000 {} +`;

interface Finding extends LoggedError {
  readonly node: Node;
}

export class ServerLogs {
  private constructor(
    private readonly run: Pick<Run, 'cluster' | 'clock'>,
    private readonly isPrepared: boolean,
    /** The size of each log file when the trial began. */
    private readonly sizes: ReadonlyMap<string, number>,
  ) {}

  /** `isPrepared` says that the test file has commands in `prepare`. */
  static async fromNow(run: Pick<Run, 'cluster' | 'clock'>, isPrepared: boolean): Promise<ServerLogs> {
    const paths = (await Promise.all(run.cluster.nodes.map(logFilesOf))).flat();
    const sizes = await Promise.all(paths.map(async (path) => [path, (await stat(path)).size] as const));
    return new ServerLogs(run, isPrepared, new Map(sizes));
  }

  /** Adds the logged error to a mistake. `isSilent` says that the application has not answered at all. */
  async explain(error: Error, isSilent: boolean): Promise<Error> {
    if (!this.run.cluster.nodes.some(hasLogs)) return error;
    await this.run.clock.sleep(FLUSH_MS);
    const findings = await this.#findings(isSilent);
    if (findings.length === 0) return error;
    const quotes = findings.map(({ node, text }) => `${labelOf(node)} logged: ${text}`);
    const hint = findings.map((finding) => this.#hintAbout(finding)).find(Boolean) ?? hintOf(error) ?? '';
    return mistake([error.message, ...quotes].join('\n  '), hint);
  }

  /** Throws if a node has exited. A missing table gets its own remedy. */
  refuseExited(): void {
    const { cluster } = this.run;
    const [exit] = cluster.unexpectedExits();
    const node = cluster.nodes.find(({ name }) => name === exit?.node);
    const error = loggedError(exit?.tail ?? '');
    const hint = error && this.#hintAbout(error);
    if (node === undefined || error === undefined || hint === undefined) return refuseExited(cluster);
    throw mistake(`${labelOf(node)} exited during the trial. It logged:\n  ${error.text}`, hint);
  }

  /** Only a private copy has setup jobs. Other databases need not be empty. */
  #hintAbout({ migration }: LoggedError): string | undefined {
    const isCopy = this.run.cluster.jobs !== undefined;
    return migration !== undefined && isCopy ? hintForEmptyCopy(migration, this.isPrepared) : undefined;
  }

  /** The errors of the nodes that handle the requests come first. Those of the others only fill in for them. */
  async #findings(isSilent: boolean): Promise<Finding[]> {
    const nodes = this.run.cluster.nodes.toSorted((a, b) => closenessOf(b) - closenessOf(a));
    const all = (await Promise.all(nodes.map((node) => this.#findingAt(node, isSilent)))).flat();
    const definite = all.filter(({ isDefinite }) => isDefinite);
    const [first, ...others] = definite.length > 0 ? definite : all.slice(0, 1);
    if (first === undefined) return [];
    if (first.migration !== undefined) return [first];
    return [first, ...others.filter(({ text }) => text !== first.text)].slice(0, SHOWN_NODES);
  }

  /** What a node logged before the trial matters only if it keeps the server from answering. */
  async #findingAt(node: Node, isSilent: boolean): Promise<Finding[]> {
    const handlesRequests = closenessOf(node) > 0;
    const startOf = (path: string): number => (isSilent && handlesRequests ? 0 : (this.sizes.get(path) ?? 0));
    const texts = await Promise.all((await logFilesOf(node)).map((path) => textFrom(path, startOf(path))));
    const printed = loggedError(texts.join('\n'));
    const mayHaveFiles = handlesRequests && printed?.isDefinite !== true && node.instance?.image !== undefined;
    const error = (mayHaveFiles ? await errorInOwnLogs(node) : undefined) ?? printed;
    return error === undefined ? [] : [{ ...error, node }];
  }
}

function closenessOf({ instance }: Node): number {
  if (instance?.isBehindProxy === true) return 2;
  return instance?.hasClients === true ? 1 : 0;
}

/** An address has no log. Its `logDir` is the run's own folder. */
const hasLogs = ({ logDir, name }: Node): boolean => logDir.includes(join('nodes', name));

async function logFilesOf(node: Node): Promise<string[]> {
  const { logDir } = node;
  if (!hasLogs(node)) return [];
  const names = await readdir(logDir).catch(() => []);
  return names.filter((file) => file.endsWith('.log')).map((file) => join(logDir, file));
}

async function textFrom(path: string, start: number): Promise<string> {
  const file = await open(path);
  try {
    const { size } = await file.stat();
    const position = Math.max(start, size - LOOK_BACK.bytes);
    const { buffer, bytesRead } = await file.read({ buffer: Buffer.alloc(LOOK_BACK.bytes), position });
    return buffer.toString('utf8', 0, bytesRead);
  } finally {
    await file.close();
  }
}

async function errorInOwnLogs(node: Node): Promise<LoggedError | undefined> {
  const result = await node.exec(['sh', '-c', READ_OWN_LOGS]).catch(() => undefined);
  const error = loggedError(result?.stdout ?? '');
  return error?.isDefinite === true ? error : undefined;
}
