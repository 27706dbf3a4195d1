/** Reads `@computed`, which declares a property as the count, sum, average, minimum or maximum of a list. */
import { hash } from 'node:crypto';
import type { ConstValueNode, FieldDefinitionNode, ObjectTypeDefinitionNode } from 'graphql';
import { directiveOf, directiveText, givenValue, directiveFlag } from './type-nodes.ts';
import { accumulatorPrefix } from '#server/graph/computed/accumulator.ts';
import { typesIn } from '#server/graph/declarations.ts';
import type {
  AssociationDeclaration,
  Computation,
  Declarations,
  PropertyDeclaration,
  Summation,
} from '#server/graph/declarations.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { AssociationType } from '#server/graph/identifiers.ts';
import type { Conditions, IndexCondition } from '#server/graph/query/indexed-query.ts';
import { formsOf } from '#server/graph/query/property-indexes.ts';
import { listProperties, type ListProperty } from '#server/graph/query/where.ts';
import { leafConditions } from '#server/graph/rules/logic.ts';
import { revealedBy } from '#server/graph/rules/revealed.ts';
import { entityTypeName, propertyName, shownProperties, typeNamed } from '#server/graph/schema-names.ts';
import { inWords } from './in-words.ts';
import { readWhereOfList } from './rule-where.ts';
import { fieldAt, associationOf, type SchemaContext } from './schema-context.ts';

const kinds = ['count', 'sum', 'avg', 'min', 'max'] as const;
type StatedKind = (typeof kinds)[number];
/** These directives are about values that clients write. */
const forWritten = ['default', 'constraint'];

/** Why a field cannot be computed. */
class NotComputable extends Error {}

/** The entity types, with the computations of their properties. */
export function withComputed(context: SchemaContext): Declarations['entities'] {
  const { known, declared, errors } = context;
  const entities = new Map(declared.entities);
  for (const object of known.objects)
    for (const field of object.fields?.filter(isComputed) ?? [])
      try {
        // `typeNamed` remembers what it has found in a map, so it must not get the one that is being changed.
        const declaration = entities.get(typeNamed(declared.entities, object.name.value)?.type ?? '');
        const written = declaration && shownProperties(declaration.properties).get(field.name.value);
        if (!declaration || !written) throw new NotComputable('it is not a property of an entity');
        const computed = computationOf(context, { object, field, type: declaration.type, property: written });
        const property = {
          ...written,
          computed,
          defaultValue: ['count', 'sum'].includes(computed.kind) ? 0 : undefined,
        };
        refuseRevealing(field, revealedBy(declared, declaration.type, property));
        const properties = new Map(declaration.properties).set(property.name, property);
        entities.set(declaration.type, { ...declaration, properties });
      } catch (error) {
        if (!(error instanceof NotComputable)) throw error;
        errors.add(field, `${field.name.value} cannot be computed, since ${error.message}`);
      }
  return entities;
}

function isComputed(field: Pick<FieldDefinitionNode, 'directives'>): boolean {
  return directiveOf(field, 'computed') !== undefined;
}

function refuseRevealing(field: FieldDefinitionNode, revealed: readonly { readonly name: string }[]): void {
  if (revealed.length === 0 || directiveFlag(directiveOf(field, 'computed'), 'includeHidden')) return;
  throw new NotComputable(
    `its value would tell of ${inWords(revealed.map(({ name }) => name))}, which rules may hide from those who read it: restrict it with @access(read:), or state includeHidden: true if that is intended`,
  );
}

interface ComputedField {
  readonly object: ObjectTypeDefinitionNode;
  readonly field: FieldDefinitionNode;
  /** The stored name of the entity type. */
  readonly type: string;
  readonly property: PropertyDeclaration;
}

type Source = Pick<Summation, 'property' | 'isOfAssociation'>;

/** What a computation reads of each entry. */
interface Reading extends Source {
  readonly where: Conditions;
  readonly followed: readonly AssociationType[];
  /** The properties that it takes or compares. */
  readonly properties: readonly ListProperty[];
}

/** Throws NotComputable, as do the functions that it calls. */
function computationOf(context: SchemaContext, { object, field, type, property }: ComputedField): Computation {
  const directive = directiveOf(field, 'computed');
  const [kind, another] = kinds.filter((each) => directiveText(directive, each) !== null);
  if (kind === undefined || another !== undefined)
    throw new NotComputable(
      '@computed must state one of count, sum, avg, min and max, as in @computed(count: "reviews")',
    );
  const misplaced = forWritten.find((name) => directiveOf(field, name) !== undefined);
  if (misplaced !== undefined) throw new NotComputable(`it has @${misplaced}, which is for values that are written`);
  const [name = '', ...path] = (directiveText(directive, kind) ?? '').split('.');
  const { list, node } = listOf(context, object, name);
  if (path.length !== (kind === 'count' ? 0 : 1))
    throw new NotComputable(
      kind === 'count'
        ? `count takes only a list: "${name}"`
        : `${kind} takes a list and one of its properties: "${name}.PROPERTY"`,
    );
  const source = kind === 'count' ? ones : sourceOf(context, list, { kind, listName: name, name: path.join('') });
  const reading = readingOf(context, list, source, conditionsOf(context, givenValue(directive, 'where'), node, list));
  const members = membersOf(context, list, name, reading);
  refuseOtherType(property, kind, source.property);
  const { where, followed, properties } = reading;
  const determining = [kind, type, list.type, members, source.property?.name, source.property?.defaultValue];
  const isPlain = where.length === 0 && kind !== 'min' && kind !== 'max';
  // For stored data of 0.8.0: what it could compute keeps its key.
  const more = isPlain ? [] : [where, properties.map(meaningOf)];
  const key = accumulatorPrefix + hash('sha256', JSON.stringify([...determining, ...more]), 'base64url').slice(0, 12);
  const ofList = { key, type, association: list.type };
  if (kind === 'count' && isPlain) return { kind, ...ofList };
  return { kind: kind === 'count' ? 'sum' : kind, ...ofList, ...source, where, followed, members };
}

