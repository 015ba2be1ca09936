// @module-tag own-process
// CONTRIBUTING.md says how to update the recorded file.
import { expect, it } from 'vitest';
import { SIMULATIONS } from './cases.js';
import { useStandIns } from './stand-ins.js';
import { resultsFolder, simulationOf } from './transcript.js';

it('simulated runs have the recorded histories and verdicts', async () => {
  using results = resultsFolder();
  await useStandIns('store', results.path);
  const sections: string[] = [];
  for (const options of SIMULATIONS) sections.push(await simulationOf(options));
  await expect(sections.join('\n')).toMatchFileSnapshot('histories.txt');
});
