import { createInterface } from 'node:readline';
import { Agent, tryPackets } from '../../shared/links/kernel-links.js';
import { AgentError } from '../../shared/helpers/run-tool.js';
import { Intake } from '../../shared/helpers/requests.js';
import { configSchema, requestSchema } from '../../shared/helpers/agent-requests.js';
import { copyFaketime, findFaketime } from '../../shared/clocks/faketime.js';

/**
 * The program in a node's holder. Standard input is its lease: when that ends, or nothing comes for a while, it opens
 * every link, says so, and stays until somebody removes the container or it has lingered long enough. Exit code 1: not
 * everything could be opened.
 */
async function main(): Promise<void> {
  const config = configSchema.parse(JSON.parse(process.argv[2] ?? '{}'));
  const write = (value: unknown): void => void process.stdout.write(`${JSON.stringify(value)}\n`);
  process.stdout.on('error', () => undefined);
  const agent = new Agent(config, write);
  let over = false;
  const end = async (why: string): Promise<void> => {
    if (over) return;
    over = true;
    const failure = await agent.heal().then(() => undefined, String);
    if (failure !== undefined) write({ event: 'heal-failed', why: failure });
    write({ event: 'healed', why });
    setTimeout(() => process.exit(failure === undefined ? 0 : 1), config.lingerMs);
  };
  let silence = setTimeout(() => undefined, 0);
  const heard = (): void => {
    clearTimeout(silence);
    silence = setTimeout(() => void end(`nothing was heard for ${config.silenceMs} ms`), config.silenceMs);
  };
  heard();
  // A container takes its links with it, and its first process gets no default reaction to signals; a host stays, with
  // what is in force there.
  for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP'] as const)
    process.on(signal, () => (config.lingerMs > 0 ? process.exit(0) : void end(signal)));
  const lines = createInterface({ input: process.stdin });
  const intake = new Intake();
  lines.on('line', (line) => {
    heard();
    if (!intake.takes(line)) return;
    void answer(agent, line, over).then(write);
  });
  lines.on('close', () => void end('standard input ended'));
  write({ event: 'ready' });
}

async function answer(agent: Agent, line: string, over: boolean): Promise<unknown> {
  let id: unknown;
  try {
    const message = JSON.parse(line) as { readonly id?: unknown };
    id = message.id;
    const request = requestSchema.parse(message);
    if (over) throw new AgentError('healed', 'the agent has given up its lease');
    return { id, ok: true, result: (await agent.perform(request)) ?? null };
  } catch (error) {
    const code = error instanceof AgentError ? error.code : ((error as NodeJS.ErrnoException).code ?? 'agent');
    return { id, ok: false, error: { code, message: error instanceof Error ? error.message : String(error) } };
  }
}

/** For the doctor: one line that says by what packets can be disturbed here (exit code 0) or why not (1). */
async function tryOnly(): Promise<void> {
  const trial = await tryPackets();
  process.stdout.write(`${'by' in trial ? trial.by : trial.why}\n`);
  process.exitCode = 'by' in trial ? 0 : 1;
}

/** Copies libfaketime to where the programs of other containers find it. */
function copyClock(to: string): void {
  const library = findFaketime();
  if (library === undefined) throw new Error('there is none in the image');
  copyFaketime(library, to);
}

const [, , what, path = ''] = process.argv;
if (what === '--clock') copyClock(path);
else await (what === '--try' ? tryOnly() : main());
