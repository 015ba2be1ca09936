import { expect, it } from 'vitest';
import { shellWord } from '../shared/text.js';
import { learnSecretsOfPlan, publicPlan } from './plan-secrets.js';
import type { StoredPlan } from './schema.js';

it.each([
  ['node api.js --secret kq81zzv', 'kq81zzv'],
  ['node api.js --password hunter', 'hunter'],
  ['mysql -pj4n8ccd shop && npm start', 'j4n8ccd'],
  ["API_TOKEN='u3 v9' npm start", 'v9'],
])('stores --start %s without its secret', (start, secret) => {
  const names = { suite: 'shop', system: 'app', workload: 'app', nemeses: [], systemOptions: {} };
  const command = `faultline test --start ${shellWord(start)}`;
  const plan = { ...names, command, deployed: { instances: [], deployment: { start } } } as unknown as StoredPlan;
  learnSecretsOfPlan(plan);
  expect(JSON.stringify(publicPlan(plan))).not.toContain(secret);
});
