/** The pods of CloudNativePG do not refer to any password. Their Cluster says which Secret has the application's. */
import { GROUPS, type Kubectl } from './kubectl.js';
import { controllerOf, type Pod } from './objects.js';

/** One way to create the first instance, such as `initdb` or `recovery`. */
interface Bootstrap {
  readonly database?: string;
  readonly secret?: { readonly name: string };
}

interface Cluster {
  readonly spec?: { readonly bootstrap?: Readonly<Record<string, Bootstrap>> };
}

export interface Login {
  readonly secret: string;
  readonly database: string | undefined;
}

/** The name of the Cluster that a pod is an instance of. */
export function clusterOf(pod: Pod): string | undefined {
  const owner = controllerOf(pod);
  return owner?.kind === 'Cluster' && owner.apiVersion?.startsWith(`${GROUPS.clusters}/`) ? owner.name : undefined;
}

/** The login of each Cluster that these pods belong to, by its name. */
export async function loginsOf(kubectl: Kubectl, pods: readonly Pod[]): Promise<ReadonlyMap<string, Login>> {
  const logins = new Map<string, Login>();
  for (const name of new Set(pods.flatMap((pod) => clusterOf(pod) ?? []))) {
    const cluster = await kubectl.getIfAllowed<Cluster>(`clusters/${name}`);
    const [bootstrap] = Object.values(cluster?.spec?.bootstrap ?? {});
    logins.set(name, { secret: bootstrap?.secret?.name ?? `${name}-app`, database: bootstrap?.database });
  }
  return logins;
}

/** The entries of the Secret, as the variables in which clients look for a login. */
export function loginVariables({ database }: Login, entries: Readonly<Record<string, string>>): Record<string, string> {
  const { username, password, dbname } = entries;
  if (username === undefined || password === undefined) return {};
  return { POSTGRES_USER: username, POSTGRES_PASSWORD: password, POSTGRES_DB: database ?? dbname ?? username };
}
