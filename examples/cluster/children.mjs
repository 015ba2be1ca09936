// A cluster provider whose nodes are child processes that can be killed and paused. See docs/guide/extending.md.
// It suits programs that consist of one process; the built-in local cluster also follows their children.
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { cp, mkdir, rm } from 'node:fs/promises';
import { createServer } from 'node:net';
import { resolve } from 'node:path';
import process from 'node:process';
import { fileURLToPath } from 'node:url';
import { defineCluster, FaultlineError } from 'faultline';

const HOST = '127.0.0.1';
const capabilities = new Map([
  ['kill', { ok: true, by: 'SIGKILL' }],
  ['pause', { ok: true, by: 'SIGSTOP' }],
  ['links', { ok: false, why: 'nodes connect to each other directly', remedy: 'Use --cluster local.' }],
]);

export default defineCluster({
  name: 'children',
  description: 'Child processes on this machine, without link faults.',
  examine: async () => ({ provider: 'children', facts: [], capabilities }),
  async provision({ runDir, ports }, { names, defer, onUnexpectedExit }) {
    const endpoints = await freeEndpoints(names.flatMap((name) => ports.map((port) => `${name}/${port}`)));
    const nodes = names.map((name, index) => childNode({ name, index, runDir, endpoints, onUnexpectedExit }));
    for (const node of nodes) {
      defer('stop', () => node.signal('SIGKILL'));
      for (const folder of [node.dataDir, node.logDir]) await mkdir(folder, { recursive: true });
    }
    return { nodes, capabilities };
  },
});

function childNode({ name, index, runDir, endpoints, onUnexpectedExit }) {
  const [dataDir, logDir] = ['data', 'log'].map((folder) => resolve(runDir, 'nodes', name, folder));
  let program, child, lastEnd, endExpected;
  let state = 'stopped';

  async function launch({ mayEnd = false } = {}) {
    if (state !== 'stopped') return;
    const { argv, cwd = dataDir, env, logFile } = program;
    const log = openSync(resolve(logDir, logFile), 'a');
    child = spawn(argv[0], argv.slice(1), { cwd, env: { ...process.env, ...env }, stdio: ['pipe', log, log] });
    closeSync(log);
    await once(child, 'spawn');
    [state, lastEnd, endExpected] = ['running', undefined, mayEnd];
    child.once('exit', (code, signal) => {
      state = 'stopped';
      lastEnd = { code, signal, tail: readFileSync(resolve(logDir, logFile), 'utf8').slice(-2000) };
      if (!endExpected) onUnexpectedExit({ node: name, ...lastEnd });
    });
  }

  return {
    name,
    index,
    dataDir,
    logDir,
    endpoint: (port) => endpoints.get(`${name}/${port}`),
    listen: (port) => endpoints.get(`${name}/${port}`),
    peer: (to, port) => endpoints.get(`${to}/${port}`),
    javascript: (file) => [process.execPath, fileURLToPath(file)],
    start(spec) {
      program = spec;
      return launch();
    },
    restart: launch,
    async signal(signal) {
      if (state === 'stopped') return;
      if (signal === 'SIGSTOP' || signal === 'SIGCONT') {
        child.kill(signal);
        state = signal === 'SIGSTOP' ? 'paused' : 'running';
      } else {
        endExpected = true;
        child.kill('SIGKILL');
        await once(child, 'exit');
      }
    },
    state: async () => state,
    lastEnd: async () => lastEnd,
    expectEnd: (expected) => (endExpected = expected),
    wipe: () => rm(dataDir, { recursive: true }).then(() => mkdir(dataDir)),
    upload: (from, to) => cp(from, to, { recursive: true }),
    download: (from, to) => cp(from, to, { recursive: true }),
    exec: (argv, options) => runCommand(dataDir, argv, options),
    setClock: unsupported('set clocks'),
    exhaustMemory: unsupported('limit memory'),
    disk: Object.fromEntries(
      ['list', 'read', 'patch', 'truncate', 'rename', 'replace', 'fill', 'slow', 'failSync'].map((method) => [
        method,
        unsupported('reach disks'),
      ]),
    ),
  };
}

function runCommand(cwd, [file, ...args], { input, timeoutMs = 30_000 } = {}) {
  return new Promise((done, fail) => {
    const { stdin } = execFile(file, args, { cwd, timeout: timeoutMs }, (error, stdout, stderr) => {
      if (error !== null && typeof error.code !== 'number') fail(error);
      else done({ exitCode: error?.code ?? 0, stdout, stderr });
    });
    stdin.on('error', () => undefined).end(input);
  });
}

function unsupported(action) {
  return () => Promise.reject(new FaultlineError('unsupported', `the children cluster cannot ${action}`));
}

/** Finds a free port for each key. All ports stay open until the last is found, so none is picked twice. */
async function freeEndpoints(keys) {
  const servers = keys.map(() => createServer().listen(0, HOST));
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const endpoints = new Map(keys.map((key, i) => [key, { host: HOST, port: servers[i].address().port }]));
  await Promise.all(servers.map((server) => once(server.close(), 'close')));
  return endpoints;
}
