import type Docker from 'dockerode';
import { z } from 'zod';
import type { ProvisionRequest } from '../../../src/internal.js';
import { parseMessage } from '../../shared/helpers/requests.js';
import { needsLinks } from '../../shared/links/means.js';
import { removeContainer, statusOf, withDeadline } from '../deadline.js';
import { controllerLives, controllerName } from '../labels.js';
import type { Project } from './project.js';
import { refusal } from './refusals.js';

/** The lock has none of a run's labels, so that no sweep removes it before the project is restored. */
const STATE_LABEL = 'faultline.attached';

const stateSchema = z.object({
  project: z.string(),
  runId: z.string(),
  controller: z.string(),
  folder: z.string(),
  /** Whether the run may leave rules, and clock offsets. */
  links: z.boolean(),
  clocks: z.boolean(),
  /** Whether the run may tell a node to stop. */
  stops: z.boolean(),
  /** All of these were running and healthy. */
  nodes: z.array(
    z.object({
      id: z.string(),
      /** Those that may be restarted. */
      sidecars: z.array(z.string()),
      /** Set if the run may change them. */
      limits: z.object({ Memory: z.number(), MemorySwap: z.number() }).optional(),
    }),
  ),
});

/**
 * A container that is never started. Its unique name keeps other runs out of a project, and its label records the state
 * to restore. It outlives the controller and a restart of the engine.
 */
export interface Lock extends z.infer<typeof stateSchema> {
  readonly id: string;
  /** faultline's node image, which the engine keeps as long as the lock exists. */
  readonly image: string;
  /** In seconds since 1970. */
  readonly createdAt: number;
}

export async function locksOn(docker: Docker): Promise<readonly Lock[]> {
  const filters = { label: [STATE_LABEL] };
  const listed = await withDeadline('listing attached projects', docker.listContainers({ all: true, filters }));
  return listed.flatMap(({ Id, ImageID, Created, Labels }) => {
    const state = stateSchema.safeParse(parseMessage(Labels[STATE_LABEL] ?? '')).data;
    return state === undefined ? [] : [{ ...state, id: Id, image: ImageID, createdAt: Created }];
  });
}

/** Throws a usage error if one of the locks covers a container of the project. */
export function refuseLocked({ name, containers }: Pick<Project, 'name' | 'containers'>, locks: readonly Lock[]): void {
  const lock = locks.find(
    ({ project, nodes }) => project === name || nodes.some(({ id }) => containers.some(({ Id }) => Id === id)),
  );
  if (lock === undefined) return;
  const clean = `faultline clean --run ${lock.runId}`;
  throw controllerLives(lock.controller) === false
    ? refusal(`"${name}" has not been restored since run ${lock.runId} was killed`, `Restore it with ${clean}.`)
    : refusal(
        `"${name}" is already under test by run ${lock.runId}`,
        `Wait for it to end. If it was killed: ${clean}.`,
      );
}

export interface LockRequest extends ProvisionRequest {
  /** Whether the data of the nodes and their sidecars is shown to survive a stop. */
  readonly mayStop: boolean;
}

/** Records the project's state. Throws a usage error if another run was faster. */
export async function takeLock(
  docker: Docker,
  project: Project,
  image: string,
  { runId, needs, mayStop }: LockRequest,
): Promise<void> {
  const state: z.infer<typeof stateSchema> = {
    project: project.name,
    runId,
    controller: controllerName(),
    folder: process.cwd(),
    links: needsLinks(needs),
    clocks: needs.includes('clock'),
    stops: needs.includes('kill') || needs.includes('terminate'),
    nodes: project.targets.map(({ info, sidecars }) => {
      const { Memory = 0, MemorySwap = 0 } = info.HostConfig;
      const limits = needs.includes('out-of-memory') ? { Memory, MemorySwap } : undefined;
      return { id: info.Id, sidecars: mayStop ? sidecars.map(({ Id }) => Id) : [], limits };
    }),
  };
  const name = `faultline-attached-${project.name}`;
  const options = { name, Image: image, Cmd: ['true'], Labels: { [STATE_LABEL]: JSON.stringify(state) } };
  const created = await withDeadline('locking the project', docker.createContainer(options)).catch((error: unknown) => {
    if (statusOf(error) !== 409) throw error;
    throw refusal(`"${project.name}" is already under test: the container ${name} exists`, 'Wait for that run to end.');
  });
  try {
    // A label can select the same containers under another name.
    refuseLocked(
      project,
      (await locksOn(docker)).filter(({ id }) => id !== created.id),
    );
  } catch (error) {
    await removeContainer(created, 'the lock');
    throw error;
  }
}
