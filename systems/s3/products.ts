/** What differs between the products that speak S3. */
import type { DatabaseHints, Node, TierHints } from '../../src/internal.js';
import { flag, isContainer } from '../deployed.js';

export const SOME_STORE = 'An S3 store';
export const AMAZON = 'Amazon S3';

/** Each pattern matches a word of the header `Server`, of an error, or of a container's image or program. */
const PRODUCTS: Readonly<Record<string, RegExp>> = {
  MinIO: /\bminio\b/i,
  SeaweedFS: /\b(seaweedfs|weed)\b/i,
  Garage: /\bgarage\b/i,
  Ceph: /\b(ceph|radosgw)\b/i,
  RustFS: /\brustfs\b/i,
  'Versity Gateway': /\bversitygw\b/i,
  [AMAZON]: /\bAmazonS3\b/,
};

/** The first text that names a product decides. */
export function productIn(texts: readonly string[]): string {
  const named = texts.flatMap((text) => Object.keys(PRODUCTS).filter((name) => PRODUCTS[name]?.test(text)));
  return named[0] ?? SOME_STORE;
}

/** The official image of SeaweedFS leaves out the program's name. */
const weed = (rest: string): RegExp => new RegExp(String.raw`^(weed( -\S+)* )?${rest}`);

const TIERS: readonly TierHints[] = [
  {
    name: 'minio',
    command: /^minio\b/,
    port: 9000,
    portVariables: ['--address', 'MINIO_API_PORT_NUMBER'],
    hasClients: true,
  },
  { name: 'garage', command: /^garage\b/, port: 3900, portVariables: ['api_bind_addr'], hasClients: true },
  {
    name: 'rustfs',
    command: /^rustfs\b/,
    port: 9000,
    portVariables: ['--address', 'RUSTFS_ADDRESS'],
    hasClients: true,
  },
  { name: 'versitygw', command: /^versitygw\b/, port: 7070, portVariables: ['VGW_PORT'], hasClients: true },
  { name: 's3', command: weed('s3\\b'), port: 8333, portVariables: ['-port'], hasClients: true, isStateless: true },
  {
    name: 'seaweedfs',
    command: weed(String.raw`(mini\b|(server|filer)\b.* -s3(=true)?( |$))`),
    port: 8333,
    portVariables: ['-s3.port'],
    hasClients: true,
  },
  { name: 'filer', command: weed('filer\\b'), port: 8888, portVariables: ['-port'] },
  { name: 'volume', command: weed('volume\\b'), port: 8080, portVariables: ['-port'] },
  { name: 'master', command: weed('(master|server)\\b'), port: 9333, portVariables: ['-port', '-master.port'] },
];

export const HINTS: DatabaseHints = {
  name: 's3',
  port: 9000,
  hasCommonPort: true,
  imageWords: ['minio', 'garage', 'seaweedfs', 'weed', 'rustfs', 'versitygw'],
  serverCommand: /^(minio server|garage( \S+)* server|weed( -\S+)* (s3|filer|volume|master|server|mini))\b/,
  toolCommand: /\bmc (alias|config|mb|admin)\b|\bgarage (layout|bucket|key|node)\b|\bweed shell\b/,
  dataVariables: ['-dir', '-mdir'],
  dataFolders: ['/data', '/var/lib/garage', '/bitnami/minio/data'],
  tiers: TIERS,
  rank: 130,
  isLastResort: true,
};

const GARAGE_SYNCS = ['metadata_fsync', 'data_fsync'];

/** Why a product may lose acknowledged writes at a power failure, or null if that is not known. */
export async function powerRisk(product: string, nodes: readonly Node[]): Promise<string | null> {
  if (product === 'SeaweedFS') return 'SeaweedFS acknowledges writes before it has synced them.';
  if (product !== 'Garage') return null;
  const configurations = await Promise.all(nodes.map(garageConfiguration));
  const isSet = (name: string): boolean =>
    configurations.every((text) => new RegExp(String.raw`^\s*${name}\s*=\s*true\b`, 'm').test(text));
  if (GARAGE_SYNCS.every(isSet)) return 'even with metadata_fsync, a Garage node may lose its last commit.';
  const settings = GARAGE_SYNCS.map((name) => `${name} = true`).join(' and ');
  return `Garage acknowledges writes before it has synced them. To lose only the last commit, set ${settings}.`;
}

async function garageConfiguration(node: Node): Promise<string> {
  if (!isContainer(node)) return '';
  const path = (await flag(node, '-c', '--config')) ?? node.instance?.env['GARAGE_CONFIG_FILE'] ?? '/etc/garage.toml';
  return (await node.instance?.readFile?.(path).catch(() => '')) ?? '';
}
