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
 * The process that injects link faults, and the only one that needs root. Its standard input is its lease, so it heals
 * every link when the keeper exits for any reason.
 */
export class LinkAgent implements AsyncDisposable {
  readonly #config: KeeperConfig;
  readonly #rootPrefix: readonly string[];
  readonly client: AgentClient;
  /** The exit code, or null if the agent was killed or could not start. */
  readonly #over: Promise<number | null>;

  /** `rootPrefix` is prepended to commands that need root. `tell` sends an event to the controller. */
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
    // Detached, so that the agent can still heal the links if the keeper's process group is killed.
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
      home: { name: 'host', hint: 'The agent that injects link faults has exited, so the run is void.' },
      // `onGone` reports unexpected healing.
      onEvent: (event) => (['ready', 'healed'].includes(String(event['event'])) ? undefined : tell(event)),
      onGone: (error) => tell({ event: 'links-gone', why: error.message }),
    });
  }

  /**
   * Makes the agent heal every link and exit. If it was killed, removes its rules directly. Idempotent. Throws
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
