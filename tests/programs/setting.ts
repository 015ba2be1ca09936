import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { execa } from 'execa';

export const STORE = join(import.meta.dirname, 'store.mjs');

/** Starts the store on loopback. It stops when the result is disposed. */
export async function startStore(env: Record<string, string> = {}) {
  const server = execa(process.execPath, [STORE, '0', '127.0.0.1'], { env, reject: false });
  const [port] = (await once(createInterface(server.stdout), 'line')) as [string];
  return { port: Number(port), address: `127.0.0.1:${port}`, [Symbol.dispose]: () => void server.kill() };
}

/** The processes whose working directory is in this folder. */
export async function processesIn(folder: string): Promise<readonly string[]> {
  const find = ['/proc', '-mindepth', '2', '-maxdepth', '2', '-name', 'cwd', '-lname', `${folder}*`];
  const { stdout } = await execa('find', find, { reject: false });
  return stdout.split('\n').filter(Boolean);
}

/** The first lines of a program in Python that uses the helper of the examples. */
export const PYTHON_PREAMBLE = `import sys
sys.dont_write_bytecode = True
sys.path.insert(0, ${JSON.stringify(join(import.meta.dirname, '../../examples/programs/python'))})
import faultline`;
