/** The secrets of a plan. Only its system's options and --start can hold any, and the command that repeats them. */
import { learnSecretsOfCommands } from '../../src/control/command-secrets.js';
import { hide, hideInCode, hideInData, hideInRecord, secretSpans } from '../../src/secrets/hide.js';
import { knownSecrets } from '../../src/secrets/known.js';
import { leavesOf, mapStrings } from '../../src/secrets/map-data.js';
import { isSecretField } from '../../src/secrets/fields.js';
import { namesOf } from '../../src/secrets/passwords.js';
import { withEqualStandIns } from '../../src/secrets/stand-ins.js';
import { defined } from '../shared/defined.js';
import type { StoredDeployed } from './deployed.js';
import type { StoredLogPatterns, StoredPlan } from './schema.js';

type Options = StoredPlan['systemOptions'];

/** Learns the secrets in the values of `-o`. */
export function learnSecretsOfOptions(options: Options): void {
  const leaves = leavesOf(options);
  knownSecrets().addNames(
    namesOf({ env: Object.fromEntries(leaves.map(([name, text]) => [name, text])), commands: [] }),
  );
  for (const [name, text] of leaves) {
    const secrets = isSecretField(name, text) ? [text] : secretSpans(text).map((span) => text.slice(...span));
    knownSecrets().addPasswords(secrets);
  }
}

/** Learns the secrets of a plan, and the names that its run must keep even if a password is the same word. */
export function learnSecretsOfPlan(plan: StoredPlan): void {
  const { suite, system, workload, nemeses, deployed, logPatterns } = plan;
  const labels = deployed?.instances.map(({ label }) => label) ?? [];
  const patterns = Object.values(logPatterns ?? {}).flat();
  const searchedWords = patterns.flatMap(({ source }) => source.match(/\b[a-z]+\b/gi) ?? []);
  const paths = [process.cwd(), ...(deployed?.deployment.compose ?? [])];
  knownSecrets().addNames([suite, system, workload, ...nemeses, ...labels, ...searchedWords, ...paths]);
  knownSecrets().addEnvironment();
  learnSecretsOfCommands([deployed?.deployment.start ?? '']);
  learnSecretsOfOptions(plan.systemOptions);
}

/** A plan as it may be stored and shown. */
export function publicPlan(plan: StoredPlan): StoredPlan {
  const { logPatterns, deployed } = plan;
  return {
    ...plan,
    command: hide(plan.command),
    systemOptions: mapStrings(hideInData(plan.systemOptions) as Options, withEqualStandIns),
    ...defined({
      deployed: deployed && publicDeployed(deployed),
      advice: hideInRecord(plan.advice),
      logPatterns: logPatterns && publicPatterns(logPatterns),
    }),
  };
}

function publicDeployed(deployed: StoredDeployed): StoredDeployed {
  const { start } = deployed.deployment;
  return start === undefined ? deployed : { ...deployed, deployment: { ...deployed.deployment, start: hide(start) } };
}

function publicPatterns({ found, ignored, ...builtIn }: StoredLogPatterns): StoredLogPatterns {
  const hidden = (patterns: typeof found) => patterns.map((one) => ({ ...one, source: hideInCode(one.source) }));
  return { found: hidden(found), ignored: hidden(ignored), ...builtIn };
}
