import { Kind, type ObjectTypeDefinitionNode } from 'graphql';
import { directiveOf, directiveText, namedType } from '#server/declarations/type-nodes.ts';
import type {
  DeclaredProperties,
  Declarations,
  EntityDeclaration,
  PropertyDeclaration,
} from '#server/graph/declarations.ts';
import { notComputedYet } from '#server/graph/computed/progress.ts';
import type { Entity, JsonValue, Properties } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { encodeGlobalId } from '#server/graph/opaque-text.ts';
import { isReadable } from '#server/graph/readable-values.ts';
import {
  entityTypeName,
  propertyName,
  shownValue,
  toSchemaNames,
  typeNamed,
  valueIn,
} from '#server/graph/schema-names.ts';
import { isTextReference, textIn, textReferences, withTexts, type TextReference } from '#server/graph/long-texts.ts';
import { allOf, andThen, isPromise, type MaybePromise } from '../context/maybe-promise.ts';
import type { OperationContext } from '../operation/operation-context.ts';
import { ThroughList } from '../paths/through-list.ts';
import type { VisibleEntity } from '../rules/read-authorizer.ts';
import { aggregateOfList } from './aggregates.ts';
import { twoWayConnection } from '../lists/connections.ts';
import { associationList } from '../lists/filtered-list.ts';
import type { ListArguments } from '../lists/list-plan.ts';
import { aggregateAlongPaths } from './path-aggregate.ts';
import { withTraits, type FieldResolvers, type Resolver } from './resolver.ts';

/** The resolvers that follow from the declaration of an entity type: for properties, associations, and the fields of every entity. */
export function entityResolvers(
  type: ObjectTypeDefinitionNode,
  declaration: EntityDeclaration,
  declarations: Declarations,
): FieldResolvers {
  const shown = type.name.value;
  const check = (entity: Entity): void => {
    // The association led to entities of another type when it was added.
    if (entity.type !== declaration.type)
      throw schemaDiffers(
        entity,
        `this is a ${entityTypeName(declarations, entity.type)}, from before the association led to a ${shown}: replace it`,
      );
  };
  const resolvers: Record<string, Resolver> = {
    id: (entity: Entity) => {
      check(entity);
      return encodeGlobalId(entity.type, entity.id);
    },
    properties: (entity: Entity, _args, context) =>
      readTexts(
        toSchemaNames(context.readable(entity.properties, declaration.properties), declaration.properties),
        context,
      ),
    createdAt: (entity: Entity) => entity.createdAt,
    updatedAt: (entity: Entity) => entity.updatedAt,
    version: (entity: Entity) => entity.version,
  };
  for (const property of declaration.properties.values()) {
    const read = storedValue(property, shown);
    const { computed } = property;
    // Apart from the resolver, where its closure would take memory for every value.
    const withText = (entity: Entity, text: MaybePromise<string>): MaybePromise<JsonValue> =>
      andThen(text, (ready) => read({ ...entity, properties: { [property.name]: ready } }));
    resolvers[propertyName(property)] = (entity: Entity, _args, context) => {
      check(entity);
      if (computed !== undefined && !context.isComputed(computed)) throw notComputedYet(propertyName(property));
      const value = read(entity);
      return isTextReference(value) ? withText(entity, readText(value, context)) : value;
    };
  }
  const through = declarations.through?.get(declaration.type);
  for (const [name, field] of through ?? [])
    resolvers[name] = withTraits({ bindsCaller: true }, (start: Entity, args: ListArguments, context, info) =>
      twoWayConnection(new ThroughList(context, { field, start }, args, info), args),
    );
  for (const field of type.fields ?? []) {
    const holder = directiveText(directiveOf(field, 'propertiesOf'), 'association');
    if (holder !== null) resolvers[field.name.value] = propertiesOfOnly(storedAssociation(holder, declarations));
    const counted = directiveText(directiveOf(field, 'aggregateOf'), 'association');
    if (counted !== null) resolvers[field.name.value] = aggregateOfList(storedAssociation(counted, declarations));
    const along = through?.get(directiveText(directiveOf(field, 'aggregateOf'), 'through') ?? '');
    if (along !== undefined) resolvers[field.name.value] = aggregateAlongPaths(along);
    const name = directiveText(directiveOf(field, 'association'), 'type');
    if (name === null) continue;
    const association = storedAssociation(name, declarations);
    const isRequired = field.type.kind === Kind.NON_NULL_TYPE;
    resolvers[field.name.value] = namedType(field.type).name.value.endsWith('Connection')
      ? withTraits({ bindsCaller: true }, associationList(association))
      : onlyAssociation(association, isRequired ? field.name.value : null);
  }
  return resolvers;
}

