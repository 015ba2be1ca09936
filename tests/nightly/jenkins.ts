import { join } from 'node:path';
import { Machine, textOf, type Morning, type Night } from './machine.js';

/** Runs the shell step of the repository's Jenkinsfile. The workspace lasts from night to night. */
export async function jenkins(night: Night): Promise<Morning> {
  const file = textOf(join(night.repository, 'Jenkinsfile'));
  const machine = new Machine(night, `${night.repository}-workspace`);
  const path = (pattern: RegExp): string => join(machine.workspace, pattern.exec(file)?.[1] ?? 'missing');
  machine.checkOut();
  await machine.run(['sh', '-xe'], /sh '''(.*?)'''/s.exec(file)?.[1] ?? 'false', {
    JENKINS_URL: 'http://localhost/',
    JOB_NAME: 'nightly',
    BUILD_NUMBER: `${night.number}`,
    GIT_COMMIT: night.revision,
    WORKSPACE: machine.workspace,
  });
  return {
    codes: [machine.code],
    logs: [machine.log],
    junit: textOf(path(/junit '(.*?)'/)),
    results: path(/artifacts: '(.*?)\/\*\*'/),
  };
}
