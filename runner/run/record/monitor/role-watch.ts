import type { Role, RoleChange } from '../../../../src/history/notes.js';
import { claimsToLead } from '../../../../src/plugin/leaders.js';
import type { GroupStatus, NodeStatus } from '../../../../src/plugin/system.js';
import type { Clock } from '../../../../src/time/clock.js';
import { defined } from '../../../shared/defined.js';

const NO_ANSWER: Role = {};

interface Sighting {
  readonly role: Role;
  readonly seen: number;
}

/** Follows what each node says of its own role and term. Unlike `Leadership`, it does not decide who is right. */
export class RoleWatch {
  readonly #roles = new Map<string, Role>();
  /** When the latest of the finished polls began. */
  #polled: number | undefined;

  constructor(private readonly clock: Clock) {}

  beginPoll(): RolePoll {
    return new RolePoll(this.clock);
  }

  /** Returns the changes that a poll has found. */
  endPoll({ began, sightings }: RolePoll): readonly RoleChange[] {
    // Polls may overlap, and the answers to an earlier one are no news.
    if (began < (this.#polled ?? began)) return [];
    const after = this.#polled ?? began;
    this.#polled = began;
    const changes: RoleChange[] = [];
    for (const node of new Set([...this.#roles.keys(), ...sightings.keys()])) {
      const { role, seen } = sightings.get(node) ?? { role: NO_ANSWER, seen: this.clock.now() };
      if (isSame(role, this.#roles.get(node) ?? NO_ANSWER)) continue;
      this.#roles.set(node, role);
      changes.push({ node, after, seen, ...role });
    }
    return changes;
  }
}

/** Collects the roles that the answers to one poll show. */
export class RolePoll {
  readonly began: number;
  readonly sightings = new Map<string, Sighting>();

  constructor(private readonly clock: Clock) {
    this.began = clock.now();
  }

  /** A member of a single group has its role there. Of a member of several, only its role in the system is kept. */
  status(node: string, status: NodeStatus): void {
    const [only, ...others] = Object.entries(status.groups ?? {});
    const inGroup = only && others.length === 0 ? roleIn(node, only[1], only[0]) : undefined;
    const role = inGroup ?? roleIn(node, status);
    if (role !== undefined) this.sightings.set(node, { role, seen: this.clock.now() });
  }

  /** Takes whether `primaries` has named a node. That counts only if the node's own status has shown no role. */
  listed(node: string, leads: boolean): void {
    if (!this.sightings.has(node)) this.sightings.set(node, { role: { leads, listed: true }, seen: this.clock.now() });
  }
}

function roleIn(node: string, status: GroupStatus, group?: string): Role | undefined {
  const { role, term, leader } = status;
  if (role === undefined && term === undefined && leader === undefined) return undefined;
  // A node may keep a leader's role after it has heard of its successor.
  const leads = claimsToLead(node, status) || claimsToLead(node, defined({ role }));
  return { leads, ...defined({ role: textOf(role), term: textOf(term), group }) };
}

/** An adapter in JavaScript may report a number. */
function textOf(value: string | number | undefined): string | undefined {
  return value === undefined ? undefined : String(value);
}

function isSame(a: Role, b: Role): boolean {
  return a.leads === b.leads && a.role === b.role && a.term === b.term && a.group === b.group && a.listed === b.listed;
}
