import type { Instance } from '../../../src/internal.js';
import type { Candidate } from '../../shared/choose/candidate.js';
import type { NodeService } from '../../shared/choose/nodes.js';
import type { Inspected } from '../inspect.js';

/** A container that becomes a node. */
export interface Target extends NodeService, Instance {
  readonly info: Inspected;
  /** The container whose network it uses, which is usually its own. */
  readonly networkOwner: Inspected;
  /** The running containers that share one of its namespaces, and lose it when it ends. */
  readonly sidecars: readonly Inspected[];
}

/** A container that faults would stop: a node, or a sidecar of one. */
export interface Stopped {
  readonly info: Inspected;
  readonly service: Candidate;
  /** False for a gateway, a sentinel or an exporter, which need not show any data. */
  readonly mayKeepData: boolean;
}

/** What `--attach` selects. */
export interface Project {
  readonly name: string;
  readonly containers: readonly Inspected[];
  readonly targets: readonly Target[];
  readonly stopped: readonly Stopped[];
  readonly lines: readonly string[];
  readonly details: readonly string[];
}
