import type { Capability } from '../../src/control/capability.js';
import type { Cluster } from '../../src/control/cluster.js';
import { withOwnership } from '../../src/control/ownership.js';
import type { ClusterProvider, ProvisionRequest } from '../../src/control/provider.js';
import { Random } from '../../src/random/random.js';
import { showTime } from '../../src/text.js';
import { realClock, wallClock } from '../../src/time/clock.js';
import { ownershipBy } from '../../runner/registry/cluster-facts.js';
import { temporaryFolder } from '../../runner/shared/temporary-folder.js';
import { isPreparedFor } from './expected-needs.js';
import { withStartLogs } from './start-logs.js';
import { PORTS } from '../system.js';

type EarlyRequest = Pick<
  ProvisionRequest,
  'nodeCount' | 'deployment' | 'laterNeeds' | 'wantsClientLinks' | 'waiting' | 'signal'
>;

/** Nodes that are provisioned before there is a run, to read their settings. A run may take them over. */
export class EarlyStart {
  readonly runId = `fl-${wallClock().getTime().toString(36)}-${process.pid.toString(36)}-0`;
  readonly clock = realClock();
  readonly #folder = temporaryFolder('faultline-inspect-');
  /** What was logged before there was a run. */
  readonly #lines: string[] = [];
  #runLog: ProvisionRequest['log'] | undefined;
  #cluster: Cluster | undefined;
  #prepared: readonly Capability[] = [];

  readonly log = (message: string): void => {
    if (this.#runLog !== undefined) this.#runLog(message);
    else this.#lines.push(`${message} (at ${showTime(this.clock.now(), 1)} of the start)`);
  };

  async provision(provider: ClusterProvider, request: EarlyRequest): Promise<Cluster> {
    this.#prepared = request.laterNeeds ?? [];
    const ownership = ownershipBy(provider, request.deployment);
    const cluster = await provider.provision({
      ...request,
      ...PORTS,
      runId: this.runId,
      runDir: this.#folder.path,
      needs: [],
      // A proxy cannot get between programs that are already connected.
      ...(request.deployment?.tapsStatements === true && { tapsStatements: true }),
      clock: this.clock,
      random: Random.fromSeed(0),
      log: this.log,
    });
    this.#cluster = withOwnership(cluster, ownership);
    return this.#cluster;
  }

  /** Says why a run with these needs cannot take the nodes over, if it cannot. */
  obstacleTo(needs: readonly Capability[]): string | undefined {
    if (this.#cluster?.handOver === undefined) return 'its provider cannot hand it over';
    if (!isPreparedFor(needs, this.#prepared)) return 'it was prepared for other faults than the settings call for';
    const isBroken = this.#cluster.lost?.aborted === true || this.#cluster.unexpectedExits().length > 0;
    return isBroken ? 'one of its containers has ended' : undefined;
  }

  /** Gives the nodes to a run, which must remove them. Its log gets the lines of the start. */
  async handOver(run: ProvisionRequest): Promise<Cluster> {
    using _folder = this.#folder;
    if (this.#cluster?.handOver === undefined) throw new Error('there are no nodes to hand over');
    this.#runLog = run.log;
    run.log(`taking over the copy that was started ${showTime(this.clock.now(), 1)} ago`);
    for (const line of this.#lines) run.log(line);
    return await this.#cluster.handOver(run);
  }

  async remove(): Promise<void> {
    using _folder = this.#folder;
    await this.#cluster?.[Symbol.asyncDispose]();
  }

  /** Removes the nodes after an error, and returns that error with their logs. */
  async abandon(error: unknown): Promise<unknown> {
    using folder = this.#folder;
    await this.#cluster?.[Symbol.asyncDispose]();
    return withStartLogs(error, folder.path);
  }
}
