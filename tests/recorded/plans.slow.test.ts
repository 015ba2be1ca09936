// @module-tag own-process
// CONTRIBUTING.md says how to update the recorded files.
import { expect, it } from 'vitest';
import { CASES } from './cases.js';
import { useStandIns } from './stand-ins.js';
import { refusalOf, resultsFolder, transcriptOf } from './transcript.js';

it.each(Object.entries(CASES))('the plans of the group %s are as recorded', async (group, cases) => {
  const describe = group === 'refused' ? refusalOf : transcriptOf;
  const sections: string[] = [];
  for (const [options, project = 'store'] of cases) {
    using results = resultsFolder();
    await useStandIns(project, results.path);
    sections.push(await describe(options, results.path));
  }
  await expect(sections.join('\n')).toMatchFileSnapshot(`plans/${group}.txt`);
});
