import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { describe, expect, it } from 'vitest';
import { controllerLives, controllerName, labelsOf } from './labels.js';

describe('the name of a controller', () => {
  it('shows that this process is alive', () => {
    expect(controllerLives(controllerName())).toBe(true);
  });

  it('shows that a process is gone, even if its ID is reused', async () => {
    const child = spawn(process.execPath, ['-e', 'process.stdin.resume()'], { stdio: ['pipe', 'ignore', 'ignore'] });
    const [host, boot, , start, ids] = controllerName().split(' ');
    expect(controllerLives([host, boot, child.pid, start, ids].join(' '))).toBe(false);
    child.stdin?.end();
    await once(child, 'exit');
    expect(controllerLives([host, boot, child.pid, start, ids].join(' '))).toBe(false);
  });

  it('counts as dead after a reboot, and as unknown on another host', () => {
    const [host, boot, pid, start] = controllerName().split(' ');
    expect(controllerLives([host, 'another-boot', pid, start].join(' '))).toBe(false);
    expect(controllerLives([host, boot, pid, start, 'pid:[1]'].join(' '))).toBeUndefined();
    expect(controllerLives(['elsewhere', 'x', '1', '2'].join(' '))).toBeUndefined();
  });

  it('is in every set of labels', () => {
    expect(labelsOf('r1', 'program', 'n2')).toEqual({
      'faultline.run': 'r1',
      'faultline.role': 'program',
      'faultline.folder': process.cwd(),
      'faultline.node': 'n2',
      'faultline.controller': controllerName(),
    });
  });
});
