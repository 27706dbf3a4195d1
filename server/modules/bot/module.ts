import type { MutationReportBotArgs, MutationSetBotArgs } from '#schema/generated/server.ts';
import type { OperationContext } from '#server/gateway/operation/operation-context.ts';
import { forOperators, withTraits } from '#server/gateway/resolvers/resolver.ts';
import { assert, GraphError } from '#server/graph/errors.ts';
import { rightsOf } from '#server/graph/rules/read-rights.ts';
import type { Module } from '../module.ts';
import { BotControl, SharedBotControl, type ReportedBot } from './bot-control.ts';

export const bot: Module = {
  laterFiles: ['server/modules/bot/bot.graphql'],
  open: ({ threadChannel }) => (threadChannel === null ? new BotControl() : new SharedBotControl(threadChannel('bot'))),
  resolvers: {
    Query: {
      bot: withTraits({ readsGraph: false }, (_, _args, context) => controlOf(context).bot()),
    },
    Mutation: {
      setBot: withTraits(forOperators, (_, { input }: MutationSetBotArgs, context, info) =>
        context.once(info, async () => controlOf(context).change(input)),
      ),
      reportBot: withTraits({ readsGraph: false }, (_, { input }: MutationReportBotArgs, context, info) =>
        context.once(info, async () => {
          // Where people sign in, anybody can get the role `write`.
          if (context.sessions !== null && context.isRestricted)
            throw new GraphError('FORBIDDEN', 'this is for operators');
          return controlOf(context).report(input);
        }),
      ),
    },
    Bot: {
      heardAt: ({ receivedAtMs }: ReportedBot) => receivedAtMs,
      /** Deeds name entities, even those that the rules of an app hide from the client. */
      deeds: ({ deeds }: ReportedBot, _args, { seesAll, declarations }) =>
        seesAll || !rightsOf(declarations).hidesByApp ? deeds : [],
    },
  },
};

function controlOf(context: OperationContext): BotControl {
  const control = context.moduleService(BotControl);
  assert(control !== null, 'every gateway has opened the module of the bot');
  return control;
}
