/** Real databases for the tests of the statement proxy. */
import { chmodSync, chownSync, existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa, type Options } from 'execa';
import { throwawayCertificate } from '../../../clusters/shared/statements/certificate.js';
import type { Endpoint } from '../../../src/internal.js';
import { freePorts } from '../../../systems/shared/testing/free-ports.js';
import { eventually, HOST } from '../../running-system/in-use/programs.js';

export const PASSWORD = 'open-sesame';
const UNPRIVILEGED_UID = 65_534;
const VERSIONS = '/usr/lib/postgresql';
const [version] = existsSync(VERSIONS) ? readdirSync(VERSIONS) : [];
const BIN = `${VERSIONS}/${version}/bin`;
export const hasPostgres = existsSync(`${BIN}/initdb`);

export interface Server extends Endpoint, AsyncDisposable {
  /** Contains the certificate of PostgreSQL, as server.crt. */
  readonly folder: string;
}

/** It offers TLS, and asks for a password with SCRAM. The rules are the first columns of pg_hba.conf. */
export async function startPostgres(rules: readonly string[] = ['host all all']): Promise<Server> {
  const [port = 0] = await freePorts(1);
  const folder = mkdtempSync(join(tmpdir(), 'faultline-proxied-'));
  chmodSync(folder, 0o777);
  const place = { cwd: folder, ...(process.getuid?.() === 0 && { uid: UNPRIVILEGED_UID }) };
  const write = (name: string, text: string): void => {
    writeFileSync(join(folder, name), text, { mode: 0o600 });
    if (place.uid !== undefined) chownSync(join(folder, name), place.uid, 0);
  };
  const { key, cert } = throwawayCertificate();
  write('server.key', key);
  write('server.crt', cert);
  write('password', PASSWORD);
  await execa(place)`${BIN}/initdb -D pg -U postgres -A scram-sha-256 --pwfile=password -E UTF8 --no-locale --no-sync`;
  write('pg/pg_hba.conf', rules.map((rule) => `${rule} ${HOST}/32 scram-sha-256\n`).join(''));
  const tls = ['--ssl=on', '--ssl-key-file=../server.key', '--ssl-cert-file=../server.crt'];
  const command = [`${BIN}/postgres`, '-D', 'pg', '-F', '-k', folder, '-h', HOST, '-p', `${port}`, ...tls];
  const stop = serve(command, { ...place, killSignal: 'SIGQUIT' }, folder);
  await eventually(() => execa`${BIN}/pg_isready -h ${HOST} -p ${port}`);
  return { host: HOST, port, folder, [Symbol.asyncDispose]: stop };
}

export async function startRedis(): Promise<Server> {
  const [port = 0] = await freePorts(1);
  const folder = mkdtempSync(join(tmpdir(), 'faultline-proxied-'));
  const command = ['redis-server', '--bind', HOST, '--port', `${port}`, '--requirepass', PASSWORD];
  const stop = serve(command, { cwd: folder, killSignal: 'SIGKILL' }, folder);
  await eventually(() => execa`redis-cli -e -h ${HOST} -p ${port} -a ${PASSWORD} PING`);
  return { host: HOST, port, folder, [Symbol.asyncDispose]: stop };
}

function serve([program = '', ...args]: readonly string[], options: Options, folder: string): () => Promise<void> {
  const server = execa(program, args, { ...options, stdio: 'ignore', reject: false });
  return async () => {
    server.kill();
    await server;
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  };
}
