import { join } from 'node:path';
import { Machine, put, textOf, type Morning, type Night } from './machine.js';

/** Runs campaign/kubernetes.sh with a volume that lasts from night to night. Its only exit code is the script's. */
export async function kubernetes(night: Night): Promise<Morning> {
  const machine = new Machine(night);
  machine.checkOut();
  put(join(machine.home, 'kubectl'), `#!/bin/sh\nexec node "${join(import.meta.dirname, 'kubectl.mjs')}" "$@"\n`);
  put(join(machine.home, 'date'), `#!/bin/sh\necho 20300101-00000${night.number}\n`);
  const volume = `${night.repository}-volume`;
  // The image of campaign/Dockerfile has the checkout, its commands and its revision.
  const script = 'npm ci\nPATH=$PWD/node_modules/.bin:$PATH sh campaign/kubernetes.sh example.com/shop:1';
  await machine.run(['sh', '-e'], script, { VOLUME: volume, FAULTLINE_REVISION: night.revision });
  const results = join(volume, 'results');
  return { codes: [machine.code], logs: [machine.log], junit: textOf(join(results, 'junit.xml')), results };
}
