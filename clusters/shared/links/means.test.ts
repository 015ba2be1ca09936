import { describe, expect, it } from 'vitest';
import { FaultlineError, realClock } from '../../../src/internal.js';
import { AgentNet, type LinkedMember } from './agent-net.js';
import { combineFaults, WHOLE } from './link-state.js';
import { linkCapabilities, messageSupport, meansFound, meansOf, type LinkMeans } from './means.js';

const promised: LinkMeans = {
  nft: { ok: true, by: 'nftables' },
  packets: { ok: true, by: 'nfqueue' },
  duplicate: { ok: true, by: 'nftables dup' },
  rawSockets: { ok: true, by: 'raw sockets' },
};
const slow = { ...WHOLE, delayMs: 5 };

describe('holds', () => {
  const held = { from: 'n1', to: 'n2', drop: 'stall', hold: true } as const;
  const links = (packets: LinkMeans['packets']) => new Map(linkCapabilities({ ...promised, packets })).get('links');

  it('need a queue on every node', () => {
    expect(links(promised.packets)).toEqual({ ok: true, by: 'nftables', holds: true });
    for (const by of ['netem', 'nfqueue or netem'])
      expect(links({ ok: true, by })).toMatchObject({
        ok: true,
        holds: { remedy: expect.stringContaining('iptables and python3') as unknown },
      });
    expect(links({ ok: false, why: 'python3 is not installed', remedy: 'Install it.' })).toMatchObject({
      holds: { why: expect.stringContaining('python3 is not installed') as unknown, remedy: 'Install it.' },
    });
  });

  it('yield to a cut that does not hold', () => {
    const { hold: _, ...stall } = held;
    expect(meansOf(promised, [combineFaults([held, { from: 'n1', to: 'n2' }])])).toBe('nfqueue');
    expect(meansOf(promised, [combineFaults([held, stall])])).toBe('nftables');
    expect(meansOf(promised, [combineFaults([{ ...held, drop: 'reset' }])])).toBe('nftables');
  });
});

describe('faults for single messages', () => {
  const support = (means: Partial<LinkMeans>) => messageSupport({ ...promised, ...means });

  it('need a queue on every node, and raw sockets', () => {
    expect(new Map(linkCapabilities(promised)).get('link-delay')).toMatchObject({ hitsMessages: true });
    for (const by of ['netem', 'nfqueue or netem'])
      expect(support({ packets: { ok: true, by } })).toMatchObject({
        why: expect.stringContaining('without netfilter queues') as unknown,
      });
    const refusal = { ok: false, why: 'not permitted' } as const;
    expect(support({ rawSockets: refusal })).toEqual({ why: 'not permitted' });
    expect(support({ nft: refusal })).toEqual({ why: 'not permitted' });
  });

  it('are refused by links that only have netem', async () => {
    const agent = {} as LinkedMember['agent'];
    const members = ['n1', 'n2'].map((name) => ({ name, address: '192.0.2.1', agent }));
    const net = new AgentNet(members, realClock(), { ...promised, packets: { ok: true, by: 'netem' } });
    const applied = net.apply('test', [{ from: 'n1', to: 'n2', messages: { action: 'cut', share: 1, most: 1 } }]);
    await expect(applied).rejects.toThrow('single messages cannot be cut or held');
    expect(net.faulty()).toBe(false);
  });
});

describe('the mechanisms that the agents found', () => {
  it('are recorded in the history, even if doctor found others', () => {
    const means = meansFound(
      promised,
      new Map([
        ['n1', { by: 'netem' }],
        ['n2', { by: 'netem' }],
      ]),
      ['links', 'link-delay'],
    );
    expect(meansOf(means, [slow])).toBe('netem');
    expect(meansOf(means, [{ ...slow, drop: 'stall' }])).toBe('nftables + netem');
  });

  it('are rejected if insufficient, naming the node, capability and reason', () => {
    const trials = new Map([
      ['n1', { by: 'nfqueue' }],
      ['n2', { why: 'nfqueue: python3: exit code 1; netem: Operation not permitted' }],
    ] as const);
    const refused = (): unknown => meansFound(promised, trials, ['kill', 'link-loss', 'link-delay']);
    expect(refused).toThrow(
      "n2: the run needs link-delay, link-loss, which the node's agent cannot inject: nfqueue: python3: " +
        'exit code 1; netem: Operation not permitted',
    );
    expect(refused).toThrow(FaultlineError);
    expect(meansOf(meansFound(promised, trials, ['links', 'kill']), [slow])).toBe('nothing');
  });
});
