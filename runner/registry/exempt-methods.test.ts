import { describe, expect, it } from 'vitest';
import { isExempt, ownCall } from '../../src/fence/own-work.js';
import { exemptMethods } from './exempt-methods.js';

class Machine {
  readonly #name = 'n1';
  readonly disk = { trap: async () => ({ release: isExempt }) };

  async exec(): Promise<string> {
    await Promise.resolve();
    return `${this.#name} is ${isExempt() ? 'exempt' : 'fenced'}`;
  }
}

describe('the methods of a cluster plug-in', () => {
  it.each([
    ['a node', new Machine()],
    ['a frozen node', Object.freeze(new Machine())],
  ])('are exempt on %s and on its parts, but their caller is not', async (_, machine) => {
    const provider = exemptMethods({ provision: async () => ({ nodes: [machine] as const }) });
    const [node] = (await provider.provision()).nodes;
    expect(await node.exec()).toBe('n1 is exempt');
    expect((await node.disk.trap()).release()).toBe(true);
    expect(isExempt()).toBe(false);
  });

  it('leave a node its identity', () => {
    const machine = new Machine();
    expect(exemptMethods({ nodes: [machine] }).nodes[0]).toBe(machine);
  });
});

describe("a call of faultline's own", () => {
  it('is exempt only until it returns', async () => {
    expect(ownCall(isExempt)).toBe(true);
    expect(await ownCall(() => Promise.resolve().then(isExempt))).toBe(false);
  });
});
