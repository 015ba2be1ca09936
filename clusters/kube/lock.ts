/** A Lease for each StatefulSet or other controller keeps two runs from harming the same pods. */
import { FaultlineError, realClock, type ClusterContext } from '../../src/internal.js';
import { OUR_LABEL } from './helper/containers.js';
import { isRefused, refusal, type Kubectl } from './kubectl.js';
import type { List, Metadata } from './objects.js';

/** By the time that it expires, the helpers of a dead run have noticed its silence. */
const LEASE_SECONDS = 30;
const RENEWAL_MS = 5000;

export interface Lease {
  readonly metadata: Metadata;
  readonly spec: { readonly holderIdentity: string; readonly renewTime: string; readonly leaseDurationSeconds: number };
}

function leaseName(service: string): string {
  return `faultline-${service}`;
}

/** faultline's Leases in the namespace. */
export async function leasesIn(kubectl: Kubectl): Promise<readonly Lease[]> {
  const selector = encodeURIComponent(Object.entries(OUR_LABEL).flat().join('='));
  return (await kubectl.get<List<Lease>>(`leases?labelSelector=${selector}`)).items;
}

/** The seconds until a Lease expires unless it is renewed. They are negative if its run has died. */
export function secondsLeft({ spec }: Lease): number {
  return Math.ceil(spec.leaseDurationSeconds + (Date.parse(spec.renewTime) - realClock().wallMs()) / 1000);
}

/** Throws a usage error if another run is testing one of the services. Returns the Leases that dead runs have left. */
export async function refuseLocked(kubectl: Kubectl, services: readonly string[]): Promise<readonly Lease[]> {
  const all = await leasesIn(kubectl).catch((error: unknown) => {
    // A user who may not see Leases cannot inject faults either.
    if (isRefused(error, 'Forbidden')) return [];
    throw error;
  });
  const leases = all.filter(({ metadata }) => services.map(leaseName).includes(metadata.name));
  const held = leases.find((lease) => secondsLeft(lease) > 0);
  if (held === undefined) return leases;
  throw refusal(
    `the run ${held.spec.holderIdentity} is testing these pods, and holds the Lease ${held.metadata.name}`,
    `Wait until it ends. If it was killed, the Lease expires in ${secondsLeft(held)} s.`,
  );
}

/** Takes the Lease of a service, and renews it until the faults are undone. `release` removes it. */
export async function lock(kubectl: Kubectl, service: string, runId: string, context: ClusterContext): Promise<void> {
  const name = leaseName(service);
  const renewed = (metadata: object) => ({
    apiVersion: 'coordination.k8s.io/v1',
    kind: 'Lease',
    metadata,
    // The API wants microseconds.
    spec: { holderIdentity: runId, leaseDurationSeconds: LEASE_SECONDS, renewTime: now().replace('Z', '000Z') },
  });
  let lease = await kubectl.send<Lease>('create', 'leases', renewed({ name, labels: OUR_LABEL })).catch((error) => {
    if (!isRefused(error, 'AlreadyExists')) throw error;
    throw refusal(`another run has just begun to test ${service}`, 'Wait until it ends.');
  });
  // With the UID, a renewal cannot create the Lease again.
  const { uid } = lease.metadata;
  let isOver = false;
  const renew = async (): Promise<void> => {
    if (isOver) return;
    try {
      const { resourceVersion } = lease.metadata;
      lease = await kubectl.send(
        'replace',
        `leases/${name}`,
        renewed({ name, labels: OUR_LABEL, uid, resourceVersion }),
      );
    } catch {
      // A renewal may have succeeded without its answer. While the API server is out of reach, nothing is known.
      const all = await leasesIn(kubectl).catch(() => [lease]);
      const ours = all.find(({ metadata }) => metadata.uid === uid);
      lease = ours ?? lease;
      if (ours === undefined && !isOver)
        context.onLost(new FaultlineError('lock-lost', `the Lease ${name} was removed, so the run is void`));
    }
    setTimeout(() => void renew(), RENEWAL_MS).unref();
  };
  setTimeout(() => void renew(), RENEWAL_MS).unref();
  context.defer('release', () => void (isOver = true));
}

function now(): string {
  return new Date(realClock().wallMs()).toISOString();
}

/** Removes the Leases of a run. */
export async function release(kubectl: Kubectl, runId: string): Promise<void> {
  const leases = (await leasesIn(kubectl)).filter(({ spec }) => spec.holderIdentity === runId);
  for (const { name, uid } of leases.map(({ metadata }) => metadata))
    await kubectl.send('delete', `leases/${name}`, { preconditions: { uid } });
}
