import { z } from 'zod';

const names = z.array(z.string()).readonly();

const instanceSchema = z.object({
  service: z.string(),
  label: z.string(),
  hasClients: z.boolean(),
  tier: z.string().exactOptional(),
  isStateless: z.literal(true).exactOptional(),
  isImplied: z.literal(true).exactOptional(),
  isBehindProxy: z.literal(true).exactOptional(),
  hasHttpPort: z.literal(true).exactOptional(),
  isAddressed: z.literal(true).exactOptional(),
  isOutside: z.literal(true).exactOptional(),
  whyNotStopped: z.string().exactOptional(),
  operator: z.string().exactOptional(),
  tmpfs: names.exactOptional(),
});

/** What faultline found out about the system of --compose, --attach, --kube or --at. It contains no password. */
export const deployedSchema = z.object({
  /** The project, or else the database or the client file. */
  name: z.string(),
  deployment: z.object({
    compose: names.exactOptional(),
    attach: z.string().exactOptional(),
    kube: z.string().exactOptional(),
    helperImage: z.string().exactOptional(),
    server: z.string().exactOptional(),
    at: names.exactOptional(),
    start: z.string().exactOptional(),
    startIn: z.string().exactOptional(),
    pull: z.enum(['missing', 'never']).exactOptional(),
    service: names.exactOptional(),
    nodes: names.exactOptional(),
    withoutClients: names.exactOptional(),
    port: z.int().exactOptional(),
    ports: z.record(z.string(), z.int()).exactOptional(),
    leaveOut: names.exactOptional(),
    alsoStart: names.exactOptional(),
    internet: z.boolean().exactOptional(),
    isApplication: z.boolean().exactOptional(),
    neverKill: names.exactOptional(),
    alsoKill: names.exactOptional(),
    outside: z.record(z.string(), z.int()).exactOptional(),
    addressed: names.exactOptional(),
  }),
  /** What n1, n2 and so on stand for. */
  instances: z.array(instanceSchema).readonly(),
  /** The services that use the nodes and are not started, such as the application of a database. */
  unstartedUsers: names.exactOptional(),
  /** The time that the health checks allow for a start, in milliseconds. */
  startMs: z.number().exactOptional(),
  /** What may be wrong with the project, such as an unset password. */
  caveat: z.string().exactOptional(),
  /** The known database and its settings, if there is no client file. */
  database: z
    .object({ name: z.string(), summary: z.string(), settings: z.record(z.string(), z.unknown()) })
    .exactOptional(),
  /** The faults that run only on request and were not requested by name, as `nemesis/kind`. */
  spared: names,
  /** The faults that run only because their kind was requested by name, if any. */
  unspared: names.exactOptional(),
  /** Set if the options ask for steered elections, and no client file has a `status` for them. */
  steered: z.literal(true).exactOptional(),
});

export type StoredDeployed = z.infer<typeof deployedSchema>;

/** Unless this fault is spared, a copy has a small disk in memory, on which a database may behave differently. */
export const FULL_DISK = 'disk/full-disk';

const productSchema = z.object({ transactions: z.object({ product: z.string() }) });

/** What to call the system of a run. The client that is named after MariaDB also tests MySQL, for example. */
export function systemName({ system, deployed }: { system: string; deployed?: StoredDeployed | undefined }): string {
  const product = productSchema.safeParse(deployed?.database?.settings).data?.transactions.product;
  return product === undefined || product.toLowerCase().startsWith(system) ? system : product;
}

/** "n1 = db, n2 = replica" */
export function nodesText({ instances }: StoredDeployed): string {
  return instances.map(({ label }, i) => `n${i + 1} = ${label}`).join(', ');
}
