/** All that the built-in plug-ins may use of `src/`. The package exports only index.ts. */
export * from './control/capability.js';
export * from './control/client-links.js';
export type { ClientNetwork, ClientPlace, OutageKind, RunningClient } from './control/client-place.js';
export * from './control/cluster.js';
export { learnSecretsOfCommands, learnSecretsOfProgram } from './control/command-secrets.js';
export type * from './control/deployment.js';
export * from './control/disk.js';
export * from './control/file-system.js';
export { noteForwarder } from './control/forwarders.js';
export * from './control/grudges.js';
export * from './control/host-report.js';
export * from './control/http-client.js';
export { pollerFor } from './control/http-polls.js';
export * from './control/instance-of.js';
export * from './control/links.js';
export * from './control/logged-error.js';
export * from './control/machine.js';
export * from './control/namespaces.js';
export * from './control/needs-client.js';
export { Obstacle } from './control/obstacle.js';
export { isPredecessor } from './control/open-clusters.js';
export * from './control/ownership.js';
export { crashPointSchema, filePointSchema } from './control/point-schemas.js';
export type * from './control/provider.js';
export * from './control/separate-servers.js';
export { argvOfLine, callsEngine, simpleCommandsIn, wordsIn, type Word } from './control/shell-words.js';
export type * from './control/statements.js';
export { PROTOCOLS } from './control/statements.js';
export { shareOfEachTier, storingTiers, tierOf, tiersBeside, type Tier, type TierDraft } from './control/tiers.js';
export * from './control/write-cache.js';
export * from './control/wrong-guess.js';
export { decodeLeniently } from './decode.js';
export { EXIT, FaultlineError, hintOf, isUsageError, messageOf } from './errors.js';
export * from './explore/index.js';
export * from './fence/kernel-fence.js';
export * as libc from './fence/libc.js';
export * from './fence/own-work.js';
export * from './fence/permissions.js';
export * from './fence/places.js';
export * from './fence/rule.js';
export { ask, tell, withKey, withRest, withThread } from './generator/ask.js';
export { numbered } from './generator/concat.js';
export * as gen from './generator/index.js';
export * from './generator/types.js';
export { disappearanceOf, hadNoOtherFault } from './history/abandoned-damage.js';
export * from './history/abandoned.js';
export { ADMIN, isAdminEvent, isAdminValue, type AdminValue } from './history/admin.js';
export { isAcknowledged, isAnswered, isDeclaredRefusal, isRefusal, reportsError } from './history/answered.js';
export { callOrder, type CallColumns } from './history/call-order.js';
export * from './history/call-text.js';
export * from './history/canonical.js';
export {
  changesData,
  expectedValue,
  isAddition,
  isReadStep,
  isTransaction,
  stepsOf,
  writtenValue,
  type ReadsAndWrites,
} from './history/changes.js';
export { commonestErrorOf } from './history/commonest-error-of.js';
export * from './history/commonest-error.js';
export {
  keyOfPoint,
  kindOfFile,
  POINT_SIDES,
  STOPS,
  type CrashPoint,
  type FileError,
  type FileOperation,
  type FilePoint,
} from './history/crash-points.js';
export { holdsData } from './history/data-files.js';
export { copyOf, mapLeaves, notData, withoutBigints } from './history/data.js';
export * from './history/shaped-keys.js';
export * from './history/key-value.js';
export { ExactNumber, exactNumber, isNumber, wholeNumber } from './history/exact-number.js';
export {
  anyInForce,
  faultsOf,
  inForce,
  isFaultEvent,
  kindHit,
  nemesisOf,
  pairFaults,
  type FaultAim,
  type FaultPair,
  type FaultPairs,
  type RecordedFault,
} from './history/faults.js';
export { errorOf, FILE_ERROR_KIND } from './history/file-errors.js';
export * from './history/group-by.js';
export { harmByName } from './history/harm.js';
export { History } from './history/history.js';
export { CONNECTION, END_TRANSACTION, type RecordedHit } from './history/hits.js';
export * from './history/is-record.js';
export { parseJson } from './history/json.js';
export { keyedPair } from './history/keyed-pair.js';
export { isBigintError, isLargeDouble, LargeIntegers, USE_BIGINT } from './history/large-integer.js';
export { LOG_OPERATIONS, logStepsOf, malformedLogOperation } from './history/log/builder.js';
export {
  COMPACTED,
  FOLLOWED_PARTITION,
  followerEventsIn,
  FOLLOWERS,
  LONGEST_FOLLOWER_PAUSE_MS,
  SILENT_FOLLOWER,
  type SilentFollowerNote,
} from './history/log/followers.js';
export { LOG_PARTITIONS } from './history/log/partitions.js';
export { isPartition, OWN_KEY, SEND, STEPPED, type LogSteps } from './history/log/steps.js';
export { ABORT, JOIN, type LogStep, type Membership } from './history/log/transactions.js';
export { argumentOf } from './history/lone-completion.js';
export { joinKind, namesNodes, type NodeGroups } from './history/node-groups.js';
export * from './history/notes.js';
export * from './history/objects.js';
export * from './history/op.js';
export { firstPosition, OperationList } from './history/operation-list.js';
export { orderOf } from './history/order-of.js';
export { OWED_DAMAGES } from './history/owed-damage.js';
export * from './history/power.js';
export { isRace, scenesOf, type FaultScene } from './history/race-scenes.js';
export { RACE_KINDS, raceIn, STEERED, type RaceRecord, type RaceScene } from './history/race.js';
export * from './history/ranges.js';
export type * from './history/reach.js';
export { SKIPPED, wasDeclined } from './history/refused-calls.js';
export * from './history/replicas.js';
export type { RecordedRequest } from './history/requests.js';
export * from './history/rounds.js';
export { isSameValue } from './history/same-value.js';
export {
  aboutGroupOf,
  groupNoun,
  needsNoNoun,
  scopedWord,
  scopeIn,
  type Scope,
  type ScopedFault,
} from './history/scope.js';
export * from './history/served-in-part.js';
export { SpanIndex } from './history/spans.js';
export * from './history/step-words.js';
export * from './history/table/index.js';
export { listsOf, type ListBuilder } from './history/table/list-builder.js';
export { NamedClients, type PassedOver } from './history/table/named-clients.js';
export { STAND_INS, type StandIn } from './history/table/op-table.js';
export { errorIn } from './history/table/rows.js';
export { identity } from './history/table/values.js';
export { withoutKeys } from './history/table/without-keys.js';
export { compareTerms } from './history/terms.js';
export { searchTies, type TieOutcome } from './history/tie-search.js';
export { Ties } from './history/ties.js';
export * from './history/trace.js';
export { storedSteps, transactionsOf, transactionTableOf } from './history/transactions/builder.js';
export { MalformedTransaction } from './history/transactions/micro-ops.js';
export { doubled, Pairs, widened } from './history/transactions/pairs.js';
export { INITIAL, UNKNOWN_READ, type Transactions } from './history/transactions/transactions.js';
export type { SetUse } from './history/unordered.js';
export * from './log-tail.js';
export * from './options/define-suite.js';
export { adminCallsOf, defineAdmin, type Admin, type AdminCall } from './plugin/admin.js';
export { aftermathOf } from './plugin/aftermath.js';
export type * from './plugin/app-tests.js';
export * from './plugin/bank.js';
export { interceptCalls } from './plugin/call-interceptor.js';
export { extendCalls, extraCallMs } from './plugin/call-patience.js';
export { usableResult } from './plugin/check-result.js';
export * from './plugin/checker.js';
export { Failed, failed, neverConnected, opErrorOf } from './plugin/client-errors.js';
export * from './plugin/client.js';
export {
  defineClient,
  type CallOf,
  type CallValues,
  type ClientOperation,
  type ClientParts,
  type WrittenValue,
} from './plugin/define-client.js';
export * from './plugin/define-cluster.js';
export { defineDatabase } from './plugin/define-database.js';
export {
  assertModel,
  defineModel,
  hasExactKey,
  type Answer,
  type ModelByAnswers,
  type ModelBySteps,
  type Seen,
} from './plugin/define-model.js';
export { defineNemesis, type FaultKind, type NemesisDraft, type StartedFault } from './plugin/define-nemesis.js';
export { defineSystem, type SystemDraft } from './plugin/define-system.js';
export type { CommandLine } from './plugin/system-fields/nodes.js';
export { defineWorkload, type WorkloadDraft } from './plugin/define-workload.js';
export { defineChecker } from './plugin/define.js';
export type { Fault } from './plugin/fault-lifecycle.js';
export { bearable } from './plugin/fault-limits.js';
export {
  aimAtLeader,
  chooseTargets,
  releaseNode,
  reserveNode,
  type FaultStart,
  type TargetRule,
} from './plugin/fault-targets.js';
export { groupsOf } from './plugin/groups.js';
export type * from './plugin/history-map.js';
export type * from './plugin/known-database.js';
export { knownGroups, rememberGroups } from './plugin/known-groups.js';
export { claimsToLead } from './plugin/leaders.js';
export * from './plugin/limits.js';
export { forEachLine } from './plugin/lines.js';
export type { LogPattern, LogPatterns } from './plugin/log-patterns.js';
export { withMembers } from './plugin/membership/system.js';
export * from './plugin/model.js';
export * from './plugin/nemesis.js';
export {
  anyOf,
  isMarked,
  reasonsIn,
  statesIn,
  wrong,
  type AnyOf,
  type NextState,
  type Wrong,
} from './plugin/next-states.js';
export * from './plugin/reach.js';
export { nodesInScope, nodesOutOfScope, scopedRun } from './plugin/scoped-run.js';
export { onSocketWrite } from './plugin/socket-writes.js';
export * from './plugin/system.js';
export { isTrialKey } from './plugin/trial-key.js';
export * from './plugin/who-leads.js';
export * from './plugin/operation.js';
export * from './plugin/workload.js';
export * from './random/random.js';
export { hide } from './secrets/hide.js';
export { knownSecrets } from './secrets/known.js';
export { isOrdinary, isSecretFileName, isSecretName } from './secrets/names.js';
export { PasswordList, STAND_IN } from './secrets/password-list.js';
export { HIDDEN, redactor, type Program } from './secrets/passwords.js';
export { secretsIn } from './secrets/search.js';
export { namesSecretFile } from './secrets/variables.js';
export { MEBIBYTE, readTextFile } from './text-file.js';
export * from './text.js';
export * from './time/clock.js';
export {
  beforeDeadline,
  deadlineIn,
  ifLate,
  ifTimeAllows,
  leavingTime,
  msLeft,
  OutOfTime,
  unlessLate,
  until,
  untilAsync,
  type Deadline,
} from './time/deadline.js';
export * from './time/retry.js';
export * from './time/timeout-factor.js';
export * from './time/wait.js';
export * from './time/within.js';
