/** All that applications/ may use of the runner. */
export { fateWords, hitSpans, messageWords, type HitSpan } from './analysis/hits.js';
export { holdsText } from './analysis/hold-words.js';
export { decisiveFindings, operationCount } from './analysis/results.js';
export { showSpan } from './analysis/round-words.js';
export {
  checkOperations,
  clusters,
  composeFiles,
  databaseHints,
  defaultComposeFile,
  surveyCompose,
} from './registry/built-ins.js';
export { pluginsInUse } from './registry/registered.js';
export type { Evidence, Headline } from './run/judge/evidence.js';
export { faultClause, type Subject } from './run/judge/fault-phrase.js';
export { isStarved, loadIn } from './run/judge/starvation.js';
export { allowedFaults } from './run/plan/available.js';
export { drawFamilies, type Extent, type FamilyRule } from './run/plan/family.js';
export type { FaultTable } from './run/plan/fault-table.js';
export { runCommand } from './run/plan/from-options.js';
export { meansAll, nemesisOfFault, REQUEST } from './run/plan/names.js';
export { windowNemeses } from './run/plan/nemeses.js';
export { isDefaultSchedule } from './run/plan/portfolio.js';
export { RoundDrawer } from './run/plan/round-drawer.js';
export { nemesesOf, planSchedule } from './run/plan/schedule.js';
export { suitsTier } from './run/plan/scoped-faults.js';
export { mayKeepObjects } from './run/read-run.js';
export { wholeReplayCommand } from './run/report.js';
export { copiesOf, digestOf } from './run/sources/sources.js';
export type { PlannedSchedule, ScheduleSetting, Target, TargetTest } from './run/target.js';
export { counts } from './shared/counted-faults.js';
export { notice, showProgress, type CliContext } from './shared/context.js';
export { defined } from './shared/defined.js';
export { MAX_SENTENCE } from './shared/findings.js';
export { importsOf } from './shared/imports.js';
export { lineAt, parseJsonFile } from './shared/json-file.js';
export { commandLineLayers, fileLayer, layeredOptions, loadOptions, parseFlags } from './shared/load-options.js';
export { alreadyExists, unwritable } from './shared/new-file.js';
export { learnSecretsOfNodes } from './shared/node-secrets.js';
export { foldersUp, portablePath } from './shared/paths.js';
export { guess, lookUp, nearestName } from './shared/suggest.js';
export {
  andList,
  capitalized,
  clip,
  clipWords,
  formatDuration,
  orList,
  plural,
  printable,
  shellWord,
  showCount,
  showValue,
  wrap,
} from './shared/text.js';
export {
  APP_WORKLOAD,
  hasEarlierRead,
  lineOf,
  type StateTable,
  type TestProof,
  type TestResult,
  type TestStep,
} from './store/app-tests.js';
export type { EarlierRun } from './store/earlier-run.js';
export { failedHolds, hasFailedOnlyAtHolds } from './store/failed-holds.js';
export { PRIORITY } from './store/families.js';
export { faultNames } from './store/fault-names.js';
export { NodeNames } from './store/node-names.js';
export type { Round as FaultRound, Step, When } from './store/rounds.js';
export type { RunFolder } from './store/run-folder.js';
export type { Plan, StoredPlan, StoredResults } from './store/schema.js';
export type { Explained, Stepped, Trace, Traced, Verb } from './store/stepping.js';
export { tiersOf } from './store/tiers.js';
export { patienceIn, stallNote } from './store/wait-notes.js';
