/** The command lines whose plans are recorded. Each group has a file in plans/. */
import type { Project } from './projects.js';

/** The options of a command, and what a deployment finds behind them. */
export type Case = readonly [options: string, project?: Project];

const FILES = 'tests/recorded/files';
const CLIENT = `--client ${FILES}/client.mjs`;
const FULL_CLIENT = `--client ${FILES}/full-client.mjs`;
const TRAITS = `--client ${FILES}/traits.mjs`;
const RULES = `--app ${FILES}/rules.faultline.mjs`;
const NO_RULES = `--app ${FILES}/no-rules.faultline.mjs`;

const SSH = '--cluster ssh --hosts a.test,b.test,c.test,d.test,e.test';
const COMPOSE = '--compose compose.yaml';
const ATTACH = '--attach store --yes-harm-it';
const KUBE = '--kube staging/store --yes-harm-it';
const AT = '--at a.test:7000,b.test:7000,c.test:7000';
const AT_WEB = '--at http://localhost:3000';
const START = '--start ./serve';

/** Every client of nodes that faultline sets up itself. */
function ownNodes(nodes: string): readonly Case[] {
  return [
    [nodes],
    [`${nodes} --system etcd`],
    [`${nodes} --system mydb`],
    [`${nodes} --system mydb ${CLIENT}`],
    [`${nodes} --system mydb --nemesis kill,partition --time 20s`],
  ];
}

/** Every client of a deployed database. */
function deployed(nodes: string): readonly Case[] {
  return [
    [nodes, 'etcd'],
    [nodes, 'postgres'],
    [`${nodes} ${TRAITS}`, 'etcd'],
    [`${nodes} ${CLIENT}`, 'store'],
    [`${nodes} ${FULL_CLIENT}`, 'store'],
  ];
}

/** Every form of an application's tests. */
function application(nodes: string): readonly Case[] {
  return [
    [`${nodes} ${RULES}`, 'shop'],
    [`${nodes} ${RULES} --stepping off`, 'shop'],
    [`${nodes} ${NO_RULES}`, 'shop'],
  ];
}

export const CASES: Readonly<Record<string, readonly Case[]>> = {
  local: [
    ...ownNodes('--cluster local'),
    ['--links relays --verbose'],
    ['--system redis'],
    ['--system postgres --workload list-append'],
    [`--system etcd ${FULL_CLIENT}`],
    ['--system mydb --nemesis power'],
  ],
  docker: [...ownNodes('--cluster docker'), ['--cluster docker --schedule independent --nodes 3']],
  ssh: ownNodes(SSH),
  sim: [
    ['--cluster sim'],
    ['--cluster sim --system synod'],
    ['--cluster sim --system mysim'],
    ['--cluster sim --nemesis partition,clock --time 5s --bug lease-wall-clock'],
    ['--cluster sim --schedule leaders'],
  ],
  compose: [
    ...deployed(COMPOSE),
    [`${COMPOSE} --client redis --verbose`, 'redis'],
    [`${COMPOSE} --nemesis kill,disk/full-disk,members`, 'etcd'],
    [`${COMPOSE} --schedule races`, 'etcd'],
    [`${COMPOSE} --workload list-append -o isolation=serializable`, 'postgres'],
    ...application(COMPOSE),
    [`${COMPOSE} ${RULES} --tests stock --nemesis kill`, 'shop'],
  ],
  attach: [...deployed(ATTACH), [`${ATTACH} --nemesis pause --time 20s`, 'redis']],
  kube: [...deployed(KUBE), [`${KUBE} --nemesis kill`, 'etcd'], ...application(KUBE)],
  at: [...deployed(AT), [`${AT} --nemesis abandon`, 'etcd'], ...application(AT_WEB)],
  'start-at': [...application(`${AT_WEB} ${START}`), [`${AT_WEB} ${START} ${RULES} --nemesis pause`, 'shop']],
  'start-compose': [
    ...application(`${COMPOSE} ${START}`),
    [`${COMPOSE} ${AT_WEB} ${START} ${RULES} --nemesis partition`, 'shop'],
  ],
  refused: [
    [CLIENT],
    [RULES],
    ['--client etcd'],
    ['--cluster compose'],
    ['--cluster sim --system mydb'],
    [`--cluster sim --system mysim ${CLIENT}`],
    [`--system mydb ${TRAITS}`],
    ['--system mydb --nemesis members'],
    [`${COMPOSE} --system etcd`],
    [`${COMPOSE} ${AT}`],
    [`${COMPOSE} ${START}`],
    [`${COMPOSE} ${RULES} ${CLIENT}`],
    [`${COMPOSE} ${CLIENT} --nemesis members`, 'store'],
    [`${ATTACH} ${RULES}`],
    [`${ATTACH} --nemesis power`, 'etcd'],
    [`${ATTACH} --nemesis members`, 'etcd'],
    [`${ATTACH} --keep-running`],
    [`--attach store ${CLIENT}`, 'store'],
    [`--kube staging/store ${CLIENT}`, 'store'],
    [`${KUBE} --nemesis disk`, 'etcd'],
    [`${KUBE} ${START} ${RULES}`],
    [`${KUBE} ${CLIENT} --runs 2 --parallel 2`, 'store'],
    [`${AT} --nemesis kill`],
    [`${AT} ${CLIENT} --runs 2 --parallel 2`, 'store'],
    [`${AT_WEB} ${START} ${RULES} --nemesis partition`, 'shop'],
  ],
};

/** The options of the runs in histories.txt. */
export const SIMULATIONS: readonly string[] = [
  '--seed 1 --time 3s --nemesis none',
  '--seed 2 --time 3s',
  '--seed 3 --time 3s --workload unique-ids --nemesis partition,kill',
  '--seed 4 --time 3s --workload append --nemesis power,disk',
  '--seed 5 --time 3s --workload counter --nemesis clock,pause',
  '--seed 6 --time 3s --workload append --nemesis members',
  '--seed 7 --time 10s --rate 30 --schedule leaders',
  '--seed 1 --time 5s --bug skip-fsync --nemesis power',
  '--seed 2 --time 5s --bug skip-fsync --nemesis power --workload append',
  '--seed 1 --time 5s --bug lease-wall-clock',
  '--seed 1 --time 3s --system synod',
  '--seed 2 --time 3s --system mysim --nemesis partition,kill',
].map((options) => `--cluster sim ${options}`);
