import { readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { z } from 'zod';
import { currentPlan, planFileSchema } from '../../runner/store/migrate.js';
import { runInMemory } from '../support/implied-target.js';

const FOLDER = new URL('../fixtures/regressions/', import.meta.url);
const CASES = readdirSync(FOLDER).filter((name) => name.endsWith('.json'));
const caseSchema = z.strictObject({ why: z.string(), plan: planFileSchema });

/**
 * Plans that once exposed a bug in a correct service or in faultline. They are stored in full, so they do not depend on
 * what a seed generates today.
 */
it.each(CASES.sort())('%s does not fail any more', { timeout: 60_000 }, async (name) => {
  const { why, plan } = caseSchema.parse(JSON.parse(readFileSync(new URL(name, FOLDER), 'utf8')));
  expect(why.length).toBeGreaterThan(20);
  const { results } = await runInMemory(currentPlan(plan), new AbortController().signal);
  expect(results.verdict, `${why} ${results.headline}`).not.toBe('invalid');
});
