import type { ClusterCapability } from './capability.js';

/** Whether a host supports a capability, with either the mechanism, or the reason it does not and a remedy. */
export type Support =
  | {
      readonly ok: true;
      readonly by: string;
      /** Set if clock faults reach only programs that use the C library here. It gives the reason. */
      readonly libcOnly?: string;
      /** For `links`: true if they honor `LinkFault.hold`, which steered elections need. Otherwise the reason. */
      readonly holds?: true | { readonly why: string; readonly remedy?: string };
      /** For `link-delay`: true if the links honor `LinkFault.messages`. Otherwise the reason. */
      readonly hitsMessages?: true | { readonly why: string; readonly remedy?: string };
      /** For `terminate`: true if the nodes are pods that may be evicted, or why these pods may not. */
      readonly evicts?: true | { readonly why: string; readonly remedy?: string };
    }
  | {
      readonly ok: false;
      readonly why: string;
      readonly remedy?: string;
      /** Set if the host may well support it, but only an examination with `prepare` can tell. */
      readonly isUnchecked?: true;
    };

/** A fact about a host that is worth knowing before a run. */
export interface HostFact {
  /** The subject, such as `engine`, `memory` or `node image`. */
  readonly what: string;
  readonly ok: boolean;
  readonly detail: string;
  readonly remedy?: string;
}

/** The result of examining the host on which nodes would run. */
export interface HostReport {
  readonly provider: string;
  readonly facts: readonly HostFact[];
  /** One entry for each capability that comes from the cluster rather than the system. */
  readonly capabilities: ReadonlyMap<ClusterCapability, Support>;
  /** Set if a system with `readsClockFile` gets clock faults here, even without the capability `clock`. */
  readonly offersClockFile?: boolean;
}
