// @module-tag long
// The Windows build of Node.js under Wine. esbuild does not start there, so these tests load no file of a user.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { freePort } from '../../clusters/host/sockets.js';
import { engineProxy } from '../../clusters/docker/testing/engine-proxy.js';
import { engineObstacle } from '../../clusters/docker/testing/engine.js';
import { condaObstacle } from '../../clusters/docker/testing/stand-in.js';
import { whyUnreachable } from '../../src/internal.js';
import { BIN, faultline, lines, scratchFolder } from '../support/command.js';
import { longerRuns } from '../support/long-runs.js';
import { installNode } from './conda-node.js';

const hasWine = !(await execa('wine', ['--version'], { reject: false })).failed;
const obstacle = hasWine ? await condaObstacle() : 'needs wine';
const noEngine = await engineObstacle();
const { folder, file } = scratchFolder();
const LAUNCHER = join(import.meta.dirname, 'wine-launcher.cjs');
const env = { WINEPREFIX: join(folder, 'wine'), WINEDEBUG: '-all', WINEDLLOVERRIDES: 'mscoree,mshtml=' };

let node: string;

/** Runs a command in the scratch folder. `text` is all that it printed, on one line. */
async function onWindows(command: string, enginePort = 0) {
  const output = join(folder, 'output');
  const argv = [node, LAUNCHER, output, String(enginePort), BIN, ...command.split(' ')];
  const { exitCode } = await execa('wine', argv, { cwd: folder, env, reject: false, stdio: 'ignore' });
  const printed = readFileSync(output, 'utf8');
  return { exitCode, printed, text: printed.replace(/\s+/g, ' ') };
}

/** The folder of the only run. Wine has no links, so there is no `latest`. */
function runIn(results: string): string {
  const names = readdirSync(join(folder, results), { recursive: true, encoding: 'utf8' });
  const history = names.find((name) => name.endsWith('history.ndjson') && !name.includes('latest'));
  return join(results, history ?? '', '..');
}

longerRuns(obstacle, () => {
  beforeAll(async () => {
    node = join(await installNode(26, folder, 'win-64'), 'node.exe');
    await execa('wine', ['winecfg', '-v', 'win10'], { env, stdio: 'ignore' });
  }, 600_000);
  afterAll(() => execa('wineserver', ['--wait'], { env }));

  it('checks a history file', async () => {
    const event = (type: string, f: string, value: number | null) => JSON.stringify({ process: 0, type, f, value });
    const write = [event('invoke', 'write', 1), event('ok', 'write', 1), event('invoke', 'read', null)];
    file('right.ndjson', lines(...write, event('ok', 'read', 1)));
    file('wrong.ndjson', lines(...write, event('ok', 'read', 2)));
    expect(await onWindows('check right.ndjson --model register')).toMatchObject({ exitCode: 0 });
    expect(await onWindows('check wrong.ndjson --model register')).toMatchObject({ exitCode: 1 });
  });

  it('simulates the same history as Linux, and checks and replays it', async () => {
    const command = 'test --cluster sim --seed 5 --time 3s --bug local-read --results';
    const simulated = await onWindows(`${command} simulated`);
    expect(simulated.exitCode, simulated.printed).toBe(1);
    expect(simulated.text).toContain('INVALID');
    expect(simulated.printed).not.toContain('\\\n');
    await faultline(...command.split(' '), join(folder, 'linux'));
    const run = runIn('simulated');
    const historyIn = (dir: string) => readFileSync(join(folder, dir, 'history.ndjson'), 'utf8');
    expect(historyIn(run)).toBe(historyIn(runIn('linux')));
    expect(existsSync(join(folder, run, 'report.html'))).toBe(true);
    expect(await onWindows(`check ${run}`)).toMatchObject({ exitCode: 1 });
    expect((await onWindows(`replay ${run}`)).text).toContain('the same history, byte for byte');
  });

  it('refuses local nodes before it stores anything, and doctor agrees', async () => {
    const advice = 'Use --cluster docker or --cluster sim, or run faultline in WSL.';
    const refused = await onWindows('test --results refused');
    expect(refused.exitCode).toBe(254);
    expect(refused.text).toContain(advice);
    expect(existsSync(join(folder, 'refused'))).toBe(false);
    const { text } = await onWindows('doctor');
    expect(text).toContain('Ready to test with --cluster sim. Not ready for --cluster local or docker.');
    expect(text).toContain(advice);
    expect(text).toContain('npipe:////./pipe/docker_engine');
    expect(text).toContain('Start Docker Desktop');
  });

  it('tests a Redis that is already running', async () => {
    const port = await freePort();
    const redis = execa('redis-server', ['--bind', '127.0.0.1', '--port', `${port}`, '--save', ''], { reject: false });
    onTestFinished(() => void redis.kill());
    await expect.poll(() => whyUnreachable({ host: '127.0.0.1', port })).toBeUndefined();
    const { exitCode, printed } = await onWindows(`test --at 127.0.0.1:${port} --time 3s --results at`);
    expect(exitCode, printed).toBe(0);
  });

  it.skipIf(noEngine !== undefined)("finds a bug in containers, through Docker's named pipe", async () => {
    // Windows cannot build the image without a registry.
    expect(await faultline('image', 'build', '--offline')).toMatchObject({ exitCode: 0 });
    await using proxy = await engineProxy();
    const options = '--cluster docker --nodes 3 --nemesis partition --bug local-read --seed 1 --results docker';
    const { exitCode, printed } = await onWindows(`test ${options}`, proxy.port);
    expect(exitCode, printed).toBe(1);
    expect(printed).toContain('stale read');
  });
});
