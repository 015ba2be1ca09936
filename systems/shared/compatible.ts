/**
 * Products that speak the protocol of a known database, but have other settings and guarantees. The known database's
 * client works on them. Nothing that faultline knows about the original does.
 */
import { z } from 'zod';
import { NeedsClient, type Node } from '../../src/internal.js';

/** A row in the table of a protocol. */
export interface Product {
  readonly name: string;
  /** Matches what a server says about itself. A group captures the version. */
  readonly pattern: RegExp;
  /** What a run with the original's client does not test, as a sentence. */
  readonly untested?: string;
}

/** The product that the nodes run, as a plan stores it. */
export const compatibleSchema = z.object({
  name: z.string(),
  version: z.string().exactOptional(),
  untested: z.string().exactOptional(),
});
export type Compatible = z.infer<typeof compatibleSchema>;

/** Returns the first of the products that matches a server's description of itself. */
export function identify(products: readonly Product[], description: string): Compatible | undefined {
  const product = products.find(({ pattern }) => pattern.test(description));
  if (product === undefined) return undefined;
  const { name, pattern, untested } = product;
  const version = pattern.exec(description)?.slice(1).find(Boolean);
  return { name, ...(version !== undefined && { version }), ...(untested !== undefined && { untested }) };
}

const STORED_IN = 'The data is in';

/** The `untested` of a product whose clients connect to a stateless front end. */
export function storedIn(storage: string): string {
  return `${STORED_IN} ${storage}, which gets faults only if a client file lists it in withoutClients.`;
}

/** The product without its `untested`, if that is about storage and the storage is among the nodes. */
export function testedWith(nodes: readonly Node[], compatible: Compatible): Compatible {
  const { untested, ...rest } = compatible;
  const hasStorage = nodes.some(({ instance }) => instance?.hasClients === false && instance.isStateless !== true);
  return hasStorage && untested?.startsWith(STORED_IN) === true ? rest : compatible;
}

export function titleOf({ name, version }: Compatible): string {
  return version === undefined ? name : `${name} ${version}`;
}

/** `shape` describes the nodes, and `original` is the database whose protocol they speak. */
export function compatibleSummary(compatible: Compatible, shape: string, original: string): string {
  const caveat =
    `It speaks the protocol of ${original}, but faultline does not know its settings, ` +
    'so each operation must be linearizable unless --promise says less.';
  return [`${titleOf(compatible)}, ${shape}.`, caveat, compatible.untested].filter(Boolean).join(' ');
}

/** The nodes may be one consistent database, replicas that resolve conflicts later, or unrelated. The user must say. */
export function severalWriters(compatible: Compatible, count: number, client: string): NeedsClient {
  const message = `${count} nodes of ${titleOf(compatible)} accept writes, and their guarantees are unknown`;
  const hint =
    `If they are one database, add --client ${client}, and --promise unless it is linearizable. ` +
    'Otherwise choose the nodes with --service or --at, or write a client file (--client client.mjs).';
  return new NeedsClient(message, hint);
}

/** The `onlyIfNamed` of faults that a product may not be meant to survive. */
export function unknownSurvival({ name }: Compatible, faults: readonly string[]): Readonly<Record<string, string>> {
  const why = `faultline does not know whether ${name} is meant to keep its data through this`;
  return Object.fromEntries(faults.map((fault) => [fault, why]));
}

/** The advice after a valid run. It replaces the usual one, because the gap matters more. */
export function untestedAdvice(compatible: Compatible | undefined): Readonly<Record<string, string>> {
  return compatible?.untested === undefined ? {} : { valid: compatible.untested };
}
