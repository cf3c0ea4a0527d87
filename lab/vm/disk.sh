# shellcheck shell=bash
# The guest's disk image: the lab's Debian 12 base root, plus Debian's cloud kernel and everything that the lab needs to run
# inside the guest. The image is built once and cached below $STATE/vm.

DISK_SIZE=16G

# The base root masks these units because they make no sense in a container. A VM needs them.
DISK_UNITS=(
  systemd-udevd.service systemd-udevd-control.socket systemd-udevd-kernel.socket systemd-udev-trigger.service
  systemd-modules-load.service systemd-networkd.service
)

disk_recipe() {
  base_dir
  lab_packages
  echo "$DISK_SIZE $GUEST_ADDRESS ${DISK_UNITS[*]}"
  declare -f disk_build disk_unpack disk_add_kernel disk_configure
}

disk_dir() { echo "$STATE/vm/$(disk_recipe | sha256sum | cut -c1-16)"; }

disk_ready() {
  base_ready
  [ -e "$(disk_dir)" ] || locked "$STATE/vm/lock" disk_build
}

disk_build() {
  local dir new=$STATE/vm/new packages
  dir=$(disk_dir)
  [ ! -e "$dir" ] || return 0
  say "lab: building the VM's disk image, once"
  find "$STATE/vm" -mindepth 1 -maxdepth 1 -type d -exec rm -rf --one-file-system {} + # outdated or unfinished images
  mkdir "$new"
  cp -a "$(base_root)" "$new/root"
  mapfile -t packages < <(lab_packages)
  debian_repository bookworm "$new/packages" "$new/root" "${packages[@]}"
  disk_unpack "$new/root" "$new"/packages/*.deb
  disk_add_kernel "$new"
  disk_configure "$new"
  # The guest cannot reach a Debian mirror, so the lab inside it needs a finished base root.
  mkdir -p "$new/root/var/lib/davit-lab/base"
  cp -a "$(base_dir)" "$new/root/var/lib/davit-lab/base/"
  mkfs.ext4 -q -d "$new/root" "$new/disk.img" "$DISK_SIZE" >/dev/null
  rm -rf --one-file-system "$new"/{root,packages,kernel}
  mv "$new" "$dir"
}

# Unpacks packages without running their maintainer scripts. /lib and /bin stay symbolic links.
disk_unpack() { # ROOT DEB...
  local deb
  for deb in "${@:2}"; do dpkg-deb --fsys-tarfile "$deb" | tar -x --keep-directory-symlink -C "$1"; done
}

# This kernel has NVMe and ext4 built in, so the guest boots without an initrd.
disk_add_kernel() { # FOLDER
  local package
  locked "$STATE/artifacts/lock" debian_fetch bookworm "$1/kernel" linux-image-cloud-amd64
  package=$(dpkg-deb -f "$1"/kernel/linux-image-cloud-amd64_*.deb Depends | cut -d' ' -f1)
  locked "$STATE/artifacts/lock" debian_fetch bookworm "$1/kernel" "$package"
  disk_unpack "$1/root" "$1/kernel/$package"_*.deb
  chroot "$1/root" depmod "${package#linux-image-}"
  cp "$1/root/boot/vmlinuz-${package#linux-image-}" "$1/vmlinuz"
}

disk_configure() { # FOLDER
  local root=$1/root units=$1/root/etc/systemd/system unit
  for unit in "${DISK_UNITS[@]}" lab-cgroups.service sysinit.target.wants/lab-cgroups.service; do rm "$units/$unit"; done
  ln -s /lib/systemd/system/systemd-networkd.service "$units/multi-user.target.wants/"
  printf '%s\n' '[Match]' 'Name=eth0' '[Network]' "Address=$GUEST_ADDRESS/24" "Gateway=$GATEWAY" >"$root/etc/systemd/network/eth0.network"
  echo h1 >"$root/etc/hostname"
  printf '%s\n' '127.0.0.1 localhost' "$GUEST_ADDRESS h1 controller.example.test" >"$root/etc/hosts"
  echo "nameserver $GATEWAY" >"$root/etc/resolv.conf"
  tr -d - </proc/sys/kernel/random/uuid >"$root/etc/machine-id"
  ssh-keygen -q -t ed25519 -N '' -C davit-lab -f "$1/key"
  install -D -m 0600 "$1/key.pub" "$root/root/.ssh/authorized_keys"
  echo "$GUEST_ADDRESS $(<"$root/etc/ssh/ssh_host_ed25519_key.pub")" >"$1/known_hosts"
}
