import type { Support } from './host-report.js';

/** How local nodes are connected: by real packets between network namespaces, or through TCP relays. */
export const LINK_MODES = ['packets', 'relays'] as const;
export type LinkMode = (typeof LINK_MODES)[number];

/** How to start a process. `env` is added to the current environment. */
export interface Launch {
  readonly argv: readonly [string, ...string[]];
  readonly env: Readonly<Record<string, string>>;
}

/** The additional methods of a provider that can put a run into private namespaces. */
export interface Namespaces {
  /** Tries once whether this machine allows them. */
  support(): Support;
  /**
   * Wraps a command so that it runs in new namespaces, where it can provision a cluster with `links: 'packets'`. It
   * inherits open files. When it ends, every process that it started ends too.
   */
  enclose(argv: Launch['argv']): Launch;
}
