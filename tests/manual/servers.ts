// The Debian servers of a reader. Each has namespaces of its own, sees the files of this computer through a copy-on-write layer, and boots
// systemd without any service but its journal. A bridge on the reader's machine connects them, and leads nowhere else.
import { randomUUID } from 'node:crypto';
import { onTestFinished } from 'vitest';
import { waitFor } from '#tests/support/wait.ts';
import { stepMsMax, type Machine, type Terminal } from './machine.ts';

/** The address of the reader's machine. */
export const ownAddress = '10.0.0.9';

/** The first process of a server. The kernel's settings are read-only for it, and it sees only its own control group. */
const boot = `set -e
  cd /run/servers/$1
  read -r pid _ < /proc/self/stat && echo $pid > pid
  # Without xino, a folder gets another inode number when it leaves the cache, and tar takes it for renamed.
  mount -t overlay -o lowerdir=/,upperdir=upper,workdir=work,xino=on overlay root
  cd root
  if [ ! -e etc/prepared ]; then
    rm -rf etc/systemd/system/* usr/lib/systemd/system/*.wants usr/lib/systemd/system-generators
    mkdir etc/systemd/system/sysinit.target.wants
    ln -s /usr/lib/systemd/system/systemd-journald.service etc/systemd/system/sysinit.target.wants
    cat /etc/hosts > etc/hosts
    tr -d - < /proc/sys/kernel/random/uuid > etc/machine-id
    touch etc/prepared
  fi
  mount -t proc proc proc
  mount --bind -o ro proc/sys proc/sys
  mount -t sysfs -o ro sysfs sys
  mount -t cgroup2 cgroup2 sys/fs/cgroup
  for folder in dev run; do mount -t tmpfs -o mode=755 none $folder; done
  mount -t tmpfs none tmp
  cp -a /dev/{null,zero,full,random,urandom,tty} dev
  mkdir dev/{pts,shm} run/former
  mount -t devpts -o newinstance devpts dev/pts && ln -s pts/ptmx dev/ptmx
  pivot_root . run/former
  umount -l /run/former
  exec env -i container=test /usr/bin/setpriv --bounding-set -sys_time,-sys_module,-audit_control,-audit_read,-syslog \\
    /usr/lib/systemd/systemd --unit=multi-user.target`;

/** Stands in for ssh. The real one would also join its arguments, and give them to a shell. */
const ssh = `#!/bin/bash
  [ "$1" != -C ] || shift
  read -r address _ < <(getent ahostsv4 "\${1#root@}")
  shift
  exec nsenter --target "$(cat /run/servers/$address/pid)" --mount --pid --net --uts --ipc \\
    env -i HOME=/root PATH=/usr/local/bin:/usr/sbin:/usr/bin bash --norc -c "umask 022; cd; $*"`;

/** `hosts`: the IP address of each name. */
export async function connectServers(machine: Machine, hosts: Readonly<Record<string, string>>): Promise<void> {
  const lines = Object.entries({ localhost: '127.0.0.1', ...hosts }).map(([name, address]) => `${address} ${name}\n`);
  await machine.run('mkdir -p /run/servers/bin && cat > /run/servers/boot', boot);
  await machine.run('cat > /run/servers/bin/ssh && chmod +x /run/servers/bin/ssh', ssh);
  await machine.run('cat > /run/servers/hosts && mount --bind /run/servers/hosts /etc/hosts', lines.join(''));
  await machine.run(`ip link add hub type bridge && ip address add ${ownAddress}/24 dev hub && ip link set hub up`);
  machine.env['PATH'] = `/run/servers/bin:${machine.env['PATH']}`;
}

export class Server {
  readonly #machine: Machine;
  readonly #address: string;
  readonly #group: string;
  #init: Terminal | null = null;

  constructor(machine: Machine, address: string, group: string) {
    this.#machine = machine;
    this.#address = address;
    this.#group = group;
  }

  /** Runs shell commands as root. */
  run(commands: string): Promise<string> {
    return this.#machine.run(`ssh root@${this.#address} bash -e -o pipefail`, commands);
  }

  async powerOn(): Promise<void> {
    const init = this.#machine.start(`mkdir ${this.#group} && echo 0 > ${this.#group}/cgroup.procs
      exec nsenter --net=/run/netns/${this.#address} unshare --mount --pid --uts --ipc --cgroup --fork --kill-child \\
        bash --norc /run/servers/boot ${this.#address}`);
    this.#init = init;
    const hasBooted = () => init.stderr || this.run('systemctl is-active multi-user.target');
    await waitFor(`${this.#address} to boot`, hasBooted, stepMsMax);
    if (init.stderr !== '') throw new Error(init.stderr);
  }

  /** Kills all processes at once. The files stay. */
  async powerOff(): Promise<void> {
    if (this.#init === null) return;
    await this.#init.stop('SIGKILL');
    this.#init = null;
    await this.#machine.run(`rm -f /run/servers/${this.#address}/pid`);
    await waitFor('an empty control group', () => this.#machine.run(`find ${this.#group} -depth -type d -delete`));
  }

  /** The server is lost with its files, and a new one can take its address. */
  async remove(): Promise<void> {
    await this.powerOff();
    const address = this.#address;
    await this.#machine.run(
      `ip link delete to${address} && ip netns delete ${address} && rm -r /run/servers/${address}`,
    );
  }
}

/** A running server for the current test. */
export async function newServer(machine: Machine, address: string): Promise<Server> {
  await machine.run(`mkdir -p /run/servers/${address}/{upper,work,root}
    ip netns add ${address}
    ip link add to${address} master hub up type veth peer name eth0 netns ${address}
    ip -n ${address} address add ${address}/24 dev eth0
    for link in lo eth0; do ip -n ${address} link set $link up; done`);
  const parent = await machine.run(
    `echo -n $(findmnt -nf -t cgroup2 -o TARGET)$(sed -n 's/^0:://p' /proc/self/cgroup)`,
  );
  const server = new Server(machine, address, `${parent}/instaface-test-${randomUUID()}`);
  onTestFinished(() => server.powerOff());
  await server.powerOn();
  return server;
}
