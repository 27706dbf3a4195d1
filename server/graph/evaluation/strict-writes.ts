/** What people may not write in an app with rules, whatever these grant. */
import { declaredAssociation, type Declarations, type DeclaredProperties } from '../declarations.ts';
import { credentialsProperty } from '../entity.ts';
import type { EntityType } from '../identifiers.ts';
import { associationName, declaresProperty, entityTypeName } from '../schema-names.ts';
import type { EntityReference, Operation, OperationOf, PropertyChanges } from './command.ts';
import type { GraphDraft } from './graph-draft.ts';
import { Refusal } from './refusal.ts';

/**
 * Refuses a value for an undeclared property, which may later be declared as a role. Removing one is allowed. `typeOf`: the type of an entity, if the
 * client may know it.
 */
export function refuseUndeclared(
  declarations: Declarations,
  operation: Operation,
  typeOf: (entity: EntityReference) => EntityType | undefined,
): void {
  const { kind } = operation;
  if (kind === 'create-entity' || kind === 'put-entity' || kind === 'update-entity') {
    const type = kind === 'update-entity' ? typeOf(operation.id) : operation.type;
    if (type !== undefined)
      refuseOthers(namesIn(operation.properties), declarations.entities.get(type), entityTypeName(declarations, type));
  } else if (kind === 'add-association' || kind === 'set-association') {
    const association = declaredAssociation(declarations, operation.type);
    refuseOthers(namesIn(operation.properties), association.properties, associationName(association));
  } else if (kind === 'change-association-type') {
    const carried = declaredAssociation(declarations, operation.type).properties?.properties.keys() ?? [];
    const association = declaredAssociation(declarations, operation.newType);
    refuseOthers([...carried], association.properties, associationName(association));
  }
}

/** Refuses a new type that declares a hidden property of the association: it would show the value. */
export function refuseUncovering(
  draft: GraphDraft,
  { from, type, to, newType }: OperationOf<'change-association-type'>,
): void {
  if (typeof from !== 'number' || typeof to !== 'number') return;
  const [before, after] = [type, newType].map(
    (each) => declaredAssociation(draft.declarations, each).properties?.properties,
  );
  const names = Object.keys(draft.association(from, type, to)?.properties ?? {});
  if (names.some((name) => !declaresProperty(before, name) && declaresProperty(after, name)))
    throw new Refusal(
      'FORBIDDEN',
      'you may not change the type of this association (the new one would show an undeclared property)',
    );
}

/** Only a sign-up has credentials: the gateway refuses them in every input. */
function namesIn(changes: PropertyChanges): readonly string[] {
  return Object.keys(changes).filter((name) => changes[name] !== null && name !== credentialsProperty);
}

function refuseOthers(
  names: readonly string[],
  declared: Pick<DeclaredProperties, 'properties'> | undefined,
  owner: string,
): void {
  const name = names.find((each) => !declared?.properties.has(each));
  if (name !== undefined)
    throw new Refusal('FORBIDDEN', `you may not set ${JSON.stringify(name)} (${owner} declares no such property)`);
}
