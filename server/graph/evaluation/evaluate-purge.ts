import { accumulatorPrefix } from '../computed/accumulator.ts';
import { declaredAssociation, type Declarations } from '../declarations.ts';
import { credentialsProperty } from '../entity.ts';
import { GraphError } from '../errors.ts';
import { mergeProperties } from '../json.ts';
import { removeTexts } from '../long-texts.ts';
import { declaresProperty } from '../schema-names.ts';
import type { PropertyOwner } from '../stored-schema.ts';
import type { OperationOf } from './command.ts';
import type { GraphDraft } from './graph-draft.ts';

/** Returns whether a value was removed. `updatedAt` and `time` stay, since lists are sorted by them. */
export function purgeProperty({ type, name, id, to }: OperationOf<'purge-property'>, draft: GraphDraft): boolean {
  if (to !== null) {
    const present = draft.association(id, type, to);
    if (present === null || !Object.hasOwn(present.properties, name)) return false;
    const edge = { from: id, declaration: declaredAssociation(draft.declarations, type), to };
    draft.putEdge(edge, {
      time: present.time,
      properties: mergeProperties(present.properties, { [name]: null }),
      isNew: false,
    });
    return true;
  }
  const entity = draft.entity(id);
  if (entity?.type !== type || entity.deletingKey !== null || !Object.hasOwn(entity.properties, name)) return false;
  const properties = mergeProperties(entity.properties, { [name]: null });
  removeTexts(draft, { before: entity.properties, after: properties });
  draft.putEntity({ ...entity, properties, version: draft.index }, { created: false });
  return true;
}

/** Throws BAD_INPUT if the schema or the engine uses the property. */
export function checkPurgedName(
  { entities, associations }: Declarations,
  { kind, type }: PropertyOwner,
  name: string,
): void {
  const declared = kind === 'entity' ? entities.get(type) : associations.get(type)?.properties;
  if (declaresProperty(declared?.properties, name))
    throw new GraphError('BAD_INPUT', `the schema declares ${name}: only undeclared properties can be purged`);
  if (name === '' || name === credentialsProperty || name.startsWith(accumulatorPrefix))
    throw new GraphError('BAD_INPUT', `${JSON.stringify(name.slice(0, 100))} is not the name of a property`);
}
