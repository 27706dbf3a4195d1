/** Adds the queries and mutations of each entity type, such as `photo`, `photos`, `createPhoto`, `updatePhoto` and `deletePhoto`. */
import { GraphQLError, isTypeDefinitionNode, type TypeDefinitionNode, type ObjectTypeDefinitionNode } from 'graphql';
import { directiveOf, directiveText, locatedAt } from '../type-nodes.ts';
import { aggregateOf, aggregateText } from './aggregates.ts';
import { associationInputText } from './association-properties.ts';
import { entityTypes, operationsOf, type EntityOperations } from './entity-operations.ts';
import { filterTexts } from './filters.ts';
import { createFieldText, inputFields, updateFieldText } from './input-fields.ts';
import { lookUpText, upsertDescription } from './look-up.ts';
import { matchingOf, matchingText } from './matching.ts';
import type { KnownDefinitions } from './known-definitions.ts';
import { pagingArguments } from './paging-texts.ts';
import { searchFieldText, searchOrderText } from './search-field.ts';
import { definitionsFrom } from './generated-nodes.ts';

const keyText = `
  "Choose a new key for each mutation and send the same key with its retries, to any node: the mutation then takes effect once. See \`Mutation\`."
  idempotencyKey: String`;

/** Calls `onError` if a name that the SDL gives in `@entity` is invalid or taken. Returns the types whose connections the queries use. */
export function addOperations(
  known: KnownDefinitions,
  onError: (type: string, error: GraphQLError) => void,
): readonly ObjectTypeDefinitionNode[] {
  const entities = entityTypes(known);
  const later: (() => readonly TypeDefinitionNode[])[] = [];
  for (const entity of entities) {
    const operations = operationsOf(entity, known);
    const clash = statedClash(entity, operations);
    if (clash !== null) onError(entity.name.value, new GraphQLError(clash, { nodes: entity.name }));
    else {
      for (const definition of definitionsOf(entity, operations, known)) known.extend(definition);
      later.push(() => parsed(entity, laterText(entity, operations, known)));
    }
  }
  // For clients of 0.1.0: these came later, so they give way to the names of all others.
  for (const definitions of later) for (const definition of definitions()) known.extend(definition);
  return entities;
}

/** Checks the names that the SDL gives to the queries in `@entity`. Returns the error message, or null. */
function statedClash(entity: ObjectTypeDefinitionNode, { one, all }: EntityOperations): string | null {
  const directive = directiveOf(entity, 'entity');
  for (const [argument, name] of [
    ['singular', one],
    ['plural', all],
  ] as const) {
    const stated = directiveText(directive, argument);
    if (stated === null) continue;
    if (!/^(?!__)[A-Za-z_]\w*$/.test(stated))
      return `${argument} must be the name of a field, not ${JSON.stringify(stated)}`;
    if (stated !== name || stated === 'commit') return `${argument} cannot be ${stated}: something else has that name`;
  }
  return one === all ? `singular and plural are both ${one}: two queries cannot have the same name` : null;
}

function definitionsOf(
  entity: ObjectTypeDefinitionNode,
  operations: EntityOperations,
  known: KnownDefinitions,
): readonly TypeDefinitionNode[] {
  const { type, all, connection, payload, payloadField, createInput, updateInput } = operations;
  const fields = inputFields(entity, known);
  const properties = new Set(
    fields.flatMap((field) => (field.kind === 'association' && field.properties !== null ? [field.properties] : [])),
  );
  const takesJson = known.input(createInput)?.fields?.some(({ name }) => name.value === 'properties') === true;
  const filters = filterTexts(entity, known);
  return parsed(
    entity,
    `type Query {
      ${lookUpText(entity, operations, known)}
      "All entities of the type ${type}, newest first. Read from the database."
      ${all}(
        ${pagingArguments} ${filters.arguments}
      ): ${connection}
      ${searchFieldText(entity, operations, known)}
    }
    type Mutation {
      "Creates a ${type} with its associations, in one commit."
      ${operations.create}("The ${type}." input: ${createInput}!): ${payload}
      "Changes a ${type} and its associations, in one commit."
      ${operations.update}("The change." input: ${updateInput}!): ${payload}
      "Deletes a ${type} and all its associations."
      ${operations.delete}("The ${type}." input: DeleteInput!): DeletePayload
    }
    "A new ${type}. Associations are given as ids."
    input ${createInput} {
      ${fields.map((field) => createFieldText(field, known, !takesJson)).join('\n')} ${keyText}
    }
    "Only the given fields change. Null removes a property, or the association of a field that is not a list."
    input ${updateInput} {
      "The ${type}."
      id: ID!
      ${fields.map((field) => updateFieldText(field, known)).join('\n')}
      "Refuses the change with CONFLICT if the entity has another version by now."
      ifVersion: LogIndex ${keyText}
    }
    "The result of a mutation of a ${type}."
    type ${payload} {
      "The ${type}. Null if it was deleted in the meantime."
      ${payloadField}: ${type}
      "The commit that holds the change."
      commit: Commit!
    }
    ${[...properties].map((type) => associationInputText(type, known)).join('\n')} ${filters.definitions}
    ${searchOrderText(entity, known)}`,
  );
}

function laterText(entity: ObjectTypeDefinitionNode, operations: EntityOperations, known: KnownDefinitions): string {
  const { type, create, upsert, update, delete: remove, createInput, updateInput, payload } = operations;
  const upserts =
    upsert === null
      ? ''
      : `type Mutation {
           "${upsertDescription(entity)} The fields that are not given then stay."
           ${upsert}("The ${type}." input: ${createInput}!): ${payload}
         }
         input BatchOperation { "${upsertDescription(entity)}" ${upsert}: ${createInput} }`;
  return `
    ${aggregateText(entity, aggregateOf(entity, operations, known), known)}
    ${matchingText(entity, matchingOf(entity, operations, known), { known, keyText })}
    input BatchOperation {
      "Creates a ${type}."
      ${create}: ${createInput}
      "Changes a ${type}."
      ${update}: ${updateInput}
      "Deletes a ${type}."
      ${remove}: DeleteInput
    }
    ${upserts}`;
}

/** Errors in what is generated point to the entity type. */
function parsed(entity: ObjectTypeDefinitionNode, text: string): readonly TypeDefinitionNode[] {
  return definitionsFrom(text)
    .filter(isTypeDefinitionNode)
    .map((each) => locatedAt(entity.name.loc, each));
}
