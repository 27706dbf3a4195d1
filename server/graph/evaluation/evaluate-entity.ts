import { storedEntityType, type EntityDeclaration } from '../declarations.ts';
import { withoutAccumulators } from '../computed/accumulator.ts';
import type { Entity } from '../entity.ts';
import { assert } from '../errors.ts';
import type { EntityType, LogIndex } from '../identifiers.ts';
import { jsonEqual, mergeProperties } from '../json.ts';
import type { OperationResult } from '../payload/log-payload.ts';
import { replacingNewNames } from '../schema-names.ts';
import { longNames, storeTexts, withImportedTexts } from '../long-texts.ts';
import type { OperationOf } from './command.ts';
import { withClearedDefaults, withDefaults } from './default-values.ts';
import type { GraphDraft } from './graph-draft.ts';
import { existingEntity, type EvaluationContext } from './evaluation-context.ts';
import { refuseNewTexts } from './new-texts.ts';
import { nameOf, Refusal } from './refusal.ts';
import { changeKeys, refuseTakenKeys, withStoredKeys } from './unique-keys.ts';
import { checkEntityProperties, checkPropertiesSize } from './validate-properties.ts';

const unchanged: OperationResult = { id: null, changed: false, type: null };

export function createEntity(
  operation: OperationOf<'create-entity' | 'put-entity'>,
  context: EvaluationContext,
): OperationResult {
  const { draft } = context;
  const { type } = operation;
  const declaration = withImportedTexts(declarationOf(draft, type), operation);
  const given = withDefaults(operation.properties, declaration);
  const after = mergeProperties({}, withStoredKeys(declaration, given));
  const isImported = operation.kind === 'create-entity' && operation.isIncomplete === true;
  if (!isImported) refuseNewTexts(draft.declarations, declaration, { before: {}, after });
  refuseTakenKeys(draft, { declaration, id: null, before: null, after });
  const id = context.nextId();
  const properties = storeTexts(context, declaration, { before: {}, after });
  // Validation has counted neither the defaults nor what long properties leave in the entity.
  if (given !== operation.properties || longNames(declaration.properties).length > 0)
    checkPropertiesSize(properties, 'properties');
  const entity: Entity = {
    id,
    type,
    properties,
    createdAt: ('createdAt' in operation ? operation.createdAt : undefined) ?? draft.now,
    updatedAt: draft.now,
    version: draft.index,
    deletingKey: null,
  };
  draft.putEntity(entity, { created: true });
  changeKeys(draft, { declaration, id, before: null, after: properties });
  return { id, changed: true, type: operation.type };
}

export function updateEntity(operation: OperationOf<'update-entity'>, context: EvaluationContext): OperationResult {
  const { draft } = context;
  const entity = existingEntity(context, operation.id, operation.expectedType);
  refuseOtherVersion(draft, entity, operation.ifVersion);
  const createdAt = operation.createdAt ?? entity.createdAt;
  const hasSameTime = createdAt === entity.createdAt;
  // It is only named because its associations change.
  if (hasSameTime && Object.keys(operation.properties).length === 0) return unchanged;
  const declaration = withImportedTexts(declarationOf(draft, entity.type), operation);
  // If the client named no type, the required properties are known only now.
  checkEntityProperties({ properties: operation.properties, declaration, create: false, path: 'properties' });
  const changes = replacingNewNames(withClearedDefaults(operation.properties, declaration), declaration.properties);
  const after = mergeProperties(entity.properties, withStoredKeys(declaration, changes));
  refuseNewTexts(draft.declarations, declaration, { before: entity.properties, after });
  const properties = storeTexts(context, declaration, { before: entity.properties, after });
  if (hasSameTime && jsonEqual(properties, entity.properties)) return unchanged;
  checkPropertiesSize(withoutAccumulators(properties), 'properties');

  const keys = { declaration, id: entity.id, before: entity.properties, after: properties };
  refuseTakenKeys(draft, keys);
  changeKeys(draft, keys);
  draft.putEntity({ ...entity, properties, createdAt, updatedAt: draft.now, version: draft.index }, { created: false });
  return { id: null, changed: true, type: null };
}

export function refuseOtherVersion({ declarations }: GraphDraft, entity: Entity, ifVersion: LogIndex | null): void {
  if (ifVersion === null || ifVersion === entity.version) return;
  throw new Refusal('CONFLICT', `${nameOf(declarations, entity)} is at version ${entity.version}, not ${ifVersion}`);
}

export function declarationOf(draft: GraphDraft, type: EntityType): EntityDeclaration {
  const declaration = storedEntityType(draft.declarations, type);
  assert(declaration !== undefined, `the entity type ${type} is not declared`);
  return declaration;
}
