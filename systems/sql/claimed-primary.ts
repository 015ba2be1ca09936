import { NS_PER_S, type Node } from '../../src/internal.js';
import type { Claim } from './client.js';

/** How long a primary that no client hears from outranks one with an older term. */
const CLAIM_NS = 60 * NS_PER_S;

/** The node that is the primary, as far as the clients have heard. */
export class ClaimedPrimary {
  #leading: Claim | undefined;
  /** Whether that node has stopped answering as the primary. Its term still counts. */
  #isMissing = false;

  /** A deposed primary may not know it yet. Its claim must not count as another failover. */
  hear(claim: Claim): void {
    const hasLatestTerm = claim.term >= (this.#leading?.term ?? 0);
    const hasLeaderGoneSilent = Math.abs(claim.timeNs - (this.#leading?.timeNs ?? 0)) > CLAIM_NS;
    if (!hasLatestTerm && !hasLeaderGoneSilent) return;
    this.#leading = claim;
    this.#isMissing = false;
  }

  /** A client has asked these nodes in vain since `sinceNs`. It does not count if another client got through. */
  miss(nodes: readonly Node[], sinceNs: number): void {
    const leading = this.#leading;
    if (leading !== undefined && nodes.includes(leading.node) && leading.timeNs <= sinceNs) this.#isMissing = true;
  }

  names(): readonly string[] {
    return this.#leading === undefined || this.#isMissing ? [] : [this.#leading.node.name];
  }
}
