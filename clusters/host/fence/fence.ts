/** Holds the commands of `--start` to the rule of `src/fence/`. See docs/guide/data-and-secrets.md. */
import { join, resolve } from 'node:path';
import {
  ENGINE_ENTRY,
  isProbe,
  isThisMachine,
  KernelFence,
  nameOfPlace,
  Permissions,
  ruleOnAttempt,
  supervisorOf,
  type Argv,
  type Attempt,
  type ClusterContext,
  type Deployment,
  type FaultlineError,
} from '../../../src/internal.js';
import type { HostNode } from '../node.js';
import type { Variables } from '../variables.js';
import { engineEntries, openDecoy } from './engine.js';
import {
  engineRefusal,
  explained,
  noFenceRefusal,
  refusalOf32Bit,
  serverRefusal,
  warningsAbout,
  type Project,
} from './messages.js';
import { removeFolder, viewOf } from './view.js';

const MAX_NOTED = 100;

export interface FenceRequest {
  readonly node: HostNode;
  readonly deployment: Deployment;
  readonly project: Project;
}

type Context = Pick<ClusterContext, 'defer' | 'onLost'>;

/** Whether the kernel will enforce the fence. Throws a usage error if it cannot, unless the test file does without. */
export function isEnforced({ needsPrivileges }: Deployment): boolean {
  if (needsPrivileges === true) return false;
  const obstacle = KernelFence.obstacle();
  if (obstacle !== undefined) throw noFenceRefusal(obstacle);
  return true;
}

/** What the test file lets the commands in this folder reach. */
export function permissionsOf({ mayReach = [] }: Deployment, folder: string): Permissions {
  return new Permissions([...mayReach, ...(mayReach.includes(ENGINE_ENTRY) ? engineEntries() : [])], folder);
}

export class Fence {
  /** What was refused without ending the run. */
  readonly #withheld = new Set<string>();
  readonly #engine = new Permissions([ENGINE_ENTRY, ...engineEntries()]);
  #supervisor: Argv | undefined;
  /** Whether a process was refused because the fence could not tell what it wanted. */
  #wasUnreadable = false;
  #decoy: Variables = {};
  #breach: FaultlineError | undefined;

  private constructor(
    private readonly request: FenceRequest,
    private readonly context: Context,
  ) {}

  static async open(request: FenceRequest, context: Context): Promise<Fence> {
    const fence = new Fence(request, context);
    const { node, deployment, project } = request;
    const permissions = permissionsOf(deployment, project.folder);
    const folder = resolve(node.dataDir, 'fence');
    context.defer('collect', () => removeFolder(folder));
    if (!permissions.entries.has(ENGINE_ENTRY))
      fence.#decoy = await openDecoy(join(folder, 'docker'), () => fence.#end(engineRefusal()), context);
    if (!isEnforced(deployment)) return fence;
    const kernel = new KernelFence((attempt) => fence.#permit(attempt, permissions));
    context.defer('collect', () => kernel[Symbol.dispose]());
    const view = viewOf(project.folder, permissions.paths, join(folder, 'view'));
    fence.#supervisor = supervisorOf(kernel, { watchesFiles: true, ownSinceMs: performance.timeOrigin, view });
    return fence;
  }

  get isEnforced(): boolean {
    return this.#supervisor !== undefined;
  }

  /** Adds the fence's own variables to those of the application. */
  variablesWith(variables: Variables): Variables {
    // npm would ask its registry for a newer version of itself.
    return { npm_config_update_notifier: 'false', ...variables, ...this.#decoy };
  }

  around(argv: Argv): Argv {
    return this.#supervisor === undefined ? argv : [...this.#supervisor, ...argv];
  }

  /** Throws a usage error if the application has turned to a server of the user's. It has then been killed. */
  refuseBreach(): void {
    if (this.#breach !== undefined) throw this.#breach;
  }

  /** Runs a step that involves the application. If it fails, the error says what the fence may have to do with that. */
  async guard<T>(step: () => Promise<T>): Promise<T> {
    const result = await step().catch((error: unknown) => {
      this.refuseBreach();
      const denials = { withheld: [...this.#withheld], wasUnreadable: this.#wasUnreadable };
      throw this.isEnforced ? explained(error, denials, this.request.project) : error;
    });
    this.refuseBreach();
    return result;
  }

  warnings(): readonly string[] {
    return warningsAbout([...this.#withheld]);
  }

  /**
   * A TCP server on this machine ends the run. The application may well do without anything else, such as the telemetry
   * of its framework, its datagrams for statsd, or the socket of a desktop.
   */
  async #permit(attempt: Attempt, permissions: Permissions): Promise<boolean> {
    if (attempt.kind === 'unreadable') {
      this.#wasUnreadable = true;
      return false;
    }
    if (attempt.kind === '32-bit') {
      this.#end(refusalOf32Bit(attempt.program));
      return false;
    }
    const ruling = await ruleOnAttempt(attempt, permissions);
    if (ruling !== 'foreign' || attempt.kind === 'listen' || isProbe(attempt)) return ruling === 'allowed';
    const { project } = this.request;
    const name = nameOfPlace(attempt, project.folder);
    if (attempt.kind !== 'file' && this.#engine.cover(attempt)) this.#end(engineRefusal());
    else if (attempt.kind === 'tcp' && isThisMachine(attempt.host)) this.#end(serverRefusal(name, project));
    else if (this.#withheld.size < MAX_NOTED) this.#withheld.add(name);
    return false;
  }

  #end(breach: FaultlineError): void {
    if (this.#breach !== undefined) return;
    this.#breach = breach;
    this.context.onLost(breach);
    // The teardown tries again, and reports a failure.
    this.request.node[Symbol.asyncDispose]().catch(() => undefined);
  }
}
