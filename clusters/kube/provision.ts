import {
  formatDuration,
  knownSecrets,
  type Capability,
  type ClusterContext,
  type ClusterParts,
  type Endpoint,
  type ProvisionRequest,
} from '../../src/internal.js';
import { allOf } from '../shared/async.js';
import { needsLinks } from '../shared/links/means.js';
import { survey, type Survey } from './examine.js';
import { Helpers } from './helper/containers.js';
import { refusal } from './kubectl.js';
import { lock, refuseLocked } from './lock.js';
import { watchRoom } from './memory.js';
import { PodNet } from './net.js';
import { requireProbes } from './network-policy.js';
import { PodNode } from './node.js';
import { Tracers } from './processes.js';
import { isEndedTunnel, restore } from './restore.js';
import { Seat } from './seat.js';
import { select, type Selection, type Target } from './selection.js';
import { openTunnel } from './tunnel.js';
import { PodWatch } from './watch.js';

const TRACING: readonly Capability[] = ['pause', 'kill', 'clock'];

/** Makes nodes of running pods. A run without faults only adds the pod of its tunnel. */
export async function provisionPods(request: ProvisionRequest, context: ClusterContext): Promise<ClusterParts> {
  const { runId, deployment, nodeCount, signal } = request;
  const selection = await select(deployment, { forFaults: request.needs.length > 0 });
  const { kubectl, targets, settings } = selection;
  const labels = targets.map(({ label }) => label).join(', ');
  const planned = deployment?.planned?.map(({ label }) => label).join(', ') ?? labels;
  if (targets.length !== nodeCount || labels !== planned)
    throw refusal(
      `--kube now selects other nodes: ${labels}`,
      'Select the pods by a name or by labels that never change.',
    );
  const watch = await PodWatch.start(kubectl, context.onLost);
  context.defer('disconnect', () => watch[Symbol.dispose]());
  const known = new Set(watch.pods.map(({ metadata }) => metadata.uid));
  const seats = targets.map((target) => new Seat(target, watch, known));
  const allowed = request.needs.length === 0 ? undefined : await prepareFaults(selection, watch, request, context);
  // The request also lists the needs of kinds that the run will skip.
  const needs = request.needs.filter((need) => allowed?.capabilities.get(need)?.ok === true);
  const capabilities = new Map([...(allowed?.capabilities ?? []), ['addresses', ADDRESSES] as const]);

  request.waiting?.("the pod that carries the clients' connections");
  const stopping = new AbortController();
  context.defer('stop', () => stopping.abort());
  const helpers = new Helpers(kubectl, watch, runId, deployment, [signal, stopping.signal]);
  const { forward, address } = await openTunnel(helpers, (targets[0] as Target).pod, context);

  if (needs.length > 0) request.waiting?.('the helper containers that inject faults');
  const remarks = new Remarks(request.log);
  const common = { ...request, ...context, helpers, needs, warn: remarks.warn };
  const net =
    allowed && needsLinks(needs) ? new PodNet({ ...common, clients: address }, seats, allowed.means) : undefined;
  context.defer('collect', () => net?.close());
  learnSecretsOf(selection);
  const site = { ...common, net, settings, capabilities, onReturn: remarks.noteReturn };
  const traces = needs.some((need) => TRACING.includes(need));
  const nodes = await allOf(
    seats.map(async (seat, index) => {
      const { target } = seat;
      const endpointAt = (port: number): Promise<Endpoint> =>
        forward(() => {
          const host = seat.pod?.status.podIP;
          return host === undefined ? undefined : { host, port };
        });
      const endpoint = await endpointAt(target.port);
      const tracers = traces ? new Tracers(helpers, target, allowed?.tracesAsRoot === true) : undefined;
      const node = new PodNode(`n${index + 1}`, index, seat, site, () => endpoint, endpointAt, tracers);
      context.defer('collect', () => node.close());
      return node;
    }),
  );
  await allOf([net?.open(), ...nodes.map((node) => node.open())]);
  if (net !== undefined) await requireProbes(net, selection);
  if (net !== undefined || traces) guardMemory(seats, selection, context, stopping.signal);
  return { nodes, capabilities, warnings: () => remarks.warnings(), ...(net && { net }) };
}

const ADDRESSES = { ok: true, by: 'a pod for each node' } as const;

/** Ends the run, and with it the helpers, before a pod runs out of memory because of them. */
function guardMemory(seats: readonly Seat[], { kubectl }: Selection, { onLost }: ClusterContext, signal: AbortSignal) {
  for (const seat of seats) {
    const { pod, container } = seat.target;
    watchRoom(kubectl, () => ({ pod: seat.pod ?? pod, container }), signal).catch(onLost);
  }
}

/** Locks the pods, after undoing what a dead run has left in them. */
async function prepareFaults(
  selection: Selection,
  watch: PodWatch,
  { runId, deployment, log }: ProvisionRequest,
  context: ClusterContext,
): Promise<Survey> {
  const { kubectl, targets } = selection;
  const services = [...new Set(targets.map(({ service }) => service))];
  const [allowed, expired] = await Promise.all([survey(selection, deployment), refuseLocked(kubectl, services)]);
  if (!allowed.mayLock) return allowed;
  for (const run of new Set(expired.map(({ spec }) => spec.holderIdentity))) {
    log(`restoring the pods of the run ${run}, which has died`);
    await restore(kubectl, watch, run);
  }
  for (const { metadata } of watch.pods.filter(isEndedTunnel))
    await kubectl.send('delete', `pods/${metadata.name}`).catch(() => undefined);
  context.defer('remove', () => restore(kubectl, watch, runId));
  for (const service of services) await lock(kubectl, service, runId, context);
  return allowed;
}

function learnSecretsOf({ pods, settings }: Selection): void {
  const programs = pods.flatMap((pod) =>
    pod.spec.containers.map((container) => ({
      env: settings.envOf(pod, container),
      commands: [settings.argvOf(pod, container)],
      names: [pod.metadata.name, container.image],
    })),
  );
  knownSecrets().addPrograms(programs);
  knownSecrets().addPasswords(settings.passwords());
}

/** What Kubernetes did during the run, which a reader of the verdict should know. */
class Remarks {
  readonly #sentences = new Set<string>();
  readonly #downMs: number[] = [];

  constructor(private readonly log: (message: string) => void) {}

  readonly warn = (sentence: string): void => {
    this.log(sentence);
    this.#sentences.add(sentence);
  };

  readonly noteReturn = (downMs: number): void => void this.#downMs.push(Math.round(downMs / 100) * 100);

  warnings(): readonly string[] {
    if (this.#downMs.length === 0) return [...this.#sentences];
    const range = [...new Set([Math.min(...this.#downMs), Math.max(...this.#downMs)])].map(formatDuration).join(' to ');
    return [
      ...this.#sentences,
      `Kubernetes started stopped nodes again after ${range}, even if their fault lasted longer.`,
    ];
  }
}
