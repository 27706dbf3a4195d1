import { isOneOf, keySpaces } from '../declarations.ts';
import type { AssociationDeclaration, Declarations, EntityDeclaration } from '../declarations.ts';
import { GraphError, withDetails } from '../errors.ts';
import type { AssociationType, EntityType } from '../identifiers.ts';
import { inputBytesMax, withPropertyBytes } from '../input-size.ts';
import { operationsMax, timeMsMax, timeMsMin } from '../limits.ts';
import { associationName, entityTypeName } from '../schema-names.ts';
import { checkPlainObject } from '../json.ts';
import { longNames, withImportedTexts } from '../long-texts.ts';
import { oncePer } from '../once-per.ts';
import { setsPart } from './combination-keys.ts';
import { associationsOf, isCopy, isCreation, isSameReference } from './command.ts';
import type { Command, EntityReference, Operation, OperationOf } from './command.ts';
import { checkPurgedName } from './evaluate-purge.ts';
import { moduleOperation } from './graph-module.ts';
import {
  checkEntityProperties,
  checkProperties,
  checkAssociationProperties,
  withoutTexts,
} from './validate-properties.ts';
import { fieldOfOperation, operationName } from './operation-prefix.ts';

/** The operation that is being checked, with the rest of its command. */
interface Check {
  readonly declarations: Declarations;
  readonly operations: readonly Operation[];
  /** Of the operation, in `operations`. */
  readonly position: number;
}

/**
 * The last command that was valid, until it is asked about again. The node that is asked checks each command, and the leader does so once
 * more. If that is the same node, it does both in one tick.
 */
let valid: { readonly command: Command; readonly declarations: Declarations } | null = null;

/**
 * Refuses everything that is wrong regardless of what the graph holds, before anything is logged. Throws GraphError BAD_INPUT or TOO_LARGE;
 * the message names the operation and the field. Commands that arrive over a link are checked too, so the fields of `command` may hold anything.
 */
export function validateCommand(command: Command, declarations: Declarations): void {
  const isKnown = valid?.command === command && valid.declarations === declarations;
  valid = null;
  if (isKnown) return;
  const { operations } = command;
  if (!Array.isArray(operations) || operations.length === 0) {
    throw new GraphError('BAD_INPUT', 'a mutation needs at least one operation');
  }
  if (operations.length > operationsMax) {
    throw new GraphError(
      'TOO_LARGE',
      `${operations.length} operations, at most ${operationsMax} are allowed in one command`,
    );
  }
  let bytes = 0;
  for (let position = 0; position < operations.length; position++) {
    try {
      if (command.purges === undefined) checkOperation({ declarations, operations, position });
      else checkPurge({ declarations, operations, position }, command.purges);
    } catch (error) {
      throw operations.length === 1 ? error : withDetails(error, { position });
    }
    if (operations.length > 1) bytes = withPropertiesOf(operations[position], bytes);
  }
  if (command.actor !== undefined && operations.some((operation: Operation) => 'createdAt' in operation))
    throw new GraphError('FORBIDDEN', 'only operators may set createdAt');
  // The node that was asked has rules, and this one cannot apply them.
  if (command.actor !== undefined && declarations.rules === undefined)
    throw new GraphError(
      'SCHEMA_DIFFERS',
      'the schema of the leader has no rules yet by which this could be authorized',
    );
  valid = { command, declarations };
}

/** Adds the size of a valid operation's properties to that of the earlier ones. Throws TOO_LARGE. */
function withPropertiesOf(operation: Operation, counted: number): number {
  const bytes = withPropertyBytes(counted, operation);
  if (bytes <= inputBytesMax) return bytes;
  throw new GraphError('TOO_LARGE', `the values take more than ${inputBytesMax} bytes: change fewer entities at once`);
}

function checkOperation(check: Check): void {
  const operation = check.operations[check.position];
  if (operation === undefined || operation === null) throw badInput(check, 'is missing');
  switch (operation.kind) {
    case 'create-entity':
    case 'put-entity': {
      const { properties, type, kind } = operation;
      const declaration = withImportedTexts(declaredEntity(check, type), operation);
      if ('createdAt' in operation) checkTime(check, operation.createdAt);
      if (kind === 'put-entity') refuseAfterMovedKeys(check, declaration, operation.combination);
      const asChecked = isCopy(operation) ? { create: false, kept: properties } : { create: true };
      return checkEntityProperties({ properties, declaration, ...asChecked, path: path(check, 'properties') });
    }
    case 'update-entity':
      return checkUpdate(check, operation);
    case 'delete-entity':
      checkVersion(check, operation.ifVersion);
      return void targetType(check, operation);
    case 'add-association':
      return checkAddition(check, operation);
    case 'set-association':
      return checkSetting(check, operation);
    case 'remove-association':
      return checkEnds(check, operation, declaredAssociation(check, operation.type));
    case 'change-association-type':
      return checkTypeChange(check, operation);
    case 'purge-property':
      return checkPropertyPurge(check, operation);
    case 'call':
      return checkCall(check, operation);
    case 'module':
      return checkOfModule(check, operation);
    default:
      throw badInput(check, 'is of no known kind');
  }
}

