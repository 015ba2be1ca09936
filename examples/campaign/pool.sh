#!/bin/sh
# Keeps a machine working for the campaigns of one branch. Run it at the top of a clone that nobody edits:
#   FAULTLINE_QUEUE=redis://:PASSWORD@HOST:6379 sh campaign/pool.sh main
# The campaign must test the same commit. CI services name it; elsewhere, add --revision "$(git rev-parse HEAD)".
set -u
branch=${1:?name the branch to follow}
: "${FAULTLINE_QUEUE:?set it to the URL of the queue}"
installed='' child=''

# A shell handles no signal while a command runs in the foreground.
stoppable() {
  "$@" &
  child=$!
  wait "$child"
}
trap 'kill "$child" 2> /dev/null; wait; exit' INT TERM

update() {
  git fetch --quiet origin "$branch" && git checkout --quiet --detach FETCH_HEAD || return
  revision=$(git rev-parse HEAD)
  [ "$revision" = "$installed" ] && return
  installed=''
  stoppable npm ci || return
  # Build your system here.
  installed=$revision
}

# A worker ends after a minute without work, and the next one starts from the newest commit.
while :; do
  update && stoppable node_modules/.bin/faultline worker --revision "$revision" --idle 1m || stoppable sleep 30
done