/** The properties with their long texts. The client must have the right to read all of them. */
export function readTexts(properties: Properties, context: OperationContext): MaybePromise<Properties> {
  const texts = textReferences(properties).map((reference) => readText(reference, context));
  return andThen(allOf(texts), (all) => withTexts(properties, all));
}

/** Texts count against the limit on look-ups, so that a query fails before it loads more than an answer can hold. */
const textBytesPerLookup = 256;

function readText({ id, bytes }: TextReference, { unfiltered }: OperationContext): MaybePromise<string> {
  unfiltered.charge(Math.floor(bytes / textBytesPerLookup));
  return andThen(unfiltered.entity(id), textIn);
}

/** What holds a property: an entity, or an association, which has no id. */
type Holder = Pick<Entity, 'properties'> & Partial<Pick<VisibleEntity, 'type' | 'id' | 'unreadable'>>;

/** The error for what was written under another schema. It names the entity, because the client needs the id to change or remove it. */
export function schemaDiffers({ type, id }: Partial<Pick<Entity, 'type' | 'id'>>, message: string): GraphError {
  const details = type === undefined || id === undefined ? {} : { entityId: encodeGlobalId(type, id) };
  return new GraphError('SCHEMA_DIFFERS', message, details);
}

/** The resolvers of the object type that declares the properties of an association. */
export function edgePropertyResolvers({ type, properties }: DeclaredProperties): FieldResolvers {
  return Object.fromEntries(
    [...properties.values()].map((property) => {
      const read = storedValue(property, type);
      return [propertyName(property), (held: Entity['properties']) => read({ properties: held })];
    }),
  );
}

/** `type`: what holds the property, for messages. */
function storedValue(property: PropertyDeclaration, type: string): (holder: Holder) => JsonValue {
  const { defaultValue, required, values } = property;
  const shown = propertyName(property);
  const isText = !property.list && (property.kind === 'String' || property.kind === 'ID');
  const read = (holder: Holder): JsonValue => {
    // Without this, the client would see the default.
    if (holder.unreadable?.has(property.name) === true) return null;
    const value =
      valueIn(property, holder.properties) ?? defaultValue ?? (required ? undeclaredThen(holder, type, shown) : null);
    if (isText && typeof value === 'string') return value;
    if (value === null || isTextReference(value) || isReadable(property, value)) return value;
    if (property.computed !== undefined)
      throw new GraphError('LIMIT_EXCEEDED', `${shown} of this ${type} is too large for the type ${property.kind}`);
    const declared = property.list ? `a list of ${property.kind}` : property.kind;
    const message = `${shown} of this ${type} was written before it was declared as ${declared}: change its value`;
    throw schemaDiffers(holder, message);
  };
  if (values === undefined) return read;
  const allowed = new Set<JsonValue>([null, ...values]);
  const isStrange = (item: JsonValue): boolean => !allowed.has(item);
  return (holder) => {
    const value = read(holder);
    if (allowed.has(value) || isTextReference(value)) return shownValue(property, value);
    const strange = Array.isArray(value) ? value.find(isStrange) : value;
    if (strange === undefined) return shownValue(property, value);
    const message = `${shown} of this ${type} is ${JSON.stringify(strange)}, which its enum does not declare (any more)`;
    throw schemaDiffers(holder, message);
  };
}

function undeclaredThen(holder: Holder, type: string, name: string): never {
  const remedy = `give it a value, or declare a @default for ${name}`;
  throw schemaDiffers(holder, `this ${type} was written before ${name} was required: ${remedy}`);
}

function storedAssociation(name: string, { associations }: Declarations): string {
  return typeNamed(associations, name)?.type ?? name;
}

/** Resolves to the properties of a single association. */
function propertiesOfOnly(type: string): Resolver {
  return ({ id }: Entity, _args, context) => andThen(context.onlyEdge(id, type), (edge) => edge?.properties ?? null);
}

/** Resolves a single association to the entity at its other end. `required`: the name of a field that cannot be null. */
function onlyAssociation(type: string, required: string | null): Resolver {
  const entityAt = (entity: Entity, context: OperationContext, end: EntityId | null): MaybePromise<Entity | null> => {
    if (end !== null) return context.reader.entity(end);
    if (required === null) return null;
    if (!context.seesAll) throw new GraphError('NOT_FOUND', `there is no ${required} that you may read`);
    const name = entityTypeName(context.declarations, entity.type);
    throw schemaDiffers(entity, `this ${name} was written before ${required} was required: give it one`);
  };
  return (entity: Entity, _args, context) => {
    const end = context.newest(entity.id, type);
    return isPromise(end) ? andThen(end, entityAt.bind(null, entity, context)) : entityAt(entity, context, end);
  };
}