function checkPurge(check: Check, type: string): void {
  const { entities, associations } = check.declarations;
  if (entities.has(type) || associations.has(type))
    throw new GraphError('SCHEMA_DIFFERS', `the schema of the leader declares ${type}, so it cannot be purged`);
  const operation = check.operations[check.position];
  if (operation?.kind === 'delete-entity' && operation.expectedType === type)
    return void referencedType(check, operation.id, 'id');
  if (operation?.kind !== 'remove-association' || operation.type !== type)
    throw badInput(check, 'is no part of a purge');
  for (const end of ['from', 'to'] as const) referencedType(check, operation[end], end);
}

function checkPropertyPurge(check: Check, { type, name, id, to }: OperationOf<'purge-property'>): void {
  if (typeof name !== 'string' || ![id, to ?? id].every(Number.isSafeInteger)) throw badInput(check, 'names no value');
  if (to === null) declaredEntity(check, type);
  else declaredAssociation(check, type);
  checkPurgedName(check.declarations, { kind: to === null ? 'entity' : 'association', type }, name);
}

/** Whether the entity is there is decided before the first operation. */
function refuseAfterMovedKeys(check: Check, declaration: EntityDeclaration, space: string | undefined): void {
  const { type, combinations = [] } = declaration;
  const combination = combinations.find((each) => each.space === space);
  if (combination?.space !== space) throw badInput(check, `names no unique combination of ${entityName(check, type)}`);
  const names = keySpaces(declaration).map(({ property }) => property);
  const moves = (operation: Operation): boolean => {
    const isOfType = 'expectedType' in operation && (operation.expectedType ?? type) === type;
    if (operation.kind === 'delete-entity') return isOfType;
    if (combination !== undefined) return setsPart(operation, combination, check.declarations);
    if (operation.kind !== 'update-entity' || !isOfType) return false;
    return names.some((name) => Object.hasOwn(operation.properties, name));
  };
  // `settle` follows what creations and upserts do.
  let ownUntil = -1;
  const position = check.operations.slice(0, check.position).findIndex((operation, at) => {
    if (isCreation(operation)) ownUntil = at + associationsOf(check.operations, at).length;
    return at > ownUntil && moves(operation);
  });
  if (position < 0) return;
  const name = entityName(check, type);
  throw badInput(
    check,
    `creates or changes a ${name}: put it before operation ${position}, which changes or removes a ${name}'s key`,
  );
}

function checkCall(check: Check, { name, input }: OperationOf<'call'>): void {
  if (typeof name !== 'string' || check.operations.length > 1) throw badInput(check, 'must be a function alone');
  // Only the function knows which of its texts it writes to a long property.
  try {
    checkProperties(hasLongProperties(check.declarations) ? withoutTexts(input, 'input') : input, 'input');
  } catch (error) {
    // The caller has sent the members of `input` as arguments.
    throw error instanceof GraphError
      ? new GraphError(error.code, error.message.replace(/^input\./, ''), error.details)
      : error;
  }
}

const hasLongProperties = oncePer(({ entities }: Declarations) =>
  entities.values().some(({ properties }) => longNames(properties).length > 0),
);

function checkOfModule(check: Check, { name, input }: OperationOf<'module'>): void {
  const operation = moduleOperation(check.declarations, name);
  if (operation === undefined || check.operations.length > 1) throw badInput(check, 'is of no known kind');
  checkPlainObject(input, 'input');
  operation.check(input, check.declarations);
}

function checkUpdate(check: Check, operation: OperationOf<'update-entity'>): void {
  checkVersion(check, operation.ifVersion);
  checkTime(check, operation.createdAt ?? null);
  const type = targetType(check, operation);
  const { properties } = operation;
  // Without a type, only the graph knows what the entity is. `evaluate` checks the declared properties then.
  if (type === null) return checkProperties(properties, path(check, 'properties'));
  const declaration = withImportedTexts(declaredEntity(check, type), operation);
  checkEntityProperties({ properties, declaration, create: false, path: path(check, 'properties') });
}

function checkAddition(check: Check, operation: OperationOf<'add-association'>): void {
  const declaration = declaredAssociation(check, operation.type);
  checkEnds(check, operation, declaration);
  checkTime(check, operation.time);
  if (!['replace', 'keep', 'merge'].includes(operation.ifPresent)) throw badInput(check, 'has no known ifPresent');
  const { properties } = operation;
  const kept = isCopy(operation) ? properties : {};
  checkAssociationProperties(declaration, { properties, kept, create: false, path: path(check, 'properties') });
}

