/** What `check`, `replay` and `shrink` do about the secrets that a stored run lacks. */
import { TEST_OPTIONS } from '../../src/options/test-options.js';
import { usageError } from '../../src/options/option-spec.js';
import { HIDDEN } from '../../src/secrets/passwords.js';
import { notice, type CliContext } from '../../runner/shared/context.js';
import { commandLineLayers, fileLayer, layeredOptions } from '../../runner/shared/load-options.js';
import { andList, shellWord } from '../../runner/shared/text.js';
import { learnSecretsOfOptions } from '../../runner/store/plan-secrets.js';
import type { StoredPlan, StoredResults } from '../../runner/store/schema.js';

/** Completes a stored plan with the options that were hidden in it. Throws a usage error if one is not set again. */
export function withSecretOptions(plan: StoredPlan, { environment }: CliContext): StoredPlan {
  const { systemOptions } = plan;
  const hidden = Object.keys(systemOptions).filter((name) => JSON.stringify(systemOptions[name]).includes(HIDDEN));
  if (hidden.length === 0) return plan;
  const layers = [...commandLineLayers({ flags: {}, environment }), fileLayer(TEST_OPTIONS, undefined)];
  const { option: options = {} } = layeredOptions({ option: TEST_OPTIONS.option }, layers);
  const missing = hidden.filter((name) => options[name] === undefined);
  if (missing.length > 0)
    throw usageError(
      `this run needs -o ${andList(missing)} again, because secrets are not stored`,
      `Set FAULTLINE_OPTION=${shellWord(hidden.map((name) => `${name}=...`).join(','))} for this command.`,
    );
  const secrets = Object.fromEntries(hidden.map((name) => [name, options[name]]));
  learnSecretsOfOptions(secrets);
  return { ...plan, systemOptions: { ...systemOptions, ...secrets } };
}

/**
 * Chooses between the results of a new check and those of the run, which were reached with the real secrets. The run's
 * stand if the new ones may be due to hiding, unless the question has changed: the user's code, or the promise.
 */
export function unlessDueToHiding(
  fresh: StoredResults,
  ofRun: StoredResults | undefined,
  isSameQuestion: () => boolean,
  context: CliContext,
): StoredResults {
  if (ofRun?.events !== fresh.events) return fresh;
  const needsSecret = fresh.tests?.some((test) => test.needsSecret) === true;
  const mayBeMisled = ofRun.sawSecrets === true && fresh.verdict !== ofRun.verdict;
  if (!needsSecret && !mayBeMisled) return fresh;
  if (isSameQuestion()) {
    notice(context, 'This run was judged with secrets that were not stored, so these are its original results.');
    return ofRun;
  }
  if (!needsSecret) notice(context, 'warning: the stored run has stand-ins for secrets, which may change its verdict.');
  return fresh;
}
