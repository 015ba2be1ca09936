/** Keeps what `--start` runs from the user's engine and, beside a copy, from the user's databases. */
import type { ClusterContext, Deployment, FaultlineError } from '../../../src/index.js';
import { KernelFence, type Argv, type Attempt } from '../../../src/internal.js';
import type { HostNode } from '../node.js';
import type { Variables } from '../variables.js';
import { openDecoy, UsersEngine } from './engine.js';
import { engineRefusal, explained, originalRefusal, warningsAbout, type Project } from './messages.js';
import { NodeFence } from './node-fence.js';
import { Permissions } from './permissions.js';
import { nameOf } from './places.js';
import { Rules, type Bounds } from './rules.js';

const MAX_NOTED = 100;
/** The time between two looks at what the fence inside Node.js has refused. */
const LOOK_MS = 50;

export interface FenceRequest {
  readonly node: HostNode;
  readonly deployment: Deployment;
  readonly project: Project;
  /** Set beside a copy. */
  readonly bounds?: Bounds;
}

type Context = Pick<ClusterContext, 'defer' | 'onLost'>;

/** Why the kernel will not enforce the fence, as a clause. Returns undefined if it will. */
export async function whyNotEnforced({ needsPrivileges }: Deployment): Promise<string | undefined> {
  return needsPrivileges === true ? 'the test file exports needsPrivileges' : KernelFence.obstacle();
}

export class Fence {
  /** The servers outside the run that the application has been allowed to call, other than at the ports of the web. */
  readonly outsiders = new Set<string>();
  readonly #withheld = new Set<string>();
  #kernel: KernelFence | undefined;
  #inNode: NodeFence | undefined;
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
    const { deployment, project, bounds } = request;
    const permissions = new Permissions(deployment, project.folder);
    if (!permissions.includeEngine) fence.#decoy = await openDecoy(() => fence.#end(engineRefusal()), context);
    else if (bounds === undefined) return fence;
    if ((await whyNotEnforced(deployment)) === undefined) await fence.#openInKernel(permissions);
    else if (bounds !== undefined) fence.#openInNode(bounds);
    return fence;
  }

  get isEnforced(): boolean {
    return this.#kernel !== undefined;
  }

  /** Adds the fence's own variables to those of the application. */
  variablesWith(variables: Variables): Variables {
    return { ...(this.#inNode?.around(variables) ?? variables), ...this.#decoy };
  }

  around(argv: Argv): Argv {
    return this.#kernel?.around(argv) ?? argv;
  }

  /** Throws a usage error if the application has turned to the engine or to the original. It has then been killed. */
  refuseBreach(): void {
    this.#lookInNode();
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
    return warningsAbout([...this.#withheld], [...this.outsiders]);
  }

  async #openInKernel(permissions: Permissions): Promise<void> {
    const { node, bounds } = this.request;
    const ours = (): readonly number[] => [process.pid, ...node.processIds()];
    const rules = new Rules({ engine: await UsersEngine.find(), permissions, ours, bounds });
    const scope = bounds === undefined ? 'connections' : 'files';
    const kernel = await KernelFence.open(scope, (attempt) => this.#permit(attempt, rules));
    this.context.defer('collect', () => kernel?.[Symbol.dispose]());
    this.#kernel = kernel;
  }

  async #permit(attempt: Attempt, rules: Rules): Promise<boolean> {
    const { project, bounds } = this.request;
    if (attempt.kind === 'unreadable') {
      this.#wasUnreadable = bounds !== undefined;
      return bounds === undefined;
    }
    const ruling = await rules.rule(attempt);
    if (ruling === 'allowed') return true;
    const name = nameOf(attempt, project.folder);
    if (ruling === 'engine') this.#end(engineRefusal());
    if (ruling === 'original') this.#end(originalRefusal(name, project));
    if (ruling === 'withheld') note(name, this.#withheld);
    if (ruling === 'outside') note(name, this.outsiders);
    return ruling === 'outside';
  }

  #openInNode(bounds: Bounds): void {
    const inNode = new NodeFence(this.request.node.dataDir, bounds);
    const timer = setInterval(() => this.#lookInNode(), LOOK_MS).unref();
    this.context.defer('stop', () => clearInterval(timer));
    this.context.defer('collect', () => inNode[Symbol.dispose]());
    this.#inNode = inNode;
  }

  #lookInNode(): void {
    const attempt = this.#inNode?.firstAttempt();
    if (attempt !== undefined) this.#end(originalRefusal(attempt, this.request.project, { mayAllow: false }));
  }

  #end(breach: FaultlineError): void {
    if (this.#breach !== undefined) return;
    this.#breach = breach;
    this.context.onLost(breach);
    // The teardown tries again, and reports a failure.
    this.request.node[Symbol.asyncDispose]().catch(() => undefined);
  }
}

function note(name: string, names: Set<string>): void {
  if (names.size < MAX_NOTED) names.add(name);
}
