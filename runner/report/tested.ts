import { andList, plural } from '../shared/text.js';
import { systemName, type StoredDeployed } from '../store/deployed.js';
import type { StoredPlan } from '../store/schema.js';

const MAX_ADDRESSES = 3;

/** What a verdict is about: "paxos on 5 local nodes, with the register workload". */
export function testedText(plan: StoredPlan): string {
  const { app, workload, bugs } = plan;
  const load = app === undefined ? `the ${workload} workload` : `the tests of ${app}`;
  const planted = bugs.length === 0 ? '' : ` and the planted ${bugs.length === 1 ? 'bug' : 'bugs'} ${andList(bugs)}`;
  return `${subjectText(plan)}, with ${load}${planted}`;
}

/** The system and where it ran. Unlike the workload, that is the same for all runs of a search. */
export function subjectText(plan: StoredPlan): string {
  const { system, deployed } = plan;
  if (deployed === undefined) return `${system} on ${ownNodesText(plan)}`;
  return `${systemName(plan)} ${placeOf(deployed)}`;
}

function ownNodesText({ nodes, cluster }: StoredPlan): string {
  if (cluster === 'local') return plural(nodes, 'local node');
  return cluster === 'sim' ? plural(nodes, 'simulated node') : `${plural(nodes, 'node')} (${cluster})`;
}

function placeOf({ deployment, instances }: StoredDeployed): string {
  const { compose, attach, kube, start } = deployment;
  if (compose !== undefined) return `${start === undefined ? 'in' : 'beside'} a copy of ${andList(compose)}`;
  if (attach !== undefined) return `in the running project ${attach}`;
  if (kube !== undefined) return `in the pods of ${kube}`;
  if (start !== undefined) return 'on this machine';
  const addresses = instances.map(({ label }) => label);
  return `at ${andList(addresses, MAX_ADDRESSES)}`;
}
