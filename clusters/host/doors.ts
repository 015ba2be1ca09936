import type { Source } from '../docker/compose/choose/source.js';
import { servicesOf } from '../docker/compose/choose/layout.js';
import { PRODUCTS, type Product } from './products.js';
import type { Variables } from './variables.js';

/** A port of a service in the copy, which the application reaches through a relay on this machine. */
export interface Door {
  /** Stands for the relay's port in a variable: `{db}`, or `{mail:8025}` for a service's further ports. */
  readonly placeholder: string;
  readonly service: string;
  readonly node: string;
  /** The port inside the container. */
  readonly port: number;
  /** The ports of this machine at which the compose file publishes it. */
  readonly published: readonly number[];
  /** Whether it is the port for the clients of a database or a broker. */
  readonly isDatabase: boolean;
  readonly product?: Product | undefined;
  readonly usualVariables: Variables;
}

/** The doors to the first container of each service that is a node. */
export function doorsOf({ project, deployment, layout }: Pick<Source, 'project' | 'deployment' | 'layout'>): Door[] {
  return servicesOf(project, deployment).flatMap(({ name: service, database, env, argv, published: targets }) => {
    const node = layout.nodes.find((one) => one.service === service);
    if (node === undefined) return [];
    const mappings = project.file.services[service]?.ports ?? [];
    const doorAt = (port: number): Door => {
      const isMain = port === node.port;
      const placeholder = isMain ? `{${service}}` : `{${service}:${port}}`;
      const isDatabase = isMain && database !== undefined;
      const product = isDatabase ? PRODUCTS.find(({ name }) => name.test(database.name)) : undefined;
      const hostPorts = mappings.filter(({ target }) => target === port).map((mapping) => Number(mapping['published']));
      const published = hostPorts.filter((hostPort) => hostPort > 0);
      const usualVariables = product?.usualVariables(placeholder, filled(env), argv) ?? {};
      return { placeholder, service, node: node.name, port, published, isDatabase, product, usualVariables };
    };
    return [...new Set([node.port, ...targets])].filter((port) => port > 0).map(doorAt);
  });
}

function filled(env: Readonly<Record<string, string | undefined>>): Variables {
  return Object.fromEntries(Object.entries(env).flatMap(([name, value]) => (value ? [[name, value]] : [])));
}

/** Puts the ports of the relays in the place of their placeholders. */
export function withPorts(text: string, ports: ReadonlyMap<Door, number>): string {
  return [...ports].reduce((rest, [{ placeholder }, port]) => rest.replaceAll(placeholder, String(port)), text);
}

export function howToRedirect({ placeholder }: Door): string {
  return `Let it read the address from a variable, as with: export const startEnv = { DB_PORT: '${placeholder}' };`;
}
