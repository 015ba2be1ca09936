import { FaultlineError, type Disk } from '../../src/internal.js';

function refuse(): never {
  throw new FaultlineError('unsupported', 'with --kube, faultline neither sets up the nodes nor touches their files', {
    hint: 'Test a private copy with --compose, or use --cluster docker for a system that starts its own programs.',
  });
}

/** The parts of `Node` that do not apply to a pod. */
export abstract class ForeignNode {
  readonly dataDir = '/';
  readonly listen = refuse;
  readonly peer = refuse;
  readonly javascript = refuse;
  readonly upload = refuse;
  readonly download = refuse;
  readonly start = refuse;
  readonly wipe = refuse;
  readonly exhaustMemory = refuse;
  readonly disk: Disk = {
    list: refuse,
    read: refuse,
    patch: refuse,
    truncate: refuse,
    rename: refuse,
    replace: refuse,
    fill: refuse,
    slow: refuse,
    failSync: refuse,
  };
}
