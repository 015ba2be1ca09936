/** The output of `docker compose config`. Every literal `$` in it is doubled. It contains passwords: never store it. */
export interface ComposeFile {
  name?: string;
  services: Record<string, Service>;
  networks?: Record<string, Resource>;
  volumes?: Record<string, Resource>;
  configs?: Record<string, Resource>;
  secrets?: Record<string, Resource>;
}

export interface Resource {
  [key: string]: unknown;
  name?: string;
  driver?: string;
  driver_opts?: Record<string, string>;
}

export interface Service {
  [key: string]: unknown;
  image?: string;
  build?: Build;
  entrypoint?: string[] | null;
  command?: string[] | null;
  environment?: Record<string, string | null>;
  container_name?: string;
  hostname?: string;
  labels?: Record<string, string>;
  networks?: Record<string, Attachment | null>;
  network_mode?: string;
  links?: string[];
  extra_hosts?: string[];
  sysctls?: Record<string, string>;
  ports?: { [key: string]: unknown; target: number; protocol?: string }[];
  expose?: string[];
  volumes?: Mount[];
  volumes_from?: string[];
  tmpfs?: string[];
  user?: string;
  working_dir?: string;
  configs?: { source: string; target?: string; mode?: number }[];
  secrets?: { source: string; target?: string }[];
  read_only?: boolean;
  cap_add?: string[];
  security_opt?: string[];
  pid?: string;
  ipc?: string;
  restart?: string;
  scale?: number;
  deploy?: { replicas?: number; resources?: { limits?: Record<string, unknown> } };
  depends_on?: Record<string, { condition: string; required?: boolean }>;
  healthcheck?: { test?: string[]; disable?: boolean; interval?: string; start_period?: string; retries?: number };
  pre_start?: Hook[];
  post_start?: Record<string, unknown>[];
  /** The service whose network it shares in the original, if the copy gives it one of its own. */
  'x-neighbor'?: string;
}

export interface Build {
  [key: string]: unknown;
  context?: string;
  dockerfile?: string;
  dockerfile_inline?: string;
  args?: Record<string, string | null>;
  target?: string;
  additional_contexts?: Record<string, string>;
}

/** A container that runs to its end before a service starts. */
export interface Hook extends Pick<
  Service,
  'image' | 'entrypoint' | 'command' | 'environment' | 'user' | 'working_dir'
> {
  privileged?: boolean;
  per_replica?: boolean;
}

export interface Attachment {
  [key: string]: unknown;
  aliases?: readonly string[];
  ipv4_address?: string;
  ipv6_address?: string;
}

export interface Mount {
  [key: string]: unknown;
  type: string;
  source?: string;
  target: string;
  read_only?: boolean;
  bind?: { selinux?: string };
  /** Marks the read-only mount of a file that the copy replaces with its own, and gives the access to that. */
  'x-copy'?: 'ro' | 'rw';
}

/** What an image contributes to a service. */
export interface ImageFacts {
  readonly entrypoint: readonly string[];
  readonly command: readonly string[];
  readonly volumes: readonly string[];
  /** Such as `5432/tcp`. */
  readonly exposed: readonly string[];
  /** The time that its HEALTHCHECK allows for a start. */
  readonly startMs?: number;
  readonly env?: Readonly<Record<string, string | undefined>>;
  readonly workingDir?: string | undefined;
}

/** The source of a bind mount. `empty` includes missing and unreadable folders; `special` is a socket or device. */
export type HostPath =
  | { readonly kind: 'empty' | 'special' }
  | { readonly kind: 'folder'; readonly isSmall?: boolean }
  /** Only small text files have `text`. */
  | { readonly kind: 'file'; readonly mode: number; readonly isSmall?: boolean; readonly text?: string };

/** A variable that Compose has left empty. */
export interface Blank {
  readonly name: string;
  readonly isSecret: boolean;
  /** Empty if it is not known which services use it. */
  readonly services: readonly string[];
  /** Says what is wrong if it is not simply unset. */
  readonly sentence?: string;
}

export interface Profiled {
  readonly name: string;
  readonly image: string;
  readonly profile: string;
}

/** Everything that a copy is made from. */
export interface Project {
  readonly name: string;
  readonly directory: string;
  readonly file: ComposeFile;
  readonly blanks?: readonly Blank[];
  /** Those in the project's variables. */
  readonly passwords?: readonly string[];
  /** The services whose profiles are not enabled. `file` does not have them. */
  readonly disabled?: readonly Profiled[];
  /** By service. */
  readonly images: Readonly<Record<string, ImageFacts>>;
  /** For each image of the user's that has a `build`, the one that faultline has built in its place. */
  readonly built?: Readonly<Record<string, string>>;
  /** By the `source` of the bind mounts. */
  readonly paths: Readonly<Record<string, HostPath>>;
}

export const escaped = (text: string): string => text.replaceAll('$', () => '$$');
export const unescaped = (text: string): string => text.replaceAll('$$', '$');
export const replicasOf = (service: Service): number => service.deploy?.replicas ?? service.scale ?? 1;

/** The paths under `tmpfs`, without their options. */
export const tmpfsOf = ({ tmpfs = [] }: Service): string[] => tmpfs.map((entry) => entry.replace(/:.*/, ''));

/** The `db` of `service:db`. */
export const serviceIn = (mode: string | undefined): string | undefined => /^service:(.+)/.exec(mode ?? '')?.[1];

/** Whether the engine restarts it even after it has ended without an error. */
export const alwaysRestarts = ({ restart }: Service): boolean => restart === 'always' || restart === 'unless-stopped';

export const hasOwnNetwork = ({ network_mode: mode }: Service): boolean =>
  mode !== 'none' && mode?.startsWith('service:') !== true;

/** The services whose namespaces or volumes this one uses. */
export function partnersOf({ network_mode, pid, ipc, volumes_from = [] }: Service): string[] {
  const owners = [network_mode, pid, ipc].flatMap((mode) => serviceIn(mode) ?? []);
  return [...owners, ...volumes_from.map((from) => from.replace(/:.*/, ''))];
}

/** The services that must exist before this one can start. */
export function dependenciesOf(service: Service): string[] {
  return [...Object.keys(service.depends_on ?? {}), ...partnersOf(service)];
}

/** These services and all that they depend on, directly or through others. */
export function withDependencies(names: Iterable<string>, directOf: (name: string) => Iterable<string>): Set<string> {
  const all = new Set(names);
  // The loop also visits the entries that it adds.
  for (const name of all) for (const other of directOf(name)) all.add(other);
  return all;
}

/** Returns `name`, with a suffix if that name is taken. */
export function freeName(name: string, taken: object): string {
  return Object.hasOwn(taken, name) ? freeName(`${name}-copy`, taken) : name;
}

/** The image that Compose would run. */
export function usersImageOf(project: Project, service: string): string {
  return project.file.services[service]?.image ?? `${project.name}-${service}`;
}

/** The image that a copy runs. */
export function imageOf(project: Project, service: string): string {
  const image = usersImageOf(project, service);
  return project.built?.[image] ?? image;
}
