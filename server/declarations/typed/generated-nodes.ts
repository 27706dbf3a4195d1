/** Parses generated SDL. Its nodes have no location, until `locatedAt` gives them one. */
import { Kind, parse, type DefinitionNode, type FieldDefinitionNode, type InputValueDefinitionNode } from 'graphql';

export function definitionsFrom(text: string): readonly DefinitionNode[] {
  return text === '' ? [] : parse(text, { noLocation: true }).definitions;
}

export function fieldsFrom(text: string): readonly FieldDefinitionNode[] {
  const [holder] = definitionsFrom(`type Holder { ${text} }`);
  return (holder?.kind === Kind.OBJECT_TYPE_DEFINITION && holder.fields) || [];
}

export function argumentsFrom(text: string): readonly InputValueDefinitionNode[] {
  return fieldsFrom(`holder(${text}): Int`)[0]?.arguments ?? [];
}
