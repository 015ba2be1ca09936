import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { AGENT_REQUESTS, type AgentClient } from '../../shared/helpers/agent-requests.js';
import { connectHelper } from '../../shared/helpers/helper-client.js';
import type { Message } from '../../shared/helpers/requests.js';
import { run } from '../../shared/helpers/run-tool.js';
import { removeRules, tableNames } from '../../shared/links/rules.js';
import { deviceOf, LINK_AGENT, removeLeft } from './links-left.js';
import type { KeeperConfig } from './keeper-requests.js';

/**
 * The program that puts faults on links. It alone has root. Its standard input is its lease: it opens every link when
 * this process ends, however that happens.
 */
export class LinkAgent implements AsyncDisposable {
  readonly #config: KeeperConfig;
  readonly #rootPrefix: readonly string[];
  readonly client: AgentClient;
  /** Its exit code; null: it was killed, or could not be started. */
  readonly #over: Promise<number | null>;

  /** `rootPrefix` is what a command that needs root begins with; `tell` gets events for the controller. */
  constructor(config: KeeperConfig, rootPrefix: readonly string[], tell: (event: Message) => void) {
    const { runId, node, folder, address } = config;
    this.#config = config;
    this.#rootPrefix = rootPrefix;
    const argv = [
      ...rootPrefix,
      process.execPath,
      LINK_AGENT,
      JSON.stringify({ runId, self: node, root: join(folder, 'links'), device: deviceOf(address), lingerMs: 0 }),
    ];
    // Whoever ends our process group means us: this one has to heal first.
    const child = spawn(argv[0] ?? '', argv.slice(1), { stdio: ['pipe', 'pipe', 'pipe'], detached: true });
    child.stderr
      .setEncoding('utf8')
      .on('data', (text: string) => tell({ event: 'links', said: text.trim().slice(0, 2000) }));
    child.on('error', (error) => tell({ event: 'links', said: error.message }));
    this.#over = once(child, 'close').then(
      ([code]) => code as number | null,
      () => null,
    );
    this.client = connectHelper(AGENT_REQUESTS, {
      name: node,
      input: child.stdin,
      output: child.stdout,
      home: { name: 'host', hint: 'The program that puts faults on links has ended there; the run is void.' },
      // That it has healed is told by `onGone`, unless it was to.
      onEvent: (event) => (['ready', 'healed'].includes(String(event['event'])) ? undefined : tell(event)),
      onGone: (error) => tell({ event: 'links-gone', why: error.message }),
    });
  }

  /**
   * Has it open every link and end; what one that was killed has left is removed in its place. Idempotent. Throws
   * AgentError if links may still be cut.
   */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.client[Symbol.asyncDispose]();
    if ((await this.#over) === 0) return;
    const { runId, address } = this.#config;
    await run([...this.#rootPrefix, 'nft', '-f', '-'], removeRules(tableNames(runId)));
    await removeLeft({ dryRun: false, runId, devices: [deviceOf(address)] });
  }
}
