/**
 * The service that cleans up after an installation. It waits for the lock, so it runs when the installer has ended in any way: by a lost connection,
 * by a signal, or for lack of memory. It also runs at each boot.
 */
import {
  appFolder,
  lockFile,
  nodeOfRelease,
  programOfRelease,
  switchFolder,
  trashFolder,
  undoneFolder,
  unitFolder,
} from './places.ts';
import { run } from './programs.ts';
import { changesIn, replaceFile } from './system-files.ts';
import { backupUnit, nodeUnit, reloadUnits } from './systemd.ts';

const name = 'instaface-rollback.service';

/** A switch moves both versions, and only one of them may have the program: 0.8.0 lacks it. systemd turns `$$` into `$`. */
const script = [
  `for release in ${switchFolder}/next ${appFolder} ${switchFolder}/former; do`,
  `  if [ -d ${switchFolder} ] && [ -f $$release/${programOfRelease} ]; then`,
  `    $$release/${nodeOfRelease} $$release/${programOfRelease} undo || exit 1; fi; done;`,
  `rm -rf ${trashFolder} ${undoneFolder};`,
  `! systemctl is-active --quiet ${nodeUnit} || systemctl start ${backupUnit} || true`,
];

const unit = `# \`instaface deploy\` writes this file.
[Unit]
Description=Instaface rollback of an unfinished deployment
ConditionPathExists=${lockFile}
StartLimitIntervalSec=0

[Service]
ExecStart=/usr/bin/flock ${lockFile} /bin/sh -c '${script.join(' \\\n  ')}'
Restart=on-failure
RestartSec=10

[Install]
WantedBy=multi-user.target
`;

/** The caller must hold the lock. */
export async function startRollbackService(): Promise<void> {
  for (const [path, content] of changesIn(new Map([[`${unitFolder}/${name}`, Buffer.from(unit)]]))) {
    replaceFile(path, content);
    await reloadUnits();
  }
  await run('systemctl', 'enable', '--no-reload', name);
  await run('systemctl', 'restart', name);
}
