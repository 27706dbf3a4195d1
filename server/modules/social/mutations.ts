import type {
  FriendshipInput,
  LikeInput,
  PostStatusInput,
  UnfriendInput,
  UnlikeInput,
} from '#schema/generated/server.ts';
import { idOfType } from '#server/gateway/resolvers/arguments.ts';
import {
  changeOfEdge,
  graphMutation,
  idIn,
  payloadEdge,
  payloadEntity,
  type EdgeIds,
} from '#server/gateway/resolvers/graph-mutation.ts';
import { propertiesOf } from '#server/gateway/resolvers/input-operations.ts';
import type { ResolverMap } from '#server/gateway/resolvers/resolver.ts';
import type { OperationOf } from '#server/graph/evaluation/command.ts';
import { shownProperties } from '#server/graph/schema-names.ts';
import { asksForFriendships } from './friend-requests.ts';

/** Mutations for posts, friendships and likes. */
export const socialMutations: ResolverMap = {
  Mutation: {
    postStatus: graphMutation((input: PostStatusInput, { entities }) => {
      const { author, inReplyTo = null, properties, ...others } = input;
      // Other modules and apps may add properties to a status, and to this input.
      const declared = shownProperties(entities.get('Status')?.properties ?? new Map());
      const shown = Object.fromEntries(
        Object.entries(others).filter(([name]) => name !== 'idempotencyKey' && declared.has(name)),
      );
      const created = { created: 0 };
      const posted = { from: idOfType(author, 'User', 'author'), type: 'posted', to: created };
      const reply =
        inReplyTo === null
          ? []
          : [addition({ from: created, type: 'repliesto', to: idOfType(inReplyTo, 'Status', 'inReplyTo') })];
      return {
        operations: [
          { kind: 'create-entity', type: 'Status', properties: propertiesOf(shown, properties) },
          addition(posted),
          ...reply,
        ],
        payload: ([status]) => ({ status: status?.id ?? null }),
      };
    }),
    befriend: graphMutation((input: FriendshipInput, declarations) => {
      const friendship = friendshipOf(input);
      const change = changeOfEdge(addition(friendship, input.properties));
      if (!asksForFriendships(declarations)) return change;
      const properties = propertiesOf({}, input.properties);
      const hasProperties = Object.keys(properties).length > 0;
      const asked = { user: idIn(friendship.from), friend: idIn(friendship.to), ...(hasProperties && { properties }) };
      const operations = [{ kind: 'call', name: 'befriend', input: asked }] as const;
      return { ...change, operations };
    }),
    unfriend: graphMutation((input: UnfriendInput) =>
      changeOfEdge({ kind: 'remove-association', ...friendshipOf(input) }),
    ),
    likeStatus: graphMutation((input: LikeInput) => changeOfEdge(addition(likeOf(input), input.properties))),
    unlikeStatus: graphMutation((input: UnlikeInput) => changeOfEdge({ kind: 'remove-association', ...likeOf(input) })),
  },
  FriendshipPayload: { user: payloadEntity('from'), friend: payloadEntity('to'), edge: payloadEdge },
  LikePayload: { user: payloadEntity('from'), status: payloadEntity('to'), edge: payloadEdge },
};

function friendshipOf({ user, friend }: { readonly user: string; readonly friend: string }): EdgeIds {
  return { from: idOfType(user, 'User', 'user'), type: 'friend', to: idOfType(friend, 'User', 'friend') };
}

function likeOf({ user, status }: { readonly user: string; readonly status: string }): EdgeIds {
  return { from: idOfType(user, 'User', 'user'), type: 'likes', to: idOfType(status, 'Status', 'status') };
}

/** An association that exists already is not changed. */
function addition(
  { from, type, to }: Pick<OperationOf<'add-association'>, 'from' | 'type' | 'to'>,
  given?: FriendshipInput['properties'],
): OperationOf<'add-association'> {
  return {
    kind: 'add-association',
    from,
    type,
    to,
    time: null,
    properties: propertiesOf({}, given),
    ifPresent: 'keep',
  };
}
