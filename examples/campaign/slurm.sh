#!/bin/sh
# Runs the suite as a Slurm array, collects it into results/, and exits as `faultline collect` does.
# Run `sh campaign/slurm.sh` after `npm ci`, at the top of a checkout that all nodes can see.
set -eu
FAULTLINE_REVISION=$(git rev-parse HEAD)
export FAULTLINE_REVISION
mkdir -p faultline-parts

array=$(sbatch --parsable --array=1-20 --cpus-per-task=4 --time=55 --output=faultline-parts/%A-%a.log << 'TASK'
#!/bin/sh -e
# Each task has its own folder, which starts with the index of earlier nights. A requeued task keeps its results.
part=faultline-parts/$SLURM_ARRAY_JOB_ID/$SLURM_ARRAY_TASK_ID
mkdir -p "$part"
if [ -f results/index.ndjson ] && [ ! -f "$part/index.ndjson" ]; then cp results/index.ndjson "$part"; fi
exec node_modules/.bin/faultline test --suite faultline.suite.yaml \
  --shard auto --jobs "$SLURM_CPUS_PER_TASK" --budget 45m --results "$part"
TASK
)
array=${array%%;*} # the name of the cluster may follow

log=faultline-parts/$array.log code=0
sbatch --wait --dependency="afterany:$array" --time=15 --output="$log" << COLLECT || code=$?
#!/bin/sh
exec node_modules/.bin/faultline collect faultline-parts/$array/* --results results --junit results/junit.xml
COLLECT
cat "$log"
exit "$code"
