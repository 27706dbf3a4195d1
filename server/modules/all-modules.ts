import type { Client } from '#server/client/client.ts';
import type { ModuleSwitches } from '#server/config/module-settings.ts';
import { accounts, storedAccounts } from './accounts/module.ts';
import { bot } from './bot/module.ts';
import { inspection } from './inspection/module.ts';
import type { Module } from './module.ts';
import { pictures } from './pictures/module.ts';
import { noSocialGraph, socialGraph } from './social/module.ts';
import { undelete } from './undelete/module.ts';

/** The files that an export carries beside the graph. */
export { exportedPictures as attachments } from './pictures/exported-pictures.ts';
/** Uploads the files that an entity of a backup refers to. */
export { sendBackedUpPictures as sendBackedUpFiles } from './pictures/backed-up-pictures.ts';
/** Uploads a file that a seed brings along. */
export const sendFile = (client: Client, file: Blob): Promise<string> => client.sendPicture(file);

/** The modules of a node, in the order in which their hooks run. */
export function modulesOf(switches: Partial<ModuleSwitches> = {}): readonly Module[] {
  const peopleSignIn = switches.accounts === true;
  return [
    switches.social === false ? noSocialGraph : socialGraph({ peopleSignIn }),
    peopleSignIn ? accounts : storedAccounts,
    pictures,
    bot,
    undelete,
    inspection,
  ];
}
