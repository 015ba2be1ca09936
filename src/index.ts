/**
 * The public interface: everything a plug-in (cluster, system, database, nemesis, workload, checker) may use.
 * Built-in plug-ins import only this file, internal.ts and their own folder.
 */
export * from './history/op.js';
export { History } from './history/history.js';
export type { OperationList } from './history/operation-list.js';
export { isAnswered, isRefusal } from './history/answered.js';
export { changesData, type ReadOnlyOperations } from './history/changes.js';
export * from './history/is-record.js';
export * from './history/canonical.js';
export { isNumber, wholeNumber } from './history/exact-number.js';
export { parseJson } from './history/json.js';
export { anyInForce, faultsOf, kindHit, nemesisOf, pairFaults } from './history/faults.js';
export type { FaultAim, FaultPair, FaultPairs, RecordedFault } from './history/faults.js';
export * from './history/commonest-error.js';
export * from './history/served-in-part.js';
export * from './history/trace.js';
export * from './history/rounds.js';
export * from './history/table/index.js';
export { EXIT, FaultlineError, isUsageError, messageOf } from './errors.js';
export * from './time/clock.js';
export * from './time/wait.js';
export * from './time/within.js';
export * from './random/random.js';
export * from './control/capability.js';
export * from './control/cluster.js';
export * from './control/http-client.js';
export * from './control/disk.js';
export * from './control/write-cache.js';
export * from './history/power.js';
export * from './control/file-system.js';
export type { Tier, TierDraft } from './control/tiers.js';
export type { Scope } from './history/scope.js';
export * from './control/host-report.js';
export * from './control/machine.js';
export * from './control/links.js';
export * from './control/client-links.js';
export * from './control/namespaces.js';
export * from './control/grudges.js';
export * from './generator/types.js';
/** Generator combinators, such as `gen.mix` and `gen.stagger`. See the introduction in generator/index.ts. */
export * as gen from './generator/index.js';
export { defineAdmin, type Admin, type AdminCall } from './plugin/admin.js';
export * from './plugin/client.js';
export * from './plugin/limits.js';
export * from './plugin/who-leads.js';
export * from './plugin/system.js';
export type { LogPattern, LogPatterns } from './plugin/log-patterns.js';
export * from './plugin/nemesis.js';
export * from './plugin/workload.js';
export type * from './plugin/app-tests.js';
export type { RecordedRequest } from './history/requests.js';
export * from './plugin/checker.js';
export * from './explore/index.js';
export * from './plugin/model.js';
export type * from './plugin/history-map.js';
export { anyOf, wrong, type AnyOf, type NextState, type Wrong } from './plugin/next-states.js';
export { assertModel, defineModel, type ModelByAnswers, type ModelBySteps } from './plugin/define-model.js';
export { notData, withoutBigints } from './history/data.js';
export { defineChecker, defineWorkload } from './plugin/define.js';
export { defineDatabase } from './plugin/define-database.js';
export { defineNemesis, type FaultKind, type NemesisDraft, type StartedFault } from './plugin/define-nemesis.js';
export type { Fault } from './plugin/fault-lifecycle.js';
export { aimAtLeader, chooseTargets, releaseNode, reserveNode } from './plugin/fault-targets.js';
export type { FaultStart, TargetRule } from './plugin/fault-targets.js';
export { defineSystem, type CommandLine, type SystemDraft } from './plugin/define-system.js';
export {
  defineClient,
  type CallOf,
  type CallValues,
  type ClientOperation,
  type ClientParts,
  type WrittenValue,
} from './plugin/define-client.js';
export { defineCommandClient, type CommandClientParts } from './plugin/command-client.js';
export { failed, neverConnected } from './plugin/client-errors.js';
export * from './options/define-suite.js';
export * from './plugin/reach.js';
export * from './plugin/define-cluster.js';
export type { Ownership } from './control/ownership.js';
export type * from './control/provider.js';
export type * from './control/statements.js';
export type * from './control/deployment.js';
export type * from './plugin/known-database.js';
