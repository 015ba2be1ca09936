#!/bin/sh
# Runs kubernetes.yaml in kubectl's current namespace, prints the table, and exits as `faultline collect` does.
# Build the Dockerfile, push the image, and run: sh campaign/kubernetes.sh IMAGE
set -eu
image=${1:?name the image of the checkout}
night=$(date -u +%Y%m%d-%H%M%S)
shards=faultline-$night collect=faultline-$night-collect

# `kubectl wait` cannot wait for either of two conditions.
await() {
  while :; do
    conditions=$(kubectl get job "$1" --output 'jsonpath={.status.conditions[?(@.status=="True")].type}')
    case " $conditions " in *' Complete '* | *' Failed '*) return ;; esac
    sleep 5
  done
}

# If the script ends early, it stops the pods. 255 cannot be mistaken for a verdict.
trap 'kubectl delete job "$shards" "$collect" --ignore-not-found || :; exit 255' EXIT
trap exit INT TERM
sed "s|{{image}}|$image|g; s|{{night}}|$night|g" "$(dirname "$0")/kubernetes.yaml" | kubectl apply --filename -
await "$shards"
kubectl patch job "$collect" --patch '{"spec":{"suspend":false}}'
await "$collect"
code=$(kubectl get pods --selector "job-name=$collect" \
  --output 'jsonpath={.items[*].status..state.terminated.exitCode}')
trap - EXIT
kubectl logs "job/$collect" || :
exit "${code:-255}"
