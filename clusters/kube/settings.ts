/** What the containers get from the Secrets and ConfigMaps of their pods: variables, arguments and files. */
import { posix } from 'node:path';
import { secretsIn } from '../../src/internal.js';
import { allOf } from '../shared/async.js';
import { clusterOf, loginsOf, loginVariables, type Login } from './cloudnative-pg.js';
import { isRefused, type Kubectl } from './kubectl.js';
import type { Container, Pod, Ref, Variable } from './objects.js';

/** Such as `secrets/db` or `configmaps/db`. */
type Resource = `${'secrets' | 'configmaps'}/${string}`;
type Entries = Readonly<Record<string, string>>;

interface Source extends Omit<Ref, 'name'> {
  readonly resource: Resource;
}

/** Every pod has this mount, which says nothing about its program. */
const SERVICE_ACCOUNT = '/var/run/secrets/kubernetes.io/';
/** Kubernetes replaces `$(NAME)` with an earlier variable, and `$$` with `$`. */
const REFERENCE = /\$\$|\$\(([^)]*)\)/g;

export class Settings {
  private constructor(
    /** The entries of each Secret and ConfigMap. They are undefined if the user may not read it. */
    readonly sources: ReadonlyMap<Resource, Entries | undefined>,
    /** The logins that an operator keeps, by the name of its resource. */
    readonly logins: ReadonlyMap<string, Login>,
  ) {}

  static async read(kubectl: Kubectl, pods: readonly Pod[]): Promise<Settings> {
    const used = pods.flatMap((pod) => pod.spec.containers.flatMap((container) => sourcesOf(pod, container)));
    const logins = await loginsOf(kubectl, pods);
    const ofLogins = [...logins.values()].map(({ secret }): Resource => `secrets/${secret}`);
    const resources = [...new Set([...used.map(({ resource }) => resource), ...ofLogins])];
    const read = resources.map(async (resource) => [resource, await entriesOf(kubectl, resource)] as const);
    return new Settings(new Map(await allOf(read)), logins);
  }

  /** Everything in the Secrets that may be a password. */
  passwords(): readonly string[] {
    const secrets = [...this.sources].filter(([resource]) => resource.startsWith('secrets/'));
    const values = secrets.flatMap(([, entries = {}]) => Object.values(entries));
    return values.flatMap((value) => (value.trim().includes('\n') ? secretsIn(value) : [value, ...secretsIn(value)]));
  }

  /** The variables that the pod sets, and the login that its operator keeps. Those of the image are not known. */
  envOf(pod: Pod, { env = [], envFrom = [] }: Container): Entries {
    const variables = new Map(Object.entries(this.#loginOf(pod)));
    for (const { prefix = '', secretRef, configMapRef } of envFrom) {
      const entries = sourceOf(secretRef, configMapRef).flatMap((source) => Object.entries(this.#entries(source)));
      for (const [name, value] of entries) variables.set(prefix + name, value);
    }
    for (const variable of env) {
      const value = this.#valueOf(variable, pod, variables);
      if (value !== undefined) variables.set(variable.name, value);
    }
    return Object.fromEntries(variables);
  }

  argvOf(pod: Pod, container: Container): readonly string[] {
    const variables = new Map(Object.entries(this.envOf(pod, container)));
    return [...(container.command ?? []), ...(container.args ?? [])].map((word) => expanded(word, variables));
  }

  /** The text of each mounted file, by its path. */
  filesOf(pod: Pod, container: Container): Entries {
    const files = mountedSources(pod, container).flatMap(({ source, mountPath, subPath }) => {
      const entries = this.#entries(source);
      const items = source.items ?? Object.keys(entries).map((key) => ({ key, path: key }));
      return items.flatMap(({ key, path }) => {
        const text = entries[key];
        if (text === undefined || (subPath !== undefined && subPath !== path)) return [];
        return [[subPath === undefined ? posix.join(mountPath, path) : mountPath, text] as const];
      });
    });
    return Object.fromEntries(files);
  }

  #loginOf(pod: Pod): Entries {
    const login = this.logins.get(clusterOf(pod) ?? '');
    return login === undefined ? {} : loginVariables(login, this.#entries({ resource: `secrets/${login.secret}` }));
  }

  #entries({ resource }: Source): Entries {
    return this.sources.get(resource) ?? {};
  }

  #valueOf({ value = '', valueFrom }: Variable, pod: Pod, earlier: ReadonlyMap<string, string>): string | undefined {
    if (valueFrom === undefined) return expanded(value, earlier);
    const [source] = sourceOf(valueFrom.secretKeyRef, valueFrom.configMapKeyRef);
    if (source !== undefined) return this.#entries(source)[source.key ?? ''];
    const { name, namespace } = pod.metadata;
    const fields = { 'metadata.name': name, 'metadata.namespace': namespace, 'status.podIP': pod.status.podIP };
    return new Map(Object.entries(fields)).get(valueFrom.fieldRef?.fieldPath ?? '');
  }
}

function expanded(text: string, variables: ReadonlyMap<string, string>): string {
  return text.replace(REFERENCE, (whole, name?: string) => (name === undefined ? '$' : (variables.get(name) ?? whole)));
}

function sourceOf(secret: Ref | undefined, configMap: Ref | undefined): readonly Source[] {
  if (secret !== undefined) return [{ ...secret, resource: `secrets/${secret.name}` }];
  return configMap === undefined ? [] : [{ ...configMap, resource: `configmaps/${configMap.name}` }];
}

function sourcesOf(pod: Pod, container: Container): readonly Source[] {
  const { env = [], envFrom = [] } = container;
  return [
    ...env.flatMap(({ valueFrom }) => sourceOf(valueFrom?.secretKeyRef, valueFrom?.configMapKeyRef)),
    ...envFrom.flatMap(({ secretRef, configMapRef }) => sourceOf(secretRef, configMapRef)),
    ...mountedSources(pod, container).map(({ source }) => source),
  ];
}

function mountedSources({ spec }: Pod, { volumeMounts = [] }: Container) {
  return volumeMounts
    .filter(({ mountPath }) => !mountPath.startsWith(SERVICE_ACCOUNT))
    .flatMap((mount) => {
      const { secret, configMap, projected } = spec.volumes?.find(({ name }) => name === mount.name) ?? {};
      const direct = sourceOf(secret && { name: secret.secretName, items: secret.items }, configMap);
      const combined = projected?.sources?.flatMap((each) => sourceOf(each.secret, each.configMap)) ?? [];
      return [...direct, ...combined].map((source) => ({ ...mount, source }));
    });
}

async function entriesOf(kubectl: Kubectl, resource: Resource): Promise<Entries | undefined> {
  try {
    const { data = {} } = await kubectl.get<{ readonly data?: Entries }>(resource);
    if (resource.startsWith('configmaps/')) return data;
    return Object.fromEntries(Object.entries(data).map(([key, value]) => [key, String(Buffer.from(value, 'base64'))]));
  } catch (error) {
    if (isRefused(error, 'Forbidden')) return undefined;
    // A pod may name an optional one that does not exist.
    if (isRefused(error, 'NotFound')) return {};
    throw error;
  }
}
