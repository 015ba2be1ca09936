import { mkdir } from 'node:fs/promises';
import type { ClusterContext, ClusterParts, ProvisionRequest, Support } from '../../src/internal.js';
import { findFaketime } from '../shared/clocks/faketime.js';
import { clockSupport } from '../shared/clocks/node-clock.js';
import { tracerSupport } from '../shared/disks/tracer.js';
import { noteResource, selfName } from '../shared/programs/ledger.js';
import { processCapabilities } from './examine.js';
import { provisionNamespaces } from './namespaces/provision.js';
import { requirePlatform } from './platform.js';
import { provisionRelays } from './relay/provision.js';

const UNPREPARED: Support = { ok: false, why: 'the run was not prepared for it' };
const CLOCK_FILE: Support = { ok: true, by: 'a file that the program reads' };

/**
 * Creates the nodes' folders, ports and links, but starts no program. Throws FaultlineError `ledger`,
 * `unsupported-platform`, or what the kind of links throws.
 */
export async function provisionLocal(request: ProvisionRequest, context: ClusterContext): Promise<ClusterParts> {
  requirePlatform();
  const { runId, runDir, clock, needs, signal } = request;
  signal.throwIfAborted();
  await mkdir(runDir, { recursive: true });
  noteResource(runDir, { kind: 'controller', runId, ...selfName() });
  const hasClockFile = needs.includes('clock') && request.readsClockFile === true;
  const faketime = needs.includes('clock') && !hasClockFile ? findFaketime() : undefined;
  const common = { runId, runDir, clock, faketime, hasClockFile, onUnexpectedExit: context.onUnexpectedExit };
  const parts = await (request.links === 'packets' ? provisionNamespaces : provisionRelays)(request, context, common);
  signal.throwIfAborted();
  const byFaketime = faketime === undefined ? UNPREPARED : clockSupport();
  const capabilities = processCapabilities(
    hasClockFile ? CLOCK_FILE : byFaketime,
    needs.includes('slow-disk') ? tracerSupport() : UNPREPARED,
  );
  return { ...parts, capabilities: new Map([...parts.capabilities, ...capabilities]) };
}
