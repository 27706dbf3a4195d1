/** The shell commands that ssh runs on a server. A server has no Node until they have unpacked a release, whose program does the rest. */
import { appFolder, home, keptFolder, lockFile, nodeOfRelease, programOfRelease, sentFolder } from './places.ts';
import { endMark } from './release.ts';

export interface Deployment {
  /** Hexadecimal digits. */
  readonly id: string;
  readonly waitSeconds: number;
  readonly hasOtherServers: boolean;
}

/** Small files take more space on a disk than in an archive, and the running node needs some too. */
const room = { perArchiveByte: 1.25, spareBytes: 128 * 2 ** 20 };

/** It reads the release from its standard input. */
export function installScript(deployment: Deployment, archiveBytes: number): string {
  const sent = sentFolder(deployment.id);
  const neededMiB = Math.ceil((archiveBytes * room.perArchiveByte + room.spareBytes) / 2 ** 20);
  // Each upload locks its folder, so one that is not locked is left from a deployment that was killed.
  return `set -e
    refuse() { echo "$1 Nothing was changed." >&2; exit 1; }
    [ "$(id -u)" = 0 ] || refuse 'Only root can deploy.'
    mkdir -p -m 700 ${home}
    find ${home} -maxdepth 1 -name 'sent-*' -exec flock --nonblock {} rm -rf {} ';'
    free=$(df --output=avail --block-size=1M ${home} | tail -1 | tr -d ' ')
    [ "$free" -ge ${neededMiB} ] || refuse "The disk is too full: ${home} has $free MiB free, and the release needs ${neededMiB}."
    trap 'rm -rf ${sent}' EXIT
    trap 'exit 1' HUP INT PIPE TERM
    mkdir -m 700 ${sent}
    exec 8<${sent}
    flock 8
    tar -x --no-same-owner -C ${sent} && rm ${sent}/${endMark} || refuse 'The release has not arrived whole.'
    ${takeLock(deployment)}
    ${step(sent, 'install', deployment)}`;
}

/** Ends a deployment to several servers. It does nothing on one that has not switched, or that has had another deployment since. */
export function keptScript(name: 'finish' | 'revert', deployment: Deployment): string {
  return `set -e
    [ -d ${home} ] || exit 0
    ${takeLock(deployment)}
    [ ! -d ${keptFolder(deployment.id)} ] || ${step(appFolder, name, deployment)}`;
}

/** The holder may have to wait for the new version, and then for the former one. */
function takeLock({ waitSeconds }: Deployment): string {
  return `exec 9>>${lockFile}
    flock --wait 1 9 || { echo 'Waiting for another deployment to end.'; flock --wait ${2 * waitSeconds + 60} 9; } ||
      { echo 'Another deployment is still running. Nothing was changed.' >&2; exit 1; }`;
}

function step(release: string, name: string, { id, waitSeconds, hasOtherServers }: Deployment): string {
  const options = `--id ${id} --wait ${waitSeconds}${hasOtherServers ? ' --keep' : ''}`;
  return `${release}/${nodeOfRelease} ${release}/${programOfRelease} ${name} ${options}`;
}
