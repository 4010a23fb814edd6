# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands that start a lab host: User Mode Linux, or Debian's kernel for virtual machines in QEMU.

Both boot a copy-on-write file over the same disk image, and print their console.
"""

from __future__ import annotations

import subprocess
from pathlib import Path

from topology import HostSpec, mac

JAIL = Path(__file__).resolve().parents[1] / "uml" / "uml-jail"
MODULES = "/usr/lib/uml/modules"
QEMU = Path(__file__).resolve().parents[3] / ".cache" / "qemu"
"""Where `tools/setup qemu` puts the kernel, and a disk with its modules."""
BUILT = QEMU.with_name("kernels")
"""Where `tools/setup oldkernel newkernel` puts its kernels."""
INIT = "/usr/sbin/host-init"


def _settings(host: HostSpec) -> list[str]:
    """The words of the kernel's command line that both kernels get."""
    nets = ",".join(f"eth{i}={address}" for i, (_, address) in enumerate(host.nets))
    usual = "rw quiet selinux=0 panic=1 systemd.show_status=0 systemd.log_level=warning"
    return [f"LAB_NAME={host.name}", f"LAB_NET={nets}", *usual.split()]


def user_mode_linux(host: HostSpec, folder: Path, image: Path, memory: str) -> list[str]:
    """The kernel that the host names, or the image's own, or this machine's."""
    own = image / "kernel"
    if host.kernel:
        command = [f"{BUILT}/{host.kernel}/linux.uml", f"LAB_MODULES={BUILT}/{host.kernel}/modules"]
        command += ["seccomp=auto"]  # faster than ptrace
    elif own.is_dir():  # its loader is in the present folder, see build-image
        command = ["env", "-C", str(own), f"LD_LIBRARY_PATH={own}", "./linux.uml", f"LAB_MODULES={own}/modules"]
    else:
        version = subprocess.run(["linux.uml", "--version"], check=True, stdout=subprocess.PIPE, text=True)
        command = ["linux.uml", f"LAB_MODULES={MODULES}/{version.stdout.strip()}"]
    command += [f"mem={memory}", f"ubd0={folder}/disk.cow,{image}/disk.ext4", "root=/dev/ubda", f"init={INIT}"]
    command += [
        # The MAC address follows from the address: a host that comes back is the same one.
        f"vec{i}:transport=tap,ifname={host.name}-{i},depth=128,gro=1,mac=02:00:{mac(address)}"
        for i, (_, address) in enumerate(host.nets)
    ]
    command += [f"uml_dir={folder}/", "umid=g", "con=null", "con0=null,fd:1", "ssl=null", "console=tty0", "noreboot"]
    return [str(JAIL), str(folder), *command, *_settings(host)]


def qemu(host: HostSpec, folder: Path, image: Path) -> list[str]:
    """An emulated processor, so no KVM is needed. The disks are NVMe, which this kernel reads without modules."""
    disk = folder / "disk.qcow2"
    if not disk.exists():
        create = ["qemu-img", "create", "-q", "-f", "qcow2", "-F", "raw", "-b", f"{image}/disk.ext4", str(disk)]
        subprocess.run(create, check=True)
    command = ["qemu-system-x86_64", "-accel", "tcg", "-m", "512M", "-nodefaults", "-no-reboot", "-display", "none"]
    command += ["-serial", "stdio", "-kernel", f"{QEMU}/vmlinuz", "-device", "nvme,serial=lab"]
    unlocked = "backing.file.locking=off"  # User Mode Linux locks the image in its own way
    for i, drive in enumerate((f"{disk},cache=unsafe,{unlocked}", f"{QEMU}/modules.ext4,format=raw,readonly=on"), 1):
        command += ["-drive", f"if=none,id=disk{i},file={drive}", "-device", f"nvme-ns,drive=disk{i},nsid={i}"]
    for i, (_, address) in enumerate(host.nets):
        command += ["-netdev", f"tap,id=net{i},ifname={host.name}-{i},script=no,downscript=no,vnet_hdr=off"]
        command += ["-device", f"virtio-net-pci,netdev=net{i},romfile=,mac=02:00:{mac(address)}"]
    first = (
        "mount -t devtmpfs none /dev; mkdir -p /lib/modules; mount -t ext4 -o ro /dev/nvme0n2 /lib/modules; "
        f"/sbin/modprobe -a virtio_pci virtio_net; exec {INIT}"
    )
    words = ["root=/dev/nvme0n1", "rootwait", "console=ttyS0", "mitigations=off", "no_timer_check", "norandmaps"]
    return [*command, "-append", " ".join([*words, *_settings(host), f'init=/bin/sh -- -c "{first}"'])]
