/** The rules of `people.graphql` that are about the fields of later files. They stand in no file, because an app can replace each of these. */
import { Kind, parse, type DefinitionNode, type DocumentNode } from 'graphql';

/** `field`: the one that the rule needs, with its file. */
const later = [
  // Somebody who is blocked cannot change the replies that they wrote before.
  { field: 'replies.graphql inReplyTo', rule: 'extend type Status @deny(update: ["inReplyTo.author.blocked"])' },
  // What is missing there would show whom a person has blocked.
  { field: 'notices.graphql notices', rule: 'extend type User @access(field: "notices", read: ["self"])' },
];

export function withLaterRules(typeDefs: DocumentNode): DocumentNode {
  const objects = typeDefs.definitions.filter((definition) => definition.kind === Kind.OBJECT_TYPE_DEFINITION);
  const builtIn = objects.filter(({ name }) => name.value === 'User' || name.value === 'Status');
  const present = new Set(
    builtIn.flatMap(({ fields = [] }) => fields.map(({ name }) => `${name.loc?.source.name} ${name.value}`)),
  );
  if (!present.has('people.graphql askedFriends')) return typeDefs;
  const extensions = later
    .flatMap(({ field, rule }) => (present.has(field) ? parse(rule).definitions : []))
    .filter((definition) => definition.kind === Kind.OBJECT_TYPE_EXTENSION);
  const extended = (definition: DefinitionNode): DefinitionNode => {
    if (definition.kind !== Kind.OBJECT_TYPE_DEFINITION) return definition;
    const parts = [definition, ...extensions.filter(({ name }) => name.value === definition.name.value)];
    return parts.length === 1
      ? definition
      : { ...definition, directives: parts.flatMap(({ directives = [] }) => directives) };
  };
  return { ...typeDefs, definitions: typeDefs.definitions.map(extended) };
}
