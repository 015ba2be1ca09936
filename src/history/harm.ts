/** The declared properties of a nemesis. `plan.json` stores them, so that a run can be read without its plug-ins. */
export interface NemesisTraits {
  /** The capabilities that all its faults need. */
  readonly needs: readonly string[];
  /** How reports label an affected node, such as "without power". */
  readonly stateLabel?: string;
  /** Set if it hits the calls of clients, and harms no node. */
  readonly hitsClients?: true;
}

/** The traits of a run's nemeses, by name. */
export type TraitsByNemesis = Readonly<Record<string, NemesisTraits>>;

/** How the faults of a nemesis affect their targets. */
export interface Harm {
  /** The affected part of the cluster, if it is one of these. */
  readonly part?: 'programs' | 'links' | 'clocks';
  readonly state: 'killed' | 'paused' | 'partly cut' | 'disturbed';
  /** A label that reports use instead of `state`. */
  readonly stateLabel?: string;
  /** Set if a target loses its unsaved data. */
  readonly losesData?: true;
}

/** The first row with a capability that a nemesis needs describes it. A test checks that every capability has a row. */
export const HARMS: readonly (readonly [capabilities: readonly string[], harm: Harm])[] = [
  // These kill a program only to work on its files. It runs during most of the fault.
  [['disk-damage', 'membership'], { part: 'programs', state: 'disturbed', losesData: true }],
  [['kill', 'terminate', 'out-of-memory', 'power-loss'], { part: 'programs', state: 'killed', losesData: true }],
  [['pause'], { part: 'programs', state: 'paused' }],
  [['links'], { part: 'links', state: 'partly cut' }],
  [
    ['link-delay', 'link-bandwidth', 'link-loss', 'link-duplicate', 'link-reorder'],
    { part: 'links', state: 'disturbed' },
  ],
  [['clock'], { part: 'clocks', state: 'disturbed' }],
  [['full-disk', 'slow-disk', 'transfer', 'client-links'], { state: 'disturbed' }],
];

/** What the names of nemeses mean in a history that comes without a plan. A new nemesis needs no row here. */
export const USUAL_TRAITS: ReturnType<typeof traitsOf> = {
  partition: { needs: ['links'] },
  kill: { needs: ['kill'] },
  pause: { needs: ['pause'] },
  slow: { needs: ['link-delay'], stateLabel: 'slow' },
  terminate: { needs: ['terminate'], stateLabel: 'shut down' },
  memory: { needs: ['out-of-memory'], stateLabel: 'out of memory' },
  packet: { needs: ['link-loss'], stateLabel: 'losing packets' },
  clock: { needs: ['clock'], stateLabel: 'clock set wrong' },
  power: { needs: ['kill', 'power-loss'], stateLabel: 'without power' },
  disk: { needs: ['kill', 'disk-damage'], stateLabel: 'disk damaged' },
  members: { needs: ['membership', 'kill'], stateLabel: 'taken out' },
  transfer: { needs: ['transfer'], stateLabel: 'asked to hand over' },
};

/** Derives the harm of a nemesis from the capabilities it needs. */
export function harmOf({ needs = [], stateLabel }: Partial<NemesisTraits> = {}): Harm {
  const row = HARMS.find(([capabilities]) => capabilities.some((capability) => needs.includes(capability)));
  return { state: 'disturbed', ...row?.[1], ...(stateLabel === undefined ? {} : { stateLabel }) };
}

/** Returns the harm of the named nemesis, given the traits of its run. */
export function harmByName(nemesis: string, traits: TraitsByNemesis = USUAL_TRAITS): Harm {
  return harmOf(traits[nemesis]);
}

/** The traits of nemeses as plain data, for a plan. */
export function traitsOf(
  nemeses: readonly (NemesisTraits & { readonly name: string })[],
): Record<string, Omit<NemesisTraits, 'needs'> & { needs: string[] }> {
  return Object.fromEntries(
    nemeses.map(({ name, needs, stateLabel, hitsClients }) => [
      name,
      { needs: [...needs], ...(stateLabel === undefined ? {} : { stateLabel }), ...(hitsClients && { hitsClients }) },
    ]),
  );
}
