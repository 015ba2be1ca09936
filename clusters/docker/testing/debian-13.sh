#!/bin/sh
# Usage: sh debian-13.sh ROOT MIRROR
#
# Installs Debian 13 in the folder ROOT, with Docker and Podman, and with all that a virtual machine needs to boot it.
# Start this in a new mount namespace, so that the mounts of mmdebstrap end even if it is killed.
set -eu
root=$1 mirror=$2

engines=docker.io,docker-cli,podman,runc,netavark,aardvark-dns,catatonit,iptables,nftables,iproute2,mount
machine=linux-image-amd64,initramfs-tools,zstd,systemd-sysv,udev,dbus,apparmor,openssh-server,procps
# A short list of modules makes the initial RAM disk quick to build and to unpack.
few_modules='cd "$1"
  mkdir -p etc/initramfs-tools/conf.d usr/share/initramfs-tools/modules.d
  echo MODULES=list > etc/initramfs-tools/conf.d/guest
  printf "%s\n" virtio_pci virtio_blk ext4 > usr/share/initramfs-tools/modules.d/guest'
mmdebstrap --variant=apt --include="$engines,$machine" --essential-hook="$few_modules" --dpkgopt=force-unsafe-io \
  --dpkgopt='path-exclude=/usr/share/doc/*' --dpkgopt='path-exclude=/usr/share/locale/*' trixie "$root" "$mirror"
cd "$root"
chmod 755 .

# The guest has an address, but no gateway and no name server.
echo guest > etc/hostname
echo '127.0.0.1 localhost guest' > etc/hosts
: > etc/resolv.conf
printf '%s\n' '[Match]' Name=eth0 '[Network]' Address=10.0.2.15/24 > etc/systemd/network/eth0.network
chroot . systemctl -q enable systemd-networkd
chroot . systemctl -q mask systemd-networkd-wait-online apt-daily.timer apt-daily-upgrade.timer
# Debian's own AppArmor profiles are slow to compile under emulation. Docker loads its profile by itself.
chroot . systemctl -q mask apparmor
echo '/dev/vdb /var/lib/docker ext4 defaults' > etc/fstab

# One new key admits root and an ordinary member of the group docker.
ssh-keygen -q -t ed25519 -N '' -C guest -f etc/ssh/login
echo 'AuthorizedKeysFile /etc/ssh/login.pub' > etc/ssh/sshd_config.d/login.conf
chroot . useradd --create-home --shell /bin/bash --password '*' --groups docker dev

cat > etc/containers/containers.conf << 'END'
[containers]
# A build asks for very high limits by default, which a machine need not allow.
default_ulimits = ["nofile=4096:4096", "nproc=4096:4096"]

[engine]
# crun refuses a machine that has both versions of cgroups.
runtime = "runc"
# Podman runs without systemd.
cgroup_manager = "cgroupfs"
events_logger = "file"
END
