import { cacheBaseOf, verifiedTokensFor } from '#server/config/memory.ts';
import type { Module } from '../module.ts';
import { Accounts } from './accounts.ts';
import { accountOperations, followAccounts, inSession } from './evaluate-accounts.ts';
import { FoldNamesTask } from './fold-names-task.ts';
import { accountResolvers } from './resolvers.ts';
import { withAccounts } from './schema.ts';

/** Keeps stored accounts true, and checks the sessions of forwarded commands. So a node without accounts can lead those with them. */
export const storedAccounts: Module = {
  operations: accountOperations,
  beforeCommand: inSession,
  afterCommand: followAccounts,
  leaderTasks: (leader) => {
    const subject = leader.declarations.rules?.subject;
    return subject?.isEmail ? [new FoldNamesTask(leader, subject)] : [];
  },
};

export const accounts: Module = {
  ...storedAccounts,
  extendSchema: withAccounts,
  derivedResolvers: accountResolvers,
  leaderTasks: (leader) => {
    const subject = leader.declarations.rules?.subject;
    return subject ? [new FoldNamesTask(leader, subject)] : [];
  },
  open: ({ config, declarations, isAllowedOrigin, ...host }) => {
    const subject = declarations.rules?.subject;
    if (!subject || isAllowedOrigin === null) return null;
    const { clusterSecret = '', limits, openId, siteUrl = config.publicUrl } = config;
    return new Accounts({
      ...host,
      clusterSecret,
      subject,
      subjectField:
        declarations.entities.get(subject.type)?.properties.get(subject.property)?.renamed ?? subject.property,
      openId,
      siteUrl,
      linkPage: config.linkPage,
      signInByLink: config.signInByLink ?? 'off',
      limits,
      verifiedTokensMax: verifiedTokensFor(cacheBaseOf(limits)),
      isAllowedOrigin,
    });
  },
};
