/**
 * Writes the NetworkPolicy that lets faultline's probes pass. The first policy that selects a pod blocks everything
 * that it does not name, so a new one must select only the pods and directions that an existing one does.
 */
import { andList, FaultlineError, type LinkName, type Net } from '../../src/internal.js';
import { PROBE_PORT } from '../shared/helpers/agent-requests.js';
import type { Metadata, Pod } from './objects.js';
import type { Selection } from './selection.js';

interface Requirement {
  readonly key: string;
  readonly operator: 'In' | 'NotIn' | 'Exists' | 'DoesNotExist';
  readonly values?: readonly string[];
}

interface Selector {
  readonly matchLabels?: Readonly<Record<string, string>>;
  readonly matchExpressions?: readonly Requirement[];
}

interface Policy {
  readonly metadata: Pick<Metadata, 'name'>;
  readonly spec: { readonly podSelector?: Selector; readonly policyTypes?: readonly string[] };
}

/** A busy agent may answer late, but a blocked link never delivers anything. */
const ATTEMPTS = 10;
const OUR_PREFIX = 'faultline-';
/** The labels that the next pod may not have. */
const CHANGING_LABEL = /hash$|role$/i;
const WITHOUT_LINKS = 'To go without link faults, use --nemesis pause,kill,terminate.';

/** Throws unless probes pass between all nodes. Without them, no link fault can be shown to have begun or ended. */
export async function requireProbes(net: Pick<Net, 'probe'>, selection: Selection): Promise<void> {
  let dead: readonly LinkName[] | undefined;
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    dead = (await net.probe(dead)).filter(({ received }) => received === 0);
    if (dead.length === 0) return;
  }
  const deaf = selection.targets.filter((_, i) => dead?.some(({ to }) => to === `n${i + 1}`)).map(({ label }) => label);
  throw new FaultlineError(
    'no-probes',
    `faultline's probes do not reach ${andList(deaf, 8)} on UDP port ${PROBE_PORT}, so no fault was injected`,
    { kind: 'usage', hint: await adviceFor(selection) },
  );
}

async function adviceFor({ kubectl, targets }: Selection): Promise<string> {
  const pods = targets.map(({ pod }) => pod);
  const policies = (await kubectl.listIfAllowed<Policy>('networkpolicies'))
    .filter(({ metadata }) => !metadata.name.startsWith(OUR_PREFIX))
    .filter(({ spec }) => pods.some((pod) => selects(spec.podSelector, pod)));
  if (policies.length > 0) {
    const names = andList(policies.map(({ metadata }) => metadata.name));
    const manifests = policies.map((policy) => companionOf(policy, kubectl.namespace));
    const advice = `A NetworkPolicy restricts these pods (${names}). Apply this too, which only opens that port:`;
    return [advice, asCode(manifests), WITHOUT_LINKS].join('\n\n');
  }
  const assumed = { metadata: { name: 'probes' }, spec: { podSelector: { matchLabels: commonLabels(pods) } } };
  const advice =
    'faultline sees no NetworkPolicy for these pods, so check the firewalls between them. Apply this one only if ' +
    'each pod that it selects already has a policy for ingress, because by itself it blocks all other traffic:';
  return [advice, asCode([companionOf(assumed, kubectl.namespace)]), WITHOUT_LINKS].join('\n\n');
}

/** One document, indented so that it is never wrapped. An indented `---` would not separate several. */
function asCode(manifests: readonly string[]): string {
  const items = manifests.map((manifest) => `- ${manifest.replaceAll('\n', '\n  ')}`);
  const lines = manifests.length === 1 ? manifests : ['apiVersion: v1', 'kind: List', 'items:', ...items];
  return lines.join('\n').replace(/^/gm, '    ');
}

function companionOf({ metadata, spec }: Policy, namespace: string): string {
  const { podSelector = {}, policyTypes = ['Ingress'] } = spec;
  const ports = `      ports: [{ protocol: UDP, port: ${PROBE_PORT} }]`;
  return [
    'apiVersion: networking.k8s.io/v1',
    'kind: NetworkPolicy',
    'metadata:',
    `  name: ${OUR_PREFIX}${metadata.name}`,
    `  namespace: '${namespace}'`,
    'spec:',
    `  podSelector: ${JSON.stringify(podSelector)}`,
    `  policyTypes: [${policyTypes.join(', ')}]`,
    ...(policyTypes.includes('Ingress') ? ['  ingress:', '    - from: [{ podSelector: {} }]', ports] : []),
    ...(policyTypes.includes('Egress') ? ['  egress:', '    - to: [{ podSelector: {} }]', ports] : []),
  ].join('\n');
}

function selects({ matchLabels = {}, matchExpressions = [] }: Selector = {}, { metadata }: Pod): boolean {
  const { labels = {} } = metadata;
  const isMet = ({ key, operator, values }: Requirement): boolean => {
    const value = labels[key];
    const matches = value !== undefined && (values?.includes(value) ?? true);
    return operator === 'In' || operator === 'Exists' ? matches : !matches;
  };
  return Object.entries(matchLabels).every(([key, value]) => labels[key] === value) && matchExpressions.every(isMet);
}

function commonLabels(pods: readonly Pod[]): Record<string, string> {
  const lasting = Object.entries(pods[0]?.metadata.labels ?? {}).filter(([key]) => !CHANGING_LABEL.test(key));
  const shared = lasting.filter(([key, value]) => pods.every(({ metadata }) => metadata.labels?.[key] === value));
  return Object.fromEntries(shared);
}
