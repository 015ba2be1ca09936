import { isRecord } from '../../../src/history/is-record.js';
import { evaluate, every, not, some, type Truth, type Variables } from './condition.js';
import { listOf, type Mapping } from './yaml.js';

/** The words of `only` and `except` that name other pipelines than the scheduled ones of a branch. */
const OTHER_PIPELINES =
  /^(api|chat|external|external_pull_requests|merge_requests|pipelines|pushes|tags|triggers|web)$/;

/** Whether a scheduled pipeline has this job, include or workflow. */
export function isScheduled({ rules, only, except }: Mapping, variables: Variables): Truth {
  if (rules !== undefined && rules !== null) return byRules(listOf(rules), variables);
  return every([...policyOf(only, variables), not(some(policyOf(except, variables)))]);
}

/** The first rule that matches decides. */
function byRules([rule, ...later]: readonly unknown[], variables: Variables): Truth {
  if (rule === undefined) return false;
  if (!isRecord(rule)) return undefined;
  const matches = every([
    'if' in rule ? evaluate(rule['if'], variables) : true,
    'changes' in rule || 'exists' in rule ? undefined : true,
  ]);
  const decision = rule['when'] !== 'never';
  if (matches === true) return decision;
  const otherwise = byRules(later, variables);
  return matches === false || otherwise === decision ? otherwise : undefined;
}

/** Whether each key of an `only` or `except` matches. */
function policyOf(policy: unknown, variables: Variables): readonly Truth[] {
  if (policy === undefined || policy === null) return [];
  return Object.entries(isRecord(policy) ? policy : { refs: policy }).map(([key, values]) => {
    if (key === 'refs') return some(listOf(values).map(matchesRef));
    return key === 'variables' ? some(listOf(values).map((each) => evaluate(each, variables))) : undefined;
  });
}

function matchesRef(ref: unknown): Truth {
  if (ref === 'schedules' || ref === 'branches') return true;
  return OTHER_PIPELINES.test(String(ref)) ? false : undefined;
}