function checkSetting(check: Check, operation: OperationOf<'set-association'>): void {
  const declaration = declaredAssociation(check, operation.type);
  if (declaration.required === true && operation.to === null)
    throw badInput(
      check,
      `would leave a ${entityName(check, declaration.fromType)} without its ${associationName(declaration)}, which is required`,
    );
  if (!declaration.single)
    throw badInput(check, `sets ${associationName(declaration)}, of which an entity may have several`);
  const { properties } = operation;
  checkAssociationProperties(declaration, { properties, create: false, path: path(check, 'properties') });
  if (operation.to === null) return checkEnd(check, operation.from, 'from', declaration.fromType);
  checkEnds(check, { from: operation.from, to: operation.to }, declaration);
}

function checkTypeChange(check: Check, operation: OperationOf<'change-association-type'>): void {
  const before = declaredAssociation(check, operation.type);
  const after = declaredAssociation(check, operation.newType);
  if (before.fromType !== after.fromType || before.toType !== after.toType) {
    throw badInput(check, `cannot change ${described(check, before)} into ${described(check, after)}`);
  }
  checkEnds(check, operation, before);
  checkEnds(check, operation, after);
}

function described(check: Check, { type, renamed = type, fromType, toType }: AssociationDeclaration): string {
  return `${renamed} (${entityName(check, fromType)} to ${entityName(check, toType)})`;
}

function entityName({ declarations }: Check, type: string): string {
  return entityTypeName(declarations, type);
}

function checkEnds(
  check: Check,
  edge: { readonly from: EntityReference; readonly to: EntityReference },
  declaration: AssociationDeclaration,
): void {
  checkEnd(check, edge.from, 'from', declaration.fromType);
  checkEnd(check, edge.to, 'to', declaration.toType);
  if (declaration.inverse === declaration.type && isSameReference(edge.from, edge.to)) {
    throw badInput(
      check,
      `cannot join an entity with itself: both ends of ${associationName(declaration)} are the same`,
    );
  }
}

function checkEnd(check: Check, reference: EntityReference, end: string, wanted: string): void {
  const created = referencedType(check, reference, end);
  if (created !== null && !isOneOf(wanted, created))
    throw badInput(
      check,
      `needs a ${entityName(check, wanted)} as ${end}, and #${createdBy(reference)} is a ${entityName(check, created)}`,
    );
}

/** The type of the entity to update or delete, as far as the command itself says. */
function targetType(
  check: Check,
  operation: { readonly id: EntityReference; readonly expectedType: EntityType | null },
): EntityType | null {
  const created = referencedType(check, operation.id, 'id');
  const { expectedType } = operation;
  if (expectedType === null) return created;
  declaredEntity(check, expectedType);
  if (created !== null && created !== expectedType)
    throw badInput(
      check,
      `wants a ${entityName(check, expectedType)}, and #${createdBy(operation.id)} is a ${entityName(check, created)}`,
    );
  return expectedType;
}

/** The type of the entity that `#n` creates. Null for an id: only the graph knows the type of that entity. */
function referencedType(check: Check, reference: EntityReference, field: string): EntityType | null {
  if (typeof reference === 'number') {
    if (Number.isSafeInteger(reference) && reference > 0) return null;
    throw badInput(check, `has ${String(reference)} as ${field}, which is not an id`);
  }
  const created: unknown = reference?.created;
  if (typeof created !== 'number' || !Number.isInteger(created)) throw badInput(check, `has no ${field}`);
  const operation = created < check.position ? check.operations[created] : undefined;
  if (!isCreation(operation)) {
    throw badInput(check, `refers to #${created} as ${field}, and no operation before it creates an entity there`);
  }
  return operation.type;
}

function declaredEntity(check: Check, type: EntityType): EntityDeclaration {
  return declared(check, 'entity', check.declarations.entities, type);
}

function declaredAssociation(check: Check, type: AssociationType): AssociationDeclaration {
  return declared(check, 'association', check.declarations.associations, type);
}

function declared<Declaration extends EntityDeclaration | AssociationDeclaration>(
  check: Check,
  what: string,
  all: ReadonlyMap<string, Declaration>,
  type: string,
): Declaration {
  const declaration = all.get(type);
  if (declaration !== undefined) return declaration;
  const known = [...all.values()].map((each) => each.renamed ?? each.type);
  throw badInput(check, `names the ${what} type ${JSON.stringify(type)}; there are ${known.toSorted().join(', ')}`);
}

function checkVersion(check: Check, version: unknown): void {
  if (version === null) return;
  if (typeof version !== 'number' || !Number.isSafeInteger(version) || version < 0) {
    throw badInput(check, 'has an ifVersion that is not a log index');
  }
}

function checkTime(check: Check, time: unknown): void {
  if (time === null) return;
  if (typeof time !== 'number' || !Number.isInteger(time) || time < timeMsMin || time > timeMsMax) {
    throw badInput(check, 'has a time outside of the years 1 to 9999');
  }
}

function createdBy(reference: EntityReference): string {
  return typeof reference === 'number' ? '' : String(reference.created);
}

function path(check: Check, field: string): string {
  return check.operations.length === 1 ? field : fieldOfOperation(check.position, field);
}

function badInput(check: Check, text: string): GraphError {
  return new GraphError('BAD_INPUT', `${operationName(check.operations.length === 1 ? null : check.position)} ${text}`);
}
