import { failed, NS_PER_MS, type Clock, type Node } from '../../src/internal.js';
import type { Concerns } from './concerns.js';
import type { Connections, Hello } from './connections.js';

const FRESH_NS = 200 * NS_PER_MS;
const HELLO_MS = 2000;

type Role = (hello: Hello) => boolean;
const isPrimary: Role = ({ ismaster }) => ismaster;
const isDelayed: Role = ({ secondaryDelaySecs, slaveDelay }) => (secondaryDelaySecs ?? slaveDelay ?? 0) > 0;
const isSecondary: Role = (hello) => hello.secondary && !hello.hidden && !isDelayed(hello);
/** The roles that each preference accepts, the best first. */
const ROLES: Readonly<Record<Concerns['readPreference'], readonly Role[]>> = {
  primary: [isPrimary],
  primaryPreferred: [isPrimary, isSecondary],
  secondary: [isSecondary],
  secondaryPreferred: [isSecondary, isPrimary],
  nearest: [(hello) => isPrimary(hello) || isSecondary(hello)],
};

/** What each member last said about itself. Every use renews that in the background, so no client waits for it. */
export class Roles {
  readonly #views: readonly { readonly node: Node; hello?: Hello | undefined; dueNs: number }[];

  constructor(
    nodes: readonly Node[],
    private readonly connections: Pick<Connections, 'hello'>,
    private readonly clock: Clock,
  ) {
    this.#views = nodes.map((node) => ({ node, dueNs: 0 }));
  }

  /** The nodes that claim a role. Of several primaries, the newest comes first. */
  claiming(role = isPrimary): readonly Node[] {
    for (const view of this.#views.filter(({ dueNs }) => dueNs <= this.clock.now())) {
      view.dueNs = Infinity;
      void this.connections
        .hello(view.node, this.clock.within(HELLO_MS))
        .catch(() => undefined)
        .then((hello) => Object.assign(view, { hello, dueNs: this.clock.now() + FRESH_NS }));
    }
    return this.#views
      .flatMap(({ node, hello }) => (hello && role(hello) ? { node, term: hello.electionId } : []))
      .sort((a, b) => b.term.localeCompare(a.term, 'en'))
      .map(({ node }) => node);
  }

  /** A client trusts its own node first, even if that is deposed, like an application on its side of a partition. */
  select(preference: Concerns['readPreference'], home?: Node): Node {
    for (const role of ROLES[preference]) {
      const nodes = this.claiming(role);
      const found = nodes.find(({ name }) => name === home?.name) ?? nodes[0];
      if (found !== undefined) return found;
    }
    throw preference === 'primary'
      ? failed('no-primary', 'no member is the primary')
      : failed('no-member', `no member fits the read preference ${preference}`);
  }
}
