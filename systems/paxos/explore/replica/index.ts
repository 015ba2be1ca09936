import { explore, FaultlineError, type Exploration } from '../../../../src/internal.js';
import { configProblem } from '../../core/index.js';
import { replicaModel } from './model.js';
import { configOf, REPLICA_BUGS } from './scope.js';

/** The `core` model, which runs the actual replica code of the bundled service. */
export const replicaExploration: Exploration = {
  name: 'core',
  description:
    'The actual replica code of the bundled service, covering elections, both phases, crashes and ' +
    'recovery. Messages can be lost, duplicated and reordered, and time does not advance. Checks ' +
    'agreement, promises and their durability, applied commands, and client replies.',
  numbers: {
    nodes: { help: 'number of nodes', min: 1, max: 5, defaultText: '3, or as the bug requires' },
    proposers: { help: 'number of nodes that can campaign', min: 1, max: 5, defaultText: '2' },
    elections: { help: 'total number of elections', min: 1, max: 6, defaultText: '2, or as the bug requires' },
    commands: { help: 'number of client commands', min: 0, max: 4, defaultText: '1, or as the bug requires' },
    retries: {
      help: 'number of retries per command, within a session',
      min: 0,
      max: 3,
      defaultText: '0, or as the bug requires',
    },
    crashes: { help: 'total number of crashes', min: 0, max: 4, defaultText: '0, or as the bug requires' },
    q1: { help: 'phase-1 quorum size', min: 1, max: 5, defaultText: 'a majority' },
    q2: { help: 'phase-2 quorum size', min: 1, max: 5, defaultText: 'a majority' },
  },
  switches: {
    once: 'deliver each message at most once',
    heartbeats: 'deliver the heartbeats of new leaders instead of dropping them',
    outcomesOnly: 'check only client-visible outcomes, and skip the acceptor invariants',
  },
  bugs: REPLICA_BUGS,
  begin({ numbers, switches, bug }) {
    const needs = REPLICA_BUGS.find(({ name }) => name === bug)?.needs ?? {};
    const { nodes = 3, elections = 2, commands = 1, retries = 0, crashes = 0 } = { ...needs, ...numbers };
    const majority = Math.floor(nodes / 2) + 1;
    const { proposers = Math.min(2, nodes), q1 = majority, q2 = majority } = numbers;
    const scope = {
      nodes,
      proposers,
      elections,
      commands,
      retries,
      crashes,
      q1,
      q2,
      once: switches.has('once'),
      heartbeats: switches.has('heartbeats'),
      outcomesOnly: switches.has('outcomesOnly'),
    };
    const whole = { ...scope, ...(bug === undefined ? {} : { bug }) };
    const problem = configProblem(configOf(whole, 1, 1));
    if (problem !== undefined)
      throw new FaultlineError('bad-option', problem, { kind: 'usage', hint: 'Change --nodes, --q1 or --q2.' });
    const model = replicaModel(whole);
    return { scope, run: (limits, surroundings) => explore(model, limits, surroundings) };
  },
};
