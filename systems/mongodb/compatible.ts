/** Servers that speak the protocol of MongoDB, but have neither its replica sets nor its read and write concerns. */
import { identify, storedIn, type Compatible, type Product } from '../shared/compatible.js';

/** The patterns match the JSON of the replies to `isMaster` and `buildInfo`. */
const PRODUCTS: readonly Product[] = [
  {
    name: 'FerretDB',
    pattern: /"ferretdb(?:Version":"v?([\d.]*)|":\{"version":"v?([\d.]*))/,
    untested: storedIn('PostgreSQL'),
  },
  { name: 'DocumentDB', pattern: /"documentdb_versions":\[(?:"([\d.]+))?/ },
  // MongoDB's own driver also knows these two only by their hosts.
  { name: 'Amazon DocumentDB', pattern: /\.docdb(?:-elastic)?\.amazonaws\.com\b/ },
  { name: 'Azure Cosmos DB', pattern: /\.cosmos\.azure\.com\b/ },
];

/** `answers` are the replies of a server, and the address at which it was asked. */
export function compatibleOf(answers: readonly unknown[]): Compatible | undefined {
  return identify(PRODUCTS, JSON.stringify(answers));
}
