/** The mutations of all entities that meet conditions, such as `updateTools` and `deleteTools`. */
import type { ObjectTypeDefinitionNode } from 'graphql';
import { namedType } from '../type-nodes.ts';
import { capitalized, inputFor, isAbsentOr, nameFor, type EntityOperations } from './entity-operations.ts';
import { inputsOf } from './filters.ts';
import { inputFields, updateFieldText } from './input-fields.ts';
import type { KnownDefinitions } from './known-definitions.ts';

export type Matching = ReturnType<typeof matchingOf>;

/** The same before and after they are added to the schema. */
export function matchingOf(entity: ObjectTypeDefinitionNode, { type, all }: EntityOperations, known: KnownDefinitions) {
  const isSame = (name: string): boolean =>
    known
      .object(name)
      ?.fields?.map((field) => field.name.value)
      .join() === 'count,commit';
  const payload = nameFor('Matches', 'Payload', isAbsentOr(known, isSame));
  const mutation = (act: string): string =>
    nameFor(
      type,
      (stem) => `${act}${capitalized(stem === type ? all : `${stem}s`)}`,
      (name) => {
        const field = known.field('Mutation', name);
        return field === undefined || namedType(field.type).name.value === payload;
      },
    );
  const inputOf = (act: string): string => inputFor(`${act}${capitalized(all)}`, 'Input', { first: 'where', known });
  return {
    type,
    payload,
    update: mutation('update'),
    delete: mutation('delete'),
    updateInput: inputOf('Update'),
    deleteInput: inputOf('Delete'),
    /** The changes, with the fields of an update. */
    changes: inputFor(type, 'Changes', { first: inputFields(entity, known)[0]?.name, known }),
  };
}

/** `keyText`: the field with the idempotency key. */
export function matchingText(
  entity: ObjectTypeDefinitionNode,
  names: Matching,
  { known, keyText }: { readonly known: KnownDefinitions; readonly keyText: string },
): string {
  const { type, changes, payload } = names;
  const { filter } = inputsOf(entity, known);
  // A property that is declared twice is reported where it is declared.
  const byName = new Map(inputFields(entity, known).map((field) => [field.name, updateFieldText(field, known)]));
  const fields = [...byName.values()];
  const chosen = `
    "Only entities that meet all of these conditions."
    where: ${filter}
    "Confirms that missing or empty conditions mean all entities."
    all: Boolean`;
  const update =
    fields.length === 0
      ? ''
      : `"Changes all entities of the type ${type} that meet the conditions, in one commit. There can be at most 1,000."
         ${names.update}("The conditions and the change." input: ${names.updateInput}!): ${payload}`;
  return `
    type Mutation {
      ${update}
      "Deletes all entities of the type ${type} that meet the conditions, in one commit. There can be at most 1,000."
      ${names.delete}("The conditions." input: ${names.deleteInput}!): ${payload}
    }
    "The result of a mutation of all entities that meet conditions."
    type ${payload} {
      "How many entities met them."
      count: Int!
      "The commit that holds the change. Null if no entity met them."
      commit: Commit
    }
    "The entities to delete."
    input ${names.deleteInput} { ${chosen} ${keyText} }
    ${
      fields.length === 0
        ? ''
        : `"The entities to change, and their change."
           input ${names.updateInput} {
             ${chosen}
             "The same change for each of them."
             set: ${changes}! ${keyText}
           }
           "Only the given fields change. Null removes a property, or the association of a field that is not a list."
           input ${changes} { ${fields.join('\n')} }`
    }`;
}
