import type { ModuleSwitches } from '#server/config/module-settings.ts';
import { accounts, storedAccounts } from './accounts/module.ts';
import { bot } from './bot/module.ts';
import { importMarks } from './import-marks/module.ts';
import { inspection } from './inspection/module.ts';
import type { Module } from './module.ts';
import { myData } from './my-data/module.ts';
import { files } from './files/module.ts';
import { noSocialGraph, socialGraph } from './social/module.ts';
import { undelete } from './undelete/module.ts';

/** The modules of a node, in the order in which their hooks run. */
export function modulesOf(switches: Partial<ModuleSwitches> = {}): readonly Module[] {
  const hasAccounts = switches.accounts === true;
  return [
    switches.social === false ? noSocialGraph : socialGraph({ hasAccounts }),
    hasAccounts ? accounts : storedAccounts,
    files,
    bot,
    undelete,
    inspection,
    myData,
    importMarks,
  ];
}
