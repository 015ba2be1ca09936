/** Shows a round to the triggers and loads of its steps. */
import type { Random } from '../../../../src/random/random.js';
import type { RoundStage, Stage } from '../../../steps/stage.js';
import { compactLogs, leaveBehind } from './compaction.js';
import type { RoundContext, StepContext } from './round-context.js';
import { awaitSuccessor } from './succession.js';

/** Whom a fault that has not started yet is aimed at. */
export type Aim = Pick<Stage, 'targets' | 'leader'>;

export function roundStage({ recording, timer, progress, standby, bursts }: RoundContext): RoundStage {
  return { run: recording.run, timer, progress, clients: standby, beginBurst: () => bursts.begin() };
}

/** The stage of the step at `index`, as it is now. */
export function stepStage(context: StepContext, index: number, nemesis: string, random: Random, aim?: Aim): Stage {
  const { recording, record, round } = context;
  const hit = record.hits.get(index);
  const { targets = [], leader } = hit ?? aim ?? {};
  return {
    ...roundStage(context),
    random,
    nemesis: recording.parts.nemeses.find(({ name }) => name === nemesis),
    targets,
    leader,
    course: recording.nemeses.get(nemesis)?.course,
    get successor() {
      return record.elections.at(-1)?.to ?? undefined;
    },
    awaitSuccessor: (most) => (hit === undefined ? Promise.resolve() : awaitSuccessor(context, hit, most)),
    async leaveBehind(most) {
      record.seen.snapshot = await leaveBehind(context, round, targets, most);
    },
    compactLogs: (most) => compactBeside(context, targets, most),
  };
}

async function compactBeside(context: StepContext, spared: readonly string[], most: number | undefined): Promise<void> {
  const { timer, recording, record } = context;
  const compacting = compactLogs(recording, spared, timer.signal).then((note) => {
    record.seen.compaction = note !== undefined && note.nodes.length > 0;
  });
  await (most === undefined ? compacting : Promise.race([compacting, timer.sleep(most)]));
  timer.signal.throwIfAborted();
}
