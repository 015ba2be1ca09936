import type { GroupDataNote, GroupsNote } from '../../../../src/history/notes.js';
import { compareNames, firstGroups, MAX_GROUPS, viewsByGroup } from '../../../../src/plugin/statuses.js';
import type { GroupStatus, NodeStatus } from '../../../../src/plugin/system.js';
import { showCount } from '../../../../src/text.js';
import type { Clock } from '../../../../src/time/clock.js';
import { DataGauges } from './data-gauges.js';
import { Leadership, type LeaderNotes } from './leadership.js';

export interface GroupNotes extends LeaderNotes {
  groups?(note: GroupsNote): void;
}

interface Group {
  readonly members: Set<string>;
  readonly leadership: Leadership;
  readonly gauges: DataGauges;
}

/** Follows the members, the leader and the data of each group that the nodes report. */
export class GroupWatch {
  /** A group that loses its last member, as when two ranges merge, makes room for another. */
  readonly #groups = new Map<string, Group>();
  /** The most groups that one poll has shown. */
  #mostReported = 0;
  #isDuringLoad = true;

  constructor(
    private readonly clock: Clock,
    private readonly notes: GroupNotes,
  ) {}

  get hasSeenGroups(): boolean {
    return this.#mostReported > 0;
  }

  get leaderships(): readonly Leadership[] {
    return this.#current().map(([, { leadership }]) => leadership);
  }

  /** Takes the answers to one poll, by node. */
  observe(answers: ReadonlyMap<string, NodeStatus>): void {
    const reported = viewsByGroup(answers);
    this.#mostReported = Math.max(this.#mostReported, reported.size);
    const polls = this.#toFollow(reported).map(([name, group]) => {
      const views = reported.get(name) ?? new Map<string, GroupStatus>();
      const left = [...group.members].filter((node) => answers.has(node) && !views.has(node));
      const joined = [...views.keys()].filter((node) => !group.members.has(node));
      return { group, views, left, joined };
    });
    for (const { group, left, joined } of polls) {
      for (const node of left) group.members.delete(node);
      for (const node of joined) group.members.add(node);
    }
    if (polls.some(({ left, joined }) => left.length + joined.length > 0)) this.#noteMembers();
    for (const { group, views, left } of polls) {
      // A node that has left a group no longer claims to lead it.
      group.leadership.observe(new Map([...views, ...left.map((node) => [node, {}] as const)]));
      group.gauges.observe([...views.values()], this.#isDuringLoad);
    }
  }

  endLoad(): void {
    this.#isDuringLoad = false;
  }

  /** Returns undefined if no group has gauges that tell. */
  data(): GroupDataNote | undefined {
    const known = [...this.#groups].flatMap(([name, { gauges }]) =>
      gauges.hasData === undefined ? [] : [[name, gauges.hasData] as const],
    );
    return known.length === 0 ? undefined : Object.fromEntries(known);
  }

  /** Returns a warning with a remedy if there were more groups than the monitor follows. */
  excess(): string | undefined {
    if (this.#mostReported <= MAX_GROUPS) return undefined;
    return (
      `status reported ${showCount(this.#mostReported)} groups, and only the first ${MAX_GROUPS} by name were ` +
      'followed; return only the groups that hold the data of the test'
    );
  }

  /** The groups that have members. */
  #current(): readonly (readonly [string, Group])[] {
    return [...this.#groups].filter(([, { members }]) => members.size > 0);
  }

  /** Returns the current groups, and as many of the others in a poll as there is room for. */
  #toFollow(reported: ReadonlyMap<string, unknown>): readonly (readonly [string, Group])[] {
    const followed = new Map(this.#current());
    const room = MAX_GROUPS - followed.size;
    const others = [...reported.keys()].filter((name) => !followed.has(name));
    if (room > 0) for (const name of firstGroups(others, room)) followed.set(name, this.#groupNamed(name));
    return [...followed];
  }

  #groupNamed(name: string): Group {
    const group = this.#groups.get(name) ?? {
      members: new Set(),
      leadership: new Leadership(this.clock, this.notes, name),
      gauges: new DataGauges(),
    };
    this.#groups.set(name, group);
    return group;
  }

  #noteMembers(): void {
    const groups = this.#current().map(([name, { members }]) => [name, [...members].sort(compareNames)] as const);
    if (groups.length > 0) this.notes.groups?.(Object.fromEntries(groups.sort(([a], [b]) => compareNames(a, b))));
  }
}
