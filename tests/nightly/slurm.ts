import { join } from 'node:path';
import { Machine, put, textOf, type Morning, type Night } from './machine.js';

/** Runs a job at once, with the variables that Slurm sets. It refuses options that are not emulated here. */
const SBATCH = `#!/bin/sh
job=$(mktemp) && cat > "$job" && chmod +x "$job"
for word; do
  case $word in
    --array=1-*) count=\${word#*-array=1-} ;;
    --output=*) output=\${word#*=} ;;
    --cpus-per-task=*) export SLURM_CPUS_PER_TASK="\${word#*=}" ;;
    --parsable | --wait | --time=* | --dependency=afterany:$ARRAY) ;;
    *) echo "sbatch: $word is not emulated" >&2; exit 1 ;;
  esac
done
[ -n "$count" ] || SLURM_JOB_ID=9$ARRAY exec "$job" > "$output" 2>&1
export SLURM_ARRAY_JOB_ID=$ARRAY SLURM_ARRAY_TASK_MIN=1 SLURM_ARRAY_TASK_STEP=1
export SLURM_ARRAY_TASK_MAX=$count SLURM_ARRAY_TASK_COUNT=$count
for id in $(seq "$count"); do
  SLURM_ARRAY_TASK_ID=$id "$job" > "$(echo "$output" | sed "s/%A/$ARRAY/; s/%a/$id/")" 2>&1 &
done
wait
echo "$ARRAY;cluster"
`;

/** Runs campaign/slurm.sh in a checkout that lasts from night to night. Its only exit code is the script's. */
export async function slurm(night: Night): Promise<Morning> {
  const machine = new Machine(night, night.repository);
  put(join(machine.home, 'sbatch'), SBATCH);
  put(join(machine.home, 'git'), `#!/bin/sh\necho ${night.revision}\n`);
  await machine.run(['sh', '-e'], 'npm ci\nsh campaign/slurm.sh', { ARRAY: `${night.number}` });
  const results = join(machine.workspace, 'results');
  return { codes: [machine.code], logs: [machine.log], junit: textOf(join(results, 'junit.xml')), results };
}
