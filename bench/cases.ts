// Runs the casebook on stand-in images: npm run cases -- [CASE...] [--runs N] [--images | --measure]
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { program } from 'commander';
import { execa } from 'execa';
import { imageVariables, type StandIn } from '../clusters/docker/testing/stand-in.js';
import { messageOf } from '../src/errors.js';
import { measureCase } from './case-times.js';

const BOOK = 'examples/cases';
const print = (line: string): boolean => process.stdout.write(`${line}\n`);
const faultline = execa({ stdio: ['ignore', 2, 2], env: { FAULTLINE_PULL: 'never' } });

/** Makes a stand-in for each `NAME_IMAGE` of a case's compose file that is not set. */
async function imagesFor(name: string): Promise<Record<string, string>> {
  const variables = new Set(readFileSync(`${BOOK}/${name}/compose.yaml`, 'utf8').match(/(?<=\$\{)\w+(?=_IMAGE\b)/g));
  const standIns: StandIn[] = [];
  for (const image of [...variables].filter((each) => process.env[`${each}_IMAGE`] === undefined)) {
    const path = `../clusters/docker/testing/stand-ins/${image.toLowerCase()}.js`;
    const { standIn } = (await import(path)) as { standIn: StandIn };
    standIns.push(standIn);
  }
  return imageVariables(...standIns);
}

/** Returns why a case failed, or undefined if it passed. */
async function runCase(name: string, runs: string): Promise<string | undefined> {
  const run = faultline({ env: await imagesFor(name), reject: false });
  const { exitCode } = await run`node bin/faultline.js test --suite ${BOOK}/${name}/suite.yaml --runs ${runs}`;
  return exitCode === 0 ? undefined : `exit code ${exitCode}`;
}

program
  .name('npm run cases --')
  .argument('[cases...]', 'names in examples/cases, or their beginnings (default: all)')
  .option('--runs <n>', 'runs of each entry', '1')
  .option('--images', 'only make the images, and print the variables that select them')
  .option('--measure', "time the command of each case's README, in place of its suite")
  .parse();
const { runs, images, measure } = program.opts<{ runs: string; images?: boolean; measure?: boolean }>();
const all = readdirSync(BOOK).filter((name) => existsSync(`${BOOK}/${name}/compose.yaml`));
const names = (program.args.length === 0 ? [''] : program.args).flatMap((start) => {
  const found = all.includes(start) ? [start] : all.filter((name) => name.startsWith(start));
  return found.length > 0 ? found : program.error(`No case starts with "${start}". The cases: ${all.join(', ')}`);
});

if (images === true) {
  const variables: Record<string, string> = {};
  for (const name of names) Object.assign(variables, await imagesFor(name));
  for (const [name, image] of Object.entries(variables)) print(`export ${name}=${image}`);
} else if (measure === true) {
  for (const name of names) {
    const env = { ...(await imagesFor(name)), FAULTLINE_PULL: 'never' };
    print(`${name}: ${await measureCase(`${BOOK}/${name}`, Number(runs), env)}`);
  }
} else {
  const failures = new Map<string, string | undefined>();
  for (const name of names) failures.set(name, await runCase(name, runs).catch(messageOf));
  for (const [name, why] of failures) print(why === undefined ? `✓ ${name}` : `✗ ${name}: ${why}`);
  const failed = [...failures.values()].filter((why) => why !== undefined).length;
  print(`${failures.size - failed} passed, ${failed} failed`);
  process.exitCode = failed === 0 ? 0 : 1;
}
