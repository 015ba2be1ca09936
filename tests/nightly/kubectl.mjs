// Stands in for kubectl and its cluster. A Job's pods run at once as local processes, with $VOLUME as their volume.
import { spawn } from 'node:child_process';
import console from 'node:console';
import { once } from 'node:events';
import { openSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import process from 'node:process';
import { parseAllDocuments } from 'yaml';

const [verb, kind, name, ...rest] = process.argv.slice(2);
const stored = (file) => join(process.env.HOME, file);
const read = (file) => readFileSync(stored(file), 'utf8');
const jobs = () =>
  parseAllDocuments(read('manifest')).flatMap((each) => (each.get('kind') === 'Job' ? each.toJS() : []));

async function runJob({ metadata, spec }) {
  const [{ command, args, env, resources, volumeMounts }] = spec.template.spec.containers;
  const variables = Object.fromEntries(env.map(({ name, value }) => [name, value ?? `${resources.requests.cpu}`]));
  const [program, ...words] = [...command, ...args].map((word) =>
    word.replaceAll(volumeMounts[0].mountPath, process.env.VOLUME),
  );
  const log = openSync(stored(`${metadata.name}.log`), 'a');
  const pods = Array.from({ length: spec.completions ?? 1 }, async (_, index) => {
    const place = spec.completionMode === 'Indexed' ? { JOB_COMPLETION_INDEX: `${index}` } : {};
    const pod = spawn(program, words, { env: { ...process.env, ...variables, ...place }, stdio: ['ignore', log, log] });
    return (await once(pod, 'exit'))[0];
  });
  writeFileSync(stored(`${metadata.name}.code`), `${Math.max(...(await Promise.all(pods)))}`);
}

if (verb === 'apply') {
  writeFileSync(stored('manifest'), readFileSync(0));
  for (const job of jobs()) if (!job.spec.suspend) await runJob(job);
} else if (verb === 'patch') await runJob(jobs().find(({ metadata }) => metadata.name === name));
else if (verb === 'get' && kind === 'job') console.log(read(`${name}.code`) === '0' ? 'Complete' : 'Failed');
else if (verb === 'get' && kind === 'pods') console.log(read(`${rest[0].replace('job-name=', '')}.code`));
else if (verb === 'logs') console.log(read(`${kind.replace('job/', '')}.log`));
else throw new Error(`kubectl ${verb} is not emulated`);
