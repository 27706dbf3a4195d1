import { Kind, parse, type DocumentNode, type FieldDefinitionNode } from 'graphql';

// What has no location counts as built in.
const [rule] = parse('extend type User @access(field: "notices", read: ["self"])', { noLocation: true }).definitions;

/**
 * Lets people read only their own notices: what is missing there would show whom they have blocked. This rule stands in no file, because it needs
 * both `people.graphql` and `notices.graphql`, and an app can replace either.
 */
export function withOwnNotices(typeDefs: DocumentNode): DocumentNode {
  const definitions = typeDefs.definitions.map((definition) => {
    if (definition.kind !== Kind.OBJECT_TYPE_DEFINITION || rule?.kind !== Kind.OBJECT_TYPE_EXTENSION) return definition;
    const { name, fields = [], directives = [] } = definition;
    const hasBoth =
      fields.some(isFrom('people.graphql', 'askedFriends')) && fields.some(isFrom('notices.graphql', 'notices'));
    return name.value === 'User' && hasBoth
      ? { ...definition, directives: directives.concat(rule.directives ?? []) }
      : definition;
  });
  return { ...typeDefs, definitions };
}

function isFrom(file: string, field: string): (node: FieldDefinitionNode) => boolean {
  return ({ name }) => name.value === field && name.loc?.source.name === file;
}
