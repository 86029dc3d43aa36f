#!/bin/sh
# As the first process of new namespaces, becomes the systemd of a debootstrapped root, which is only read.
#
#   boot-debian.sh ROOT DISK HOSTNAME SHARED    changes go to the folder DISK; the folder SHARED is at /mnt
set -eu
[ $$ = 1 ]
mount --make-rprivate /
mkdir -p "$2/changes" "$2/work" "$2/root"
mount -t overlay -o "lowerdir=$1,upperdir=$2/changes,workdir=$2/work" overlay "$2/root"
cd "$2/root"
if [ ! -e "$2/changes/etc/machine-id" ]; then
  tr -d - </proc/sys/kernel/random/uuid >etc/machine-id
  echo "$3" >etc/hostname
  : >etc/resolv.conf
fi
cp "$4/hosts" etc/hosts
mount --bind "$4" mnt
for empty in run dev; do mount -t tmpfs -o mode=0755 none $empty; done
for device in null zero full random urandom tty; do cp -a /dev/$device dev; done
mkdir dev/pts run/outside
mount -t devpts -o newinstance,ptmxmode=0666 none dev/pts
ln -s pts/ptmx dev/ptmx
# The kernel is shared: its settings, modules and clock stay out of reach.
mount -t proc proc proc
mount --bind -o ro proc/sys proc/sys
mount -t sysfs -o ro none sys
mount -t cgroup2 none sys/fs/cgroup
pivot_root . run/outside
umount --lazy /run/outside
mount --make-rshared /
exec setpriv --bounding-set=-sys_module,-sys_time,-sys_rawio,-mknod,-syslog,-audit_control \
  env -i container=vigo-test /lib/systemd/systemd --unit=multi-user.target
