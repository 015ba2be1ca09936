import { describe, expect, it } from 'vitest';
import { deploymentKey } from '../../targets/deployment-key.js';
import type { CliContext } from '../../runner/shared/context.js';
import type { StoredPlan } from '../../runner/store/schema.js';
import { withStartCommand } from './start-command.js';

function replayed(stored: string | undefined, start?: string, environment = {}): string | undefined {
  const plan = { deployed: { deployment: { start: stored } } } as StoredPlan;
  const context = { environment } as CliContext;
  return withStartCommand(plan, { start, startIn: undefined }, context).deployed?.deployment.start;
}

describe('the command of a replay', () => {
  it('is the stored one, unless --start replaces it', () => {
    expect(replayed('npm start')).toBe('npm start');
    expect(replayed('npm start', 'npm run dev')).toBe('npm run dev');
    expect(() => replayed(undefined, 'npm start')).toThrow('did not start an application');
  });

  it('must be given again if it had a secret', () => {
    expect(() => replayed('TOKEN=*** npm start')).toThrow('needs its --start again');
    expect(replayed('TOKEN=*** npm start', undefined, { FAULTLINE_START: 'npm start' })).toBe('npm start');
  });

  it('is refused if the terminal would not show all of it', () => {
    expect(() => replayed('touch file #\rnpm start')).toThrow('invisible characters');
  });
});

describe('the options beside --start', () => {
  const start = { start: 'npm start', app: 'app.mjs' };
  const at = ['localhost:3000'];

  it('may name both a compose file and an address, and faults for an address', () => {
    expect(deploymentKey({ ...start, at, compose: ['compose.yaml'] })).toBe('compose');
    expect(deploymentKey({ ...start, at, nemesis: ['kill'] })).toBe('at');
  });

  it.each([
    [{ start: 'npm start', at }, 'whose tests --app must name'],
    [start, 'needs --at or --compose'],
    [{ ...start, kube: 'shop/api' }, 'cannot be combined with --kube'],
    [{ app: 'app.mjs', at, startIn: 'api' }, 'names the folder for --start'],
  ])('are refused as %j', (options, message) => {
    expect(() => deploymentKey(options)).toThrow(message);
  });
});
