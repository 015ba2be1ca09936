import type { RecordedFault } from './faults.js';
import { RACE_KINDS, type RaceRecord, type RaceScene } from './race.js';

/** The first letter of a clause, unless it begins with the name of a node, such as `n1`. */
const FIRST_LETTER = /^(?!n\d)./;

/** A fault, or one scene of a steered election. */
export interface FaultScene extends RecordedFault {
  readonly scene?: RaceScene;
}

/** Whether a fault steers elections. One that was interrupted may have no record. */
export function isRace({ nemesis, kind }: Pick<RecordedFault, 'nemesis' | 'kind'>): boolean {
  return nemesis === 'race' && RACE_KINDS.some((each) => each === kind);
}

/**
 * Splits a steered election into a fault for each scene, with the links that it held back as `grudge` and the nodes
 * that were down as `down` and `targets`. Any other fault stays whole.
 */
export function scenesOf(fault: RecordedFault): readonly FaultScene[] {
  const { race, targets: nodes, harm } = fault;
  if (race === undefined || race.scenes.length === 0) return [fault];
  return race.scenes.map((scene, i): FaultScene => {
    const { timeNs, open, down = [] } = scene;
    const end = race.scenes[i + 1]?.timeNs;
    const unheard = (to: string): string[] => nodes.filter((from) => from !== to && !open.includes(`${from}>${to}`));
    return {
      ...fault,
      scene,
      from: timeNs,
      ...(end === undefined ? {} : { to: end, ending: end, undoing: end }),
      harm: { part: 'links', state: harm.state, ...(down.length === 0 ? {} : { losesData: true }) },
      grudge: Object.fromEntries(nodes.map((node) => [node, unheard(node)])),
      targets: down,
      down,
    };
  });
}

/** Tells a steered election in sentences, one for each scene. */
export function raceStory(race: RaceRecord | undefined): string {
  if (race === undefined) return 'The steering was interrupted, so this round does not count.';
  const { scenes, failure } = race;
  const clauses = scenes.map(({ text }) => text);
  const all = failure === undefined ? clauses : [`not steered, so it does not count: ${failure}`, ...clauses];
  return all.map((clause) => `${clause.replace(FIRST_LETTER, (letter) => letter.toUpperCase())}.`).join(' ');
}
