/** Pods and the answers of kubectl about them, for tests without a cluster. */

export const CONFIG = {
  'current-context': 'staging',
  clusters: [{ cluster: { server: 'https://me:secret@api.test:6443' } }],
};
export const PGDATA = '/var/lib/postgresql/data';
export const CLAIM = { name: 'data', persistentVolumeClaim: { claimName: 'data-db-0' } };
export const POSTGRES = { name: 'db', image: 'postgres:17', volumeMounts: [{ name: 'data', mountPath: PGDATA }] };

/** `owner` is its controller, such as `StatefulSet/db`. */
export function pod(name: string, owner: string | undefined, spec: object = {}, state: object = { running: {} }) {
  const [kind, ownerName] = owner?.split('/') ?? [];
  const apiVersion = kind === 'Cluster' ? 'postgresql.cnpg.io/v1' : 'apps/v1';
  const ownerReferences =
    owner === undefined ? [] : [{ apiVersion, kind, name: ownerName, uid: owner, controller: true }];
  const full = { containers: [POSTGRES], volumes: [CLAIM], ...spec };
  const containerStatuses = full.containers.map((each) => ({ name: each.name, containerID: 'c://1', state }));
  return {
    metadata: {
      name,
      uid: name,
      ownerReferences,
      labels: { app: 'db', 'pod-template-hash': '5f' },
      generateName: owner,
    },
    spec: full,
    status: { phase: 'Running', podIP: '10.0.0.1', containerStatuses },
  };
}
