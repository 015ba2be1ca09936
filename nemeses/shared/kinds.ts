import { kindsOn, type Nemesis, type Run } from '../../src/index.js';
import { nodeNames } from './aim.js';

/**
 * The kinds of a nemesis that the run has nodes enough for, that its cluster and system have everything for, and that
 * the system promises to stand.
 */
export function kindsToBeHad(
  run: Run,
  nemesis: Pick<Nemesis, 'name' | 'kinds' | 'kindNeeds' | 'kindNodes'>,
): readonly string[] {
  const { name, kindNeeds = {} } = nemesis;
  const isBorne = (kind: string): boolean => run.system.unbearable?.[`${name} ${kind}`] === undefined;
  return kindsOn(nodeNames(run).length, nemesis).filter(
    (kind) =>
      isBorne(kind) &&
      (kindNeeds[kind] ?? []).every(
        (capability) => run.cluster.supports(capability) || run.system.capabilities?.includes(capability) === true,
      ),
  );
}
