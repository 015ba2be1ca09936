import { usageError } from '../../src/options/option-spec.js';
import { andList, orList } from '../shared/text.js';
import { namesFromPlugins } from './registered.js';

/** The service that comes with faultline. */
export const BUNDLED_SYSTEM = 'paxos';

/**
 * The system of a command that names none: the only one of the plug-ins, or else the bundled service. Throws a usage
 * error if they have several.
 */
export function impliedSystem(): string {
  const systems = namesFromPlugins('system');
  if (systems.length > 1)
    throw usageError(
      `--system is missing, and the plug-ins define several systems: ${andList(systems)}`,
      `Add ${orList(systems.map((name) => `--system ${name}`))}. In a suite or faultline.json, set the key "system".`,
    );
  return systems[0] ?? BUNDLED_SYSTEM;
}

/** Throws a usage error if the plug-ins describe only databases, which a command without a deployment cannot test. */
export function refuseIdleDatabases(): void {
  const databases = namesFromPlugins('database');
  if (databases.length === 0 || namesFromPlugins('system').length > 0) return;
  throw usageError(
    `the plug-ins describe ${andList(databases)}, but no option says where to find the nodes`,
    `Add --compose FILE, --attach PROJECT or --at host:port. For the bundled service, add --system ${BUNDLED_SYSTEM}.`,
  );
}
