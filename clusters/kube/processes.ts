/** The controller's end of the helper that pauses and kills a container's program, and sets its clock. */
import { FaultlineError } from '../../src/internal.js';
import { connectHelper, type HelperClient } from '../shared/helpers/helper-client.js';
import { TRACER_ACCESS } from './examine.js';
import { asUser, NOBODY, type Helpers } from './helper/containers.js';
import { PROCESS_REQUESTS } from './helper/requests.js';
import type { Pod, SecurityContext } from './objects.js';
import type { Target } from './selection.js';

const PROGRAM = ['node', '/opt/faultline/pod-processes.js'];
const START_MS = 60_000;

export type ProcessHelper = HelperClient<typeof PROCESS_REQUESTS> & { readonly container: string };

/** Starts a helper for each start of one node's container, because it ends together with that. */
export class Tracers {
  #access: SecurityContext;

  constructor(
    private readonly helpers: Helpers,
    private readonly target: Target,
    private readonly asRoot: boolean,
  ) {
    const { runAsUser = NOBODY, runAsGroup = 0 } = {
      ...target.pod.spec.securityContext,
      ...target.container.securityContext,
    };
    this.#access = asRoot ? TRACER_ACCESS : asUser(runAsUser, runAsGroup);
  }

  /** Without root, a helper needs the program's user and group. If those are unknown, a first helper finds them. */
  async start(pod: Pod, containerId: string, onGone: (error: Error) => void): Promise<ProcessHelper> {
    const helper = await this.#connect(pod, containerId, onGone);
    const { user, group, obstacle } = await helper.look({}, START_MS);
    if (obstacle === undefined) return helper;
    await helper[Symbol.asyncDispose]();
    const isSameUser = user === this.#access.runAsUser && group === this.#access.runAsGroup;
    if (this.asRoot || isSameUser)
      throw new FaultlineError('no-tracer', `${this.target.label} cannot be paused or killed: ${obstacle}`, {
        hint: 'Use a privileged namespace, or leave pause, kill and clock out of --nemesis.',
      });
    this.#access = asUser(user, group);
    return this.start(pod, containerId, onGone);
  }

  async #connect(pod: Pod, containerId: string, onGone: (error: Error) => void): Promise<ProcessHelper> {
    // The status has the runtime in front, as in containerd://4f3a.
    const id = containerId.replace(/^.*\//, '');
    const spec = {
      purpose: 'processes',
      undo: [...PROGRAM, '--reset', id],
      securityContext: this.#access,
      targetContainerName: this.target.container.name,
    };
    const { child, container } = await this.helpers.visit(pod, spec, [...PROGRAM, id]);
    const client = connectHelper(PROCESS_REQUESTS, {
      name: this.target.label,
      input: child.stdin,
      output: child.stdout,
      home: { name: 'pod', hint: 'Its faults end by themselves, so the run is void.' },
      onEvent: () => undefined,
      onGone,
    });
    return { ...client, container };
  }
}
