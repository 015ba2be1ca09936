import { createHash } from 'node:crypto';

/**
 * The packages that helpers need on a node: tools for packet rules, queues and processes, the fake clock, system call
 * injection, Python for the packet queue, and the libraries that node links to.
 */
export const PACKAGES: readonly string[] = [
  'iproute2',
  'iptables',
  'libfaketime',
  'libstdc++6',
  'nftables',
  'procps',
  'python3-minimal',
  'strace',
];

/** The Debian release for both online and offline builds. */
export const SUITE = 'bookworm';

/** The parent image of an online build. */
export const ONLINE_FROM = 'node:26-bookworm-slim';

/** Every image that faultline makes carries this label: `base` or `node`. */
export const IMAGE_LABEL = 'faultline.image';

/**
 * The labels of a base image: its extra packages for systems, separated by spaces, and the tag of the same base without
 * them.
 */
const PACKAGES_LABEL = 'faultline.packages';
export const PLAIN_LABEL = 'faultline.plain';

export const BASE_REPOSITORY = 'faultline/base';
export const NODE_REPOSITORY = 'faultline/node';

/** How to build a base image. The tag is a hash of all inputs. */
export interface BaseRecipe {
  readonly way: 'online' | 'offline';
  readonly tag: string;
  /** The Dockerfile (online) or the arguments of mmdebstrap (offline). */
  readonly text: string;
  readonly labels: Readonly<Record<string, string>>;
}

/** Debian packages on top of the official node image. `extra` lists packages for systems under test. */
export function onlineBase(architecture: string, extra: readonly string[] = []): BaseRecipe {
  const textWith = (packages: readonly string[]): string =>
    [
      `FROM ${ONLINE_FROM}`,
      `RUN apt-get update \\`,
      ` && apt-get install -y --no-install-recommends ${[...PACKAGES, ...packages].join(' ')} \\`,
      ' && rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin',
      '',
    ].join('\n');
  return recipeOf('online', extra, textWith, architecture);
}

/** A locally bootstrapped Debian with this machine's node binary, whose hash is `nodeHash`. */
export function offlineBase(architecture: string, nodeHash: string, extra: readonly string[] = []): BaseRecipe {
  return recipeOf('offline', extra, (packages) => debianArguments(packages).join('\n'), architecture, nodeHash);
}

function recipeOf(
  way: BaseRecipe['way'],
  extra: readonly string[],
  textWith: (packages: readonly string[]) => string,
  architecture: string,
  ...rest: readonly string[]
): BaseRecipe {
  const packages = [...new Set(extra)].sort();
  const tagWith = (some: readonly string[]): string =>
    `${BASE_REPOSITORY}:${shortHash([way, architecture, textWith(some), ...rest])}`;
  return {
    way,
    tag: tagWith(packages),
    text: textWith(packages),
    labels: { [IMAGE_LABEL]: 'base', [PLAIN_LABEL]: tagWith([]), [PACKAGES_LABEL]: packages.join(' ') },
  };
}

/** Formats a Dockerfile LABEL instruction. */
export function labelLine(labels: Readonly<Record<string, string>>): string {
  return `LABEL ${Object.entries(labels)
    .map(([name, value]) => `${name}=${JSON.stringify(value)}`)
    .join(' ')}`;
}

/** Whether an image with these labels has everything that a base of this recipe has. */
export function isAsGood(
  labels: Readonly<Record<string, string>>,
  { labels: required }: Pick<BaseRecipe, 'labels'>,
): boolean {
  const has = packagesIn(labels);
  return (
    [IMAGE_LABEL, PLAIN_LABEL].every((name) => labels[name] === required[name]) &&
    packagesIn(required).every((name) => has.includes(name))
  );
}

/** The extra packages listed in an image's labels. */
export function packagesIn(labels: Readonly<Record<string, string>>): readonly string[] {
  return (labels[PACKAGES_LABEL] ?? '').split(' ').filter((name) => name !== '');
}

/**
 * The arguments of mmdebstrap, without the hooks and the file to write. Manuals and translations are left out,
 * copyrights are kept.
 */
export function debianArguments(extra: readonly string[] = []): readonly string[] {
  return [
    '--variant=minbase',
    `--include=${[...PACKAGES, ...extra].join(',')}`,
    '--aptopt=Acquire::Languages "none"',
    '--dpkgopt=path-exclude=/usr/share/man/*',
    '--dpkgopt=path-exclude=/usr/share/locale/*',
    '--dpkgopt=path-exclude=/usr/share/doc/*',
    '--dpkgopt=path-include=/usr/share/doc/*/copyright',
  ];
}

/**
 * The Dockerfile of the node image, which adds the compiled programs to a base. It runs each tool once, so that a
 * broken tool fails the build instead of a run.
 */
export function nodeDockerfile(baseTag: string): string {
  return [
    `FROM ${baseTag}`,
    'RUN node --version && nft --version && iptables --version && ip -Version && ps --version && python3 --version ' +
      '&& strace --version && ls /usr/lib/*/faketime/libfaketime.so.1',
    'COPY faultline/ /opt/faultline/',
    `LABEL ${IMAGE_LABEL}=node`,
    'CMD ["node"]',
    '',
  ].join('\n');
}

/** The tag of the node image for a base and a hash of the program files. */
export function nodeTag(baseTag: string, filesHash: string): string {
  return `${NODE_REPOSITORY}:${shortHash([nodeDockerfile(baseTag), filesHash])}`;
}

/** The first 16 hex digits of a SHA-256 of texts; ['ab', 'c'] and ['a', 'bc'] differ. */
export function shortHash(texts: readonly string[]): string {
  return createHash('sha256').update(JSON.stringify(texts)).digest('hex').slice(0, 16);
}
