/** What faultline asks of the API server. All of it stays within one namespace. */
import { groupBy } from '../../src/internal.js';
import { GROUPS, type Kubectl } from './kubectl.js';
import type { Settings } from './settings.js';

/**
 * `clients` is needed for every run, and `lock` for every fault. Without `logs`, the report only says less. Without
 * `surroundings`, faultline judges by the pods alone.
 */
export type Purpose = 'clients' | 'lock' | 'helpers' | 'eviction' | 'logs' | 'surroundings';

const RIGHTS: readonly (readonly [purpose: Purpose, group: string, resource: string, verbs: readonly string[]])[] = [
  ['clients', '', 'pods', ['get', 'list', 'watch', 'create', 'delete']],
  ['clients', '', 'pods/exec', ['get', 'create']],
  ['helpers', '', 'pods/ephemeralcontainers', ['update']],
  ['eviction', '', 'pods/eviction', ['create']],
  ['logs', '', 'pods/log', ['get']],
  ['logs', '', 'events', ['list']],
  ['surroundings', '', 'persistentvolumeclaims', ['list']],
  ['surroundings', GROUPS.statefulsets, 'statefulsets', ['list']],
  ['surroundings', GROUPS.networkpolicies, 'networkpolicies', ['list']],
  ['lock', GROUPS.leases, 'leases', ['list', 'create', 'update', 'delete']],
];

/** Returns what the user may not do for each purpose, such as "create pods/eviction". Asking changes nothing. */
export async function missingRights(kubectl: Kubectl): Promise<ReadonlyMap<Purpose, string>> {
  const asked = RIGHTS.flatMap(([purpose, group, path, verbs]) =>
    verbs.map((verb) => ({ purpose, group, path, verb })),
  );
  const items = asked.map(({ group, path, verb }) => {
    const [resource, subresource] = path.split('/');
    const resourceAttributes = { namespace: kubectl.namespace, group, resource, subresource, verb };
    return { apiVersion: 'authorization.k8s.io/v1', kind: 'SelfSubjectAccessReview', spec: { resourceAttributes } };
  });
  const command = ['create', '--filename', '-', '--validate=false', '--output', 'go-template={{.status.allowed}} '];
  const { stdout, stderr } = await kubectl.run(command, JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  const answers = stdout.trim().split(' ');
  if (answers.length !== asked.length) throw new Error(`kubectl could not check the permissions: ${stderr}`);
  const denied = groupBy(
    asked.filter((_, i) => answers[i] !== 'true'),
    ({ purpose }) => purpose,
  );
  return new Map(
    [...denied].map(([purpose, all]) => [purpose, all.map(({ verb, path }) => `${verb} ${path}`).join(', ')]),
  );
}

/** A manifest of the Role. With `settings`, it also lets faultline read what the pods themselves refer to. */
export function roleOf(namespace: string, settings?: Settings): string {
  const sources = [...(settings?.sources.keys() ?? [])].map((resource) => resource.split('/'));
  const clusters = [...(settings?.logins.keys() ?? [])].map((name) => ['clusters', name]);
  const readable = [...groupBy([...sources, ...clusters], ([kind]) => kind)].map(([kind, all]) => {
    const names = all.map(([, name]) => `'${name}'`).join(', ');
    const group = kind === 'clusters' ? GROUPS.clusters : '';
    return `  - { apiGroups: ['${group}'], resources: [${kind}], verbs: [get], resourceNames: [${names}] }`;
  });
  return [
    'apiVersion: rbac.authorization.k8s.io/v1',
    'kind: Role',
    'metadata:',
    '  name: faultline',
    `  namespace: '${namespace}'`,
    'rules:',
    ...RIGHTS.map(
      ([, group, resource, verbs]) =>
        `  - { apiGroups: ['${group}'], resources: [${resource}], verbs: [${verbs.join(', ')}] }`,
    ),
    ...readable,
  ].join('\n');
}
