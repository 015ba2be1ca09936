/** Tools that the built-in plug-ins share with the application. The package does not export them. */
export { HANGING_MS } from './control/disk.js';
export { OWED_DAMAGES } from './history/owed-damage.js';
export { SPARED } from './control/cluster.js';
export * from './control/instance-of.js';
export * from './control/logged-error.js';
export * from './control/needs-client.js';
export { Obstacle } from './control/obstacle.js';
export * from './control/ownership.js';
export * from './control/separate-servers.js';
export { argvOfLine, callsEngine, simpleCommandsIn, wordsIn, type Word } from './control/shell-words.js';
export { PROTOCOLS } from './control/statements.js';
export { shareOfEachTier, tiersBeside, storingTiers, tierOf } from './control/tiers.js';
export * from './control/wrong-guess.js';
export { hintOf } from './errors.js';
export * from './fence/kernel-fence.js';
export * as libc from './fence/libc.js';
export * from './fence/own-work.js';
export * from './fence/permissions.js';
export * from './fence/places.js';
export * from './fence/rule.js';
export * from './history/abandoned.js';
export { disappearanceOf, hadNoOtherFault } from './history/abandoned-damage.js';
export { ADMIN, isAdminEvent, isAdminValue, type AdminValue } from './history/admin.js';
export { commonestErrorOf } from './history/commonest-error-of.js';
export * from './history/deletes.js';
export * from './history/replicas.js';
export { NamedClients, type PassedOver } from './history/table/named-clients.js';
export { errorIn } from './history/table/rows.js';
export { withoutKeys } from './history/table/without-keys.js';
export { holdsData } from './history/data-files.js';
export { ask, tell, withKey, withRest, withThread } from './generator/ask.js';
export { numbered } from './generator/concat.js';
export { inForce } from './history/faults.js';
export * from './history/group-by.js';
export * from './history/call-text.js';
export { isAddition, isReadStep, isTransaction, stepsOf, expectedValue, writtenValue } from './history/changes.js';
export type { SetUse } from './history/unordered.js';
export { CONNECTION, END_TRANSACTION, type RecordedHit } from './history/hits.js';
export { keyedPair } from './history/keyed-pair.js';
export { argumentOf } from './history/lone-completion.js';
export type { DiskSpace } from './control/disk.js';
export { isPredecessor } from './control/open-clusters.js';
export * from './history/notes.js';
export * from './history/objects.js';
export { firstPosition, OperationList } from './history/operation-list.js';
export { orderOf } from './history/order-of.js';
export { callOrder, type CallColumns } from './history/call-order.js';
export { searchTies, type TieOutcome } from './history/tie-search.js';
export { STAND_INS, type StandIn } from './history/table/op-table.js';
export { Ties } from './history/ties.js';
export { harmByName } from './history/harm.js';
export { RACE_KINDS, raceIn, STEERED, type RaceRecord, type RaceScene } from './history/race.js';
export * from './history/ranges.js';
export { isRace, scenesOf, type FaultScene } from './history/race-scenes.js';
export type * from './history/reach.js';
export { aboutGroupOf, groupNoun, needsNoNoun, scopedWord, scopeIn, type ScopedFault } from './history/scope.js';
export { SpanIndex } from './history/spans.js';
export * from './history/step-words.js';
export * from './log-tail.js';
export { forEachLine } from './plugin/lines.js';
export { noteForwarder } from './control/forwarders.js';
export { adminCallsOf } from './plugin/admin.js';
export * from './plugin/bank.js';
export { interceptCalls } from './plugin/call-interceptor.js';
export { extendCalls, extraCallMs } from './plugin/call-patience.js';
export { Failed, opErrorOf } from './plugin/client-errors.js';
export { bearable } from './plugin/fault-limits.js';
export { groupsOf } from './plugin/groups.js';
export { knownGroups, rememberGroups } from './plugin/known-groups.js';
export { PATIENCE_MS, restoringMs, startWaitMs } from './plugin/limits.js';
export { nodesInScope, nodesOutOfScope, scopedRun } from './plugin/scoped-run.js';
export { onSocketWrite } from './plugin/socket-writes.js';
export { isTrialKey } from './plugin/trial-key.js';
export { EVENTUAL } from './plugin/workload.js';
export * from './text.js';
export { pollerFor } from './control/http-polls.js';
export { learnSecretsOfCommands, learnSecretsOfProgram } from './control/command-secrets.js';
export { hide } from './secrets/hide.js';
export { knownSecrets } from './secrets/known.js';
export { isOrdinary, isSecretFileName, isSecretName } from './secrets/names.js';
export { PasswordList, STAND_IN } from './secrets/password-list.js';
export { secretsIn } from './secrets/search.js';
export { HIDDEN, redactor, type Program } from './secrets/passwords.js';
export { namesSecretFile } from './secrets/variables.js';
export { decodeLeniently } from './decode.js';
export { MEBIBYTE, readTextFile } from './text-file.js';
export * from './time/retry.js';
export * from './time/timeout-factor.js';
export { compareTerms } from './history/terms.js';
export { claimsToLead } from './plugin/leaders.js';
export { callOff, heeding, timeoutError } from './time/within.js';
export { usableResult } from './plugin/check-result.js';
export { INITIAL, UNKNOWN_READ, type Transactions } from './history/transactions/transactions.js';
export { storedSteps, transactionsOf, transactionTableOf } from './history/transactions/builder.js';
export { MalformedTransaction } from './history/transactions/micro-ops.js';
export { identity } from './history/table/values.js';
export { listsOf, type ListBuilder } from './history/table/list-builder.js';
export { copyOf } from './history/data.js';
export { isSameValue } from './history/same-value.js';
export { doubled, Pairs, widened } from './history/transactions/pairs.js';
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
export { ABORT, JOIN, type LogStep, type Membership } from './history/log/transactions.js';
export { exactNumber } from './history/exact-number.js';
export { isPartition, OWN_KEY, SEND, STEPPED, type LogSteps } from './history/log/steps.js';
export { joinKind, namesNodes, type NodeGroups } from './history/node-groups.js';
export {
  beforeDeadline,
  deadlineIn,
  ifLate,
  ifTimeAllows,
  leavingTime,
  OutOfTime,
  msLeft,
  unlessLate,
  until,
  untilAsync,
  type Deadline,
} from './time/deadline.js';
export { isAcknowledged, isDeclaredRefusal, reportsError } from './history/answered.js';
export { SKIPPED, wasDeclined } from './history/refused-calls.js';
export { crashPointSchema, filePointSchema } from './control/point-schemas.js';
export type { Trap, TrapState } from './control/write-cache.js';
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
export { errorOf, FILE_ERROR_KIND } from './history/file-errors.js';
export type { ClientNetwork, ClientPlace, OutageKind, RunningClient } from './control/client-place.js';
export { CLIENT_LINKS } from './control/capability.js';
export type { ChildDeath, ChildWatchRequest } from './control/cluster.js';
export { mapLeaves } from './history/data.js';
export { ExactNumber } from './history/exact-number.js';
export { isBigintError, isLargeDouble, LargeIntegers, USE_BIGINT } from './history/large-integer.js';
export { hasExactKey, type Answer, type Seen } from './plugin/define-model.js';
export { isMarked, reasonsIn, statesIn } from './plugin/next-states.js';
