import { joined } from '#server/gateway/resolvers/resolver.ts';
import type { Module } from '../module.ts';
import { friendPathResolvers } from './friend-path.ts';
import { PeopleFunctions } from './friend-requests.ts';
import { socialMutations } from './mutations.ts';
import { socialQueries } from './queries.ts';
import { isReply, markReplies } from './reply-marks.ts';
import { userResolvers } from './user-fields.ts';

const file = (name: string): string => `server/modules/social/${name}.graphql`;

/** Tells clients that the schema has no built-in users and statuses. */
export const noSocialGraph: Module = {
  laterFiles: [file('declared')],
  resolvers: { Declared: { social: () => false } },
};

/** `hasAccounts`: it then has rules, friend requests, blocks and mutes. */
export function socialGraph({ hasAccounts }: { readonly hasAccounts: boolean }): Module {
  return {
    files: [file('social'), ...(hasAccounts ? [file('people')] : [])],
    laterFiles: ['declared', 'replies', 'reply-marks', 'notices', ...(hasAccounts ? ['mutes', 'own-notices'] : [])].map(
      file,
    ),
    howToLeaveOut: 'leave out the built-in users and statuses with `extend schema @noSocial`',
    resolvers: joined(socialQueries, socialMutations, friendPathResolvers, userResolvers, {
      Declared: { social: () => true },
      Status: { isReply },
    }),
    afterCommand: markReplies,
    functions: (ofApp) => (hasAccounts ? new PeopleFunctions(ofApp) : ofApp),
  };
}
