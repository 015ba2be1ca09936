/** Kills the application of `--start` after faultline itself has been killed. It gets the run's ID and folder. */
import { join } from 'node:path';
import { Family } from '../shared/programs/family.js';
import { isAlive, LEDGER_FILE, readLedger, RUN_VARIABLE } from '../shared/programs/ledger.js';
import { environmentOf, listProcesses } from '../shared/programs/process-table.js';

const [runId, runDir = ''] = process.argv.slice(2);
const started = readLedger(join(runDir, LEDGER_FILE)).filter((entry) => entry.kind === 'process' && isAlive(entry));
const marked = listProcesses().filter(({ pid }) => environmentOf(pid, RUN_VARIABLE) === runId);
// A family includes the descendants that have overwritten their environment.
for (const member of [...started, ...marked]) new Family(member, {}).kill();
