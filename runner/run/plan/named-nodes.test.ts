import { describe, expect, it } from 'vitest';
import { planRun } from '../../../tests/support/implied-target.js';
import { withNumberedNodes } from './named-nodes.js';
import { refuseUnknownNames } from './plan.js';

const services = (...labels: string[]) => ({
  count: labels.length,
  instances: labels.map((label) => ({ label, service: label.replace(/-\d$/, ''), hasClients: true })),
});
const FIVE = { count: 5 };
const PROJECT = services('primary', 'replica-1', 'replica-2');
const HOSTS = { count: 3, hosts: ['ann@db1.lab', 'db2.lab:2222=10.0.0.2', '[fd00::3]:22'] };

describe('the nodes of a named cut', () => {
  it.each([
    ['split:n2+n1', FIVE, 'split:n1+n2/n3+n4+n5'],
    ['split:n1+n2/n3+n4', FIVE, 'split:n1+n2/n3+n4/n5'],
    ['split:n1 + n2 / rest', FIVE, 'split:n1+n2/n3+n4+n5'],
    ['split:n10+n9', { count: 10 }, 'split:n9+n10/n1+n2+n3+n4+n5+n6+n7+n8'],
    ['between:n1/n3', FIVE, 'between:n1/n3'],
    ['from-to:n2', FIVE, 'from-to:n2/n1+n3+n4+n5'],
    ['from-to:rest/n2', FIVE, 'from-to:n1+n3+n4+n5/n2'],
    ['split:replica', PROJECT, 'split:n2+n3/n1'],
    ['between:primary/replica-2', PROJECT, 'between:n1/n3'],
    ['split:n1', services('n0', 'n1', 'n2'), 'split:n2/n1+n3'],
    ['split:rest', services('a', 'rest', 'b'), 'split:n2/n1+n3'],
    ['split:db1.lab/db2.lab/fd00::3', HOSTS, 'split:n1/n2/n3'],
    ['between:ann@db1.lab/10.0.0.2', HOSTS, 'between:n1/n2'],
    ['leader', FIVE, 'leader'],
  ])('%s', (kind, sources, expected) => {
    expect(withNumberedNodes(`partition/${kind}`, sources)).toBe(`partition/${expected}`);
  });

  it.each([
    ['partition/split:n1+n6', /there is no node "n6"\.$/],
    ['partition/split:N1', /Did you mean n1\?/],
    ['partition/split:n1+n1', /n1 is named twice/],
    ['partition/between:n1+n2/n2', /n2 is named twice/],
    ['partition/split:n1+n2+n3+n4+n5', /no node is left/],
    ['partition/split:n1+n2/n3+n4+n5/rest', /no node is left/],
    ['partition/split:rest', /no node is left/],
    ['partition/split:n1/', /a name is missing/],
    ['partition/split:', /a name is missing/],
    ['partition/split', /the nodes are missing/],
    ['partition/from-to:n1/n2/n3', /takes 2 groups, but got 3/],
    ['partition/n1+n2', /the kinds that take nodes are split, between, from-to/],
    ['partition/spilt:n1+n2', /Did you mean split\?/],
  ])('are refused in %s', (word, message) => {
    expect(() => planRun({ nemesis: [word] }, 1, 0)).toThrow(message);
  });

  it('are not separated by commas, and the hint says so', () => {
    expect(() => planRun({ nemesis: ['partition/split:n1', 'n2'] }, 1, 0)).toThrow(
      expect.objectContaining({ hint: expect.stringContaining('with +') as string }),
    );
  });

  it('are checked before a project starts', () => {
    const options = { nemesis: ['partition/split:primry'] };
    expect(() => refuseUnknownNames(options, PROJECT.instances)).toThrow(/Did you mean primary\?/);
  });

  it('keep the words of the user in the command that repeats the run', () => {
    const plan = planRun({ cluster: 'ssh', hosts: ['n2', 'n1', 'n0'], nemesis: ['partition/split:n2', 'kill'] }, 1, 0);
    expect(plan.paces?.['partition']?.kinds).toEqual(['split:n1/n2+n3']);
    expect(plan.command).toContain('--nemesis partition/split:n2,kill');
  });

  it('fix the number of simulated nodes', () => {
    const sizes = [1, 2, 3, 4, 5, 6].map((seed) =>
      planRun({ cluster: 'sim', nemesis: ['partition/split:n1'] }, seed, 0),
    );
    expect(new Set(sizes.map(({ nodes }) => nodes))).toEqual(new Set([5]));
  });

  it('get an early round in a schedule', () => {
    const { rounds } = planRun(
      { schedule: ['depose'], nemesis: ['partition', 'kill', 'partition/between:n1/n2'] },
      1,
      0,
    );
    expect(rounds?.slice(0, 3).map(({ steps }) => steps[0]?.fault)).toContain('partition/between:n1/n2');
  });
});
