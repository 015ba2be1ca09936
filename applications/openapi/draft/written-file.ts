/** Loads the text of a drafted file, and gives its functions an `api`. */
import type { AppResponse } from '../../../src/plugin/app-tests.js';
import type { SendOptions } from '../transport.js';
import { endsCall, isOk, type Server } from './plan/server.js';
import { Setback } from './plan/setback.js';

export type Api = ReturnType<typeof strictApi>;
type Call = (api: Api, id: unknown, n?: number) => Promise<unknown>;

export interface WrittenTest {
  readonly setup?: Call;
  readonly actions: Readonly<Record<string, Call>>;
  readonly read: Call;
}

interface WrittenFile {
  readonly login?: (api: Api) => Promise<unknown>;
  readonly tests: Readonly<Record<string, WrittenTest>>;
}

export async function importText(text: string): Promise<WrittenFile> {
  const url = `data:text/javascript;base64,${Buffer.from(text).toString('base64')}`;
  return (await import(/* @vite-ignore */ url)) as WrittenFile;
}

/** Like the `api` of a run, but a refused write throws too. */
export function strictApi(server: Pick<Server, 'send'>) {
  const send = async (method: string, path: string, body?: unknown, options?: SendOptions): Promise<AppResponse> => {
    const response = await server.send(method, path, body, options);
    if (method === 'GET' ? endsCall(response) : !isOk(response)) throw new Setback('unsteady', response);
    return response;
  };
  const sender =
    (method: string) =>
    async (path: string, body?: unknown, options?: SendOptions): Promise<unknown> =>
      (await send(method, path, body, options)).body;
  return {
    send,
    get: sender('GET'),
    post: sender('POST'),
    put: sender('PUT'),
    patch: sender('PATCH'),
    delete: sender('DELETE'),
  };
}
