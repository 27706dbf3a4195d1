import { Kind, parse, type DocumentNode } from 'graphql';
import { directiveOf, directiveText } from '#server/declarations/type-nodes.ts';

const [denial] = parse('extend type Status @deny(update: ["inReplyTo.author.blocked"])', {
  noLocation: true,
}).definitions;

/**
 * Somebody who is blocked cannot change the replies that they wrote before. This rule stands in no file, because it needs both `people.graphql` and
 * `replies.graphql`, and an app can replace either.
 */
export function withBlockedReplies(typeDefs: DocumentNode): DocumentNode {
  const objects = typeDefs.definitions.filter((definition) => definition.kind === Kind.OBJECT_TYPE_DEFINITION);
  const typeOf = (object: string, field: string): string | null => {
    const found = objects.find(({ name }) => name.value === object)?.fields?.find(({ name }) => name.value === field);
    return directiveText(directiveOf(found ?? {}, 'association'), 'type');
  };
  const status = objects.find(({ name }) => name.value === 'Status');
  const hasBoth = typeOf('User', 'blocked') === 'blocks' && typeOf('Status', 'inReplyTo') === 'repliesto';
  const isUserSubject = objects.some((object) => object.name.value === 'User' && directiveOf(object, 'subject'));
  if (!hasBoth || !isUserSubject || status === undefined || denial?.kind !== Kind.OBJECT_TYPE_EXTENSION)
    return typeDefs;
  const extended = { ...status, directives: [...(status.directives ?? []), ...(denial.directives ?? [])] };
  return { ...typeDefs, definitions: typeDefs.definitions.map((each) => (each === status ? extended : each)) };
}
