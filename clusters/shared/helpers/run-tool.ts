import { spawn, stretched } from '../../../src/internal.js';

const COMMAND_MS = 10_000;

/** An error in the agent, with a code for the controller. */
export class AgentError extends Error {
  readonly code: string;

  constructor(code: string, message: string) {
    super(message);
    this.code = code;
  }
}

/** The environment for network tools. Debian keeps them in folders that are not in an ordinary user's PATH. */
export function toolEnvironment(): NodeJS.ProcessEnv {
  return { ...process.env, PATH: `${process.env['PATH'] ?? '/usr/bin:/bin'}:/usr/local/sbin:/usr/sbin:/sbin` };
}

/** Runs a command and returns its output. Throws AgentError `command` with its error output. */
export function run(argv: readonly string[], input = ''): Promise<string> {
  return new Promise((resolve, reject) => {
    const [file = '', ...args] = argv;
    const timeout = stretched(COMMAND_MS);
    const child = spawn(file, args, { env: toolEnvironment(), timeout, killSignal: 'SIGKILL' });
    let out = '';
    let err = '';
    child.stdout.setEncoding('utf8').on('data', (text: string) => (out += text));
    child.stderr.setEncoding('utf8').on('data', (text: string) => (err += text));
    child.on('error', (error) => reject(new AgentError('command', `${argv.join(' ')}: ${error.message}`)));
    child.on('close', (code, signal) => {
      if (code === 0) resolve(out);
      else if (child.killed) reject(new AgentError('command', `${argv.join(' ')}: no answer within ${timeout} ms`));
      else
        reject(
          new AgentError('command', `${argv.join(' ')}: ${signal ?? `exit code ${code}`}: ${err.trim() || out.trim()}`),
        );
    });
    child.stdin.on('error', () => undefined);
    child.stdin.end(input);
  });
}
