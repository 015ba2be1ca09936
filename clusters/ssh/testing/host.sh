#!/bin/sh
# Runs the sshd of a host. The arguments after the first five are files under /usr that the host lacks.
# `ip netns exec` also creates a mount namespace, so these mounts are private to the host and vanish with it.
set -e
sshd=$1 sudoers=$2 folder=$3 layer=$4 config=$5
shift 5
mount --bind "$folder/passwd" /etc/passwd
mount --bind "$folder/sudoers" "$sudoers"
if [ $# -gt 0 ]; then
  mount -t tmpfs tmpfs "$layer"
  mkdir "$layer/upper" "$layer/work"
  mount -t overlay overlay -o "lowerdir=/usr,upperdir=$layer/upper,workdir=$layer/work" /usr
  rm -f "$@"
fi
mount --bind /tmp /tmp
mount -o remount,ro,bind /tmp
exec "$sshd" -D -e -f "$config"
