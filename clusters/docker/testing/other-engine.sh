#!/bin/sh
# Usage: sh other-engine.sh ROOT FOLDER COMMAND...
#
# Runs an engine from the Debian system in ROOT, until standard input closes. All that it writes goes to FOLDER, which
# it sees as /engine. Start this as the first process of new mount, network, process and UTS namespaces.
set -eu
root=$1 folder=$2
shift 2

cd "$folder"
mkdir changes work root data
mount -t overlay overlay -o "lowerdir=$root,upperdir=$folder/changes,workdir=$folder/work" root
mkdir root/engine root/old
mount --bind "$folder" root/engine
mount -t proc proc root/proc
mount -t sysfs sysfs root/sys
mount -t tmpfs tmpfs root/run
mount --rbind /sys/fs/cgroup root/sys/fs/cgroup
mount --rbind /dev root/dev

# Containers cannot start under a chroot.
cd root
pivot_root . old
cd /
export PATH=/usr/sbin:/usr/bin
hash -r
umount --lazy /old
# The power layer reaches its containers by mount propagation.
mount --make-rshared /
ip link set lo up
# With another name, faultline does not look for the containers in its own network.
hostname other-engine

exec catatonit -- sh -c '"$@" & read -r _' sh "$@"