function listOf(context: SchemaContext, object: ObjectTypeDefinitionNode, name: string) {
  const node = object.fields?.find((each) => each.name.value === name);
  const list = associationOf(context.declared, node);
  if (node !== undefined && list?.single === false) return { list, node };
  throw new NotComputable(`${object.name.value} has no list of associations ${JSON.stringify(name)}`);
}

/** `listName` and `name`: as the directive states them. */
function sourceOf(
  context: SchemaContext,
  list: AssociationDeclaration,
  stated: { kind: StatedKind; listName: string; name: string },
): Source {
  const { kind, listName, name } = stated;
  const entity = context.declared.entities.get(list.toType);
  const ofAssociation = shownProperties(list.properties?.properties ?? new Map()).get(name);
  const property = ofAssociation ?? listProperties(entity, null).get(name)?.property;
  const member = entityTypeName(context.declared, list.toType);
  if (property === undefined)
    throw new NotComputable(
      typesIn(list.toType).length > 1
        ? `${listName} has entities of several types, and its associations have no property ${name}`
        : `neither ${member} nor the associations of ${listName} have a property ${name}`,
    );
  const takesTimes = kind === 'min' || kind === 'max';
  if (property.list || !['Int', 'Float', ...(takesTimes ? ['DateTime'] : [])].includes(property.kind))
    throw new NotComputable(`${name} is not an Int${takesTimes ? ', a Float or a DateTime' : ' or a Float'}`);
  if (ofAssociation === undefined && isComputed(fieldAt(context, list.toType, name) ?? {}))
    throw new NotComputable(`${member}.${name} is computed itself`);
  return { property, isOfAssociation: ofAssociation !== undefined };
}

function conditionsOf(
  context: SchemaContext,
  value: ConstValueNode | undefined,
  node: FieldDefinitionNode,
  list: AssociationDeclaration,
) {
  try {
    return value === undefined ? [] : readWhereOfList(context, value, node, list);
  } catch (error) {
    throw error instanceof GraphError ? new NotComputable(`its where is invalid: ${error.message}`) : error;
  }
}

function readingOf(context: SchemaContext, list: AssociationDeclaration, source: Source, where: Conditions): Reading {
  const all = [...listProperties(context.declared.entities.get(list.toType), list).values()];
  const properties = source.property === null ? [] : [{ ...source, property: source.property }];
  const followed: AssociationType[] = [];
  for (const leaf of leafConditions(where))
    if (leaf.kind === 'value') properties.push(...all.filter((each) => isAbout(leaf, each)));
    else if (leaf.kind !== 'associated')
      throw new NotComputable('its where has isMe, and the value is the same for everybody');
    // Otherwise the change of one entity could change any number of others.
    else if (leaf.newest !== 1 || leaf.where.length > 0)
      throw new NotComputable(
        'its where is about other entities: it may ask for the values of an entry, and whether it has a single association, as in { parent: null }',
      );
    else if (leaf.inverse === null)
      throw new NotComputable('its where asks for an association without an inverse, which outlives its end');
    else followed.push(leaf.association);
  return { ...source, where, followed, properties };
}

function membersOf(
  context: SchemaContext,
  list: AssociationDeclaration,
  listName: string,
  { properties, followed }: Reading,
): Summation['members'] {
  const { inverse, toType: type } = list;
  const own = properties.find(({ isOfAssociation }) => !isOfAssociation);
  if (own === undefined && followed.length === 0) return null;
  if (inverse !== null && context.declared.associations.get(inverse)?.single === true) return { type, inverse };
  // The change of one value could change any number of entities.
  const member = entityTypeName(context.declared, type);
  const other = own === undefined ? '' : `, or make ${propertyName(own.property)} a property of the association`;
  throw new NotComputable(
    `a ${member} can be in any number of such lists: declare the inverse of ${listName} as a single association of ${member}${other}`,
  );
}

const ones: Source = { property: null, isOfAssociation: false };

function isAbout({ property: key, isOfAssociation = false }: IndexCondition, listed: ListProperty): boolean {
  return listed.isOfAssociation === isOfAssociation && formsOf(listed.property).some((form) => form.key === key);
}

/** All that decides how the stored values of a property are read. */
function meaningOf({ property: { name, kind, defaultValue }, isOfAssociation }: ListProperty): readonly unknown[] {
  return [name, kind, defaultValue, isOfAssociation];
}

function refuseOtherType(property: PropertyDeclaration, kind: StatedKind, source: PropertyDeclaration | null): void {
  const allowed = {
    count: ['Int!', 'Int'],
    sum: [...(source?.kind === 'Int' ? ['Int!', 'Int'] : []), 'Float!', 'Float'],
    avg: ['Float'],
    min: [source?.kind],
    max: [source?.kind],
  }[kind];
  if (!property.list && allowed.includes(property.kind + (property.required ? '!' : ''))) return;
  const reason = kind === 'count' || kind === 'sum' ? '' : ', which is null for an empty list';
  throw new NotComputable(`its type must be ${allowed.join(' or ')}${reason}`);
}
