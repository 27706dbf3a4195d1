/** Reads `@computed`, which declares a property as the count, sum or average of a list. */
import { hash } from 'node:crypto';
import { Kind, type DocumentNode, type FieldDefinitionNode, type ObjectTypeDefinitionNode } from 'graphql';
import { directiveOf, directiveText } from './type-nodes.ts';
import { accumulatorPrefix } from '#server/graph/computed/accumulator.ts';
import { typesIn } from '#server/graph/declarations.ts';
import type {
  AssociationDeclaration,
  Computation,
  Declarations,
  PropertyDeclaration,
  Summation,
} from '#server/graph/declarations.ts';
import { isStatedByApp } from '#server/graph/rules/read-rights.ts';
import { entityTypeName, shownProperties, typeNamed } from '#server/graph/schema-names.ts';
import type { SchemaErrors } from './schema-errors.ts';

/** With the stored names. */
type Declared = Omit<Declarations, 'digest'>;

const kinds = ['count', 'sum', 'avg'] as const;
/** These directives are about values that clients write. */
const forWritten = ['default', 'constraint'];

/** Why a field cannot be computed. */
class NotComputable extends Error {}

/** The entity types, with the computations of their properties. */
export function withComputed(
  { definitions }: DocumentNode,
  declared: Declared,
  errors: SchemaErrors,
): Declared['entities'] {
  const objects = definitions.filter((definition) => definition.kind === Kind.OBJECT_TYPE_DEFINITION);
  const reader = new ComputationReader(objects, declared);
  const entities = new Map(declared.entities);
  for (const object of objects)
    for (const field of object.fields?.filter(isComputed) ?? [])
      try {
        // `typeNamed` remembers what it has found in a map, so it must not get the one that is being changed.
        const declaration = entities.get(typeNamed(declared.entities, object.name.value)?.type ?? '');
        const written = declaration && shownProperties(declaration.properties).get(field.name.value);
        if (!declaration || !written) throw new NotComputable('it is not a property of an entity');
        const computed = reader.read({ object, field, type: declaration.type, property: written });
        const property = { ...written, computed, defaultValue: computed.kind === 'avg' ? undefined : 0 };
        const properties = new Map(declaration.properties).set(property.name, property);
        entities.set(declaration.type, { ...declaration, properties });
      } catch (error) {
        if (!(error instanceof NotComputable)) throw error;
        errors.add(field, `${field.name.value} cannot be computed, since ${error.message}`);
      }
  return entities;
}

function isComputed(field: FieldDefinitionNode): boolean {
  return directiveOf(field, 'computed') !== undefined;
}

interface ComputedField {
  readonly object: ObjectTypeDefinitionNode;
  readonly field: FieldDefinitionNode;
  /** The stored name of the entity type. */
  readonly type: string;
  readonly property: PropertyDeclaration;
}

type Source = Pick<Summation, 'property' | 'members'>;

/** Its methods throw NotComputable. */
class ComputationReader {
  readonly #objects: readonly ObjectTypeDefinitionNode[];
  readonly #declared: Declared;

  constructor(objects: readonly ObjectTypeDefinitionNode[], declared: Declared) {
    this.#objects = objects;
    this.#declared = declared;
  }

  read({ object, field, type, property }: ComputedField): Computation {
    const directive = directiveOf(field, 'computed');
    const [kind, another] = kinds.filter((each) => directiveText(directive, each) !== null);
    if (kind === undefined || another !== undefined)
      throw new NotComputable('@computed must state one of count, sum and avg, as in @computed(count: "reviews")');
    const misplaced = forWritten.find((name) => directiveOf(field, name) !== undefined);
    if (misplaced !== undefined) throw new NotComputable(`it has @${misplaced}, which is for values that are written`);
    const [name = '', ...path] = (directiveText(directive, kind) ?? '').split('.');
    const list = this.#listOf(object, name);
    if (path.length !== (kind === 'count' ? 0 : 1))
      throw new NotComputable(
        kind === 'count' ? `count takes only a list: "${name}"` : `${kind} takes a list and a number: "${name}.NUMBER"`,
      );
    const ofList = { type, association: list.type };
    const computation =
      kind === 'count' ? { kind, ...ofList } : { kind, ...ofList, ...this.#sourceOf(list, name, path.join('')) };
    const source = computation.kind === 'count' ? null : computation;
    refuseOtherType(property, { kind, isWhole: source?.property.kind === 'Int' });
    const isMeant = directive?.arguments?.some(({ value }) => value.kind === Kind.BOOLEAN && value.value) === true;
    if (!isMeant && this.#isPartlyHidden(list, source))
      throw new NotComputable(
        `rules hide parts of ${name} from some clients, and the number would tell of them: state includeHidden: true if that is intended`,
      );
    const { members = null, property: summed = null } = source ?? {};
    const determining = [kind, type, list.type, members, summed?.name, summed?.defaultValue];
    return {
      ...computation,
      key: accumulatorPrefix + hash('sha256', JSON.stringify(determining), 'base64url').slice(0, 12),
    };
  }

  #listOf(object: ObjectTypeDefinitionNode, name: string): AssociationDeclaration {
    const field = object.fields?.find((each) => each.name.value === name);
    const stated = field && directiveText(directiveOf(field, 'association'), 'type');
    const association = stated ? typeNamed(this.#declared.associations, stated) : undefined;
    if (association?.single === false) return association;
    throw new NotComputable(`${object.name.value} has no list of associations ${JSON.stringify(name)}`);
  }

  /** `listName` and `name`: as the directive states them. */
  #sourceOf(list: AssociationDeclaration, listName: string, name: string): Source {
    const { associations, entities } = this.#declared;
    const { inverse, toType: type } = list;
    const ofAssociation = shownProperties(list.properties?.properties ?? new Map()).get(name);
    const property = ofAssociation ?? shownProperties(entities.get(type)?.properties ?? new Map()).get(name);
    const member = entityTypeName(this.#declared, type);
    if (property === undefined)
      throw new NotComputable(
        typesIn(type).length > 1
          ? `${listName} has entities of several types, and its associations have no property ${name}`
          : `neither ${member} nor the associations of ${listName} have a property ${name}`,
      );
    if (property.list || (property.kind !== 'Int' && property.kind !== 'Float'))
      throw new NotComputable(`${name} is not an Int or a Float`);
    if (ofAssociation !== undefined) return { property, members: null };
    const fields = this.#objects.find((each) => each.name.value === member)?.fields ?? [];
    if (fields.some((field) => field.name.value === name && isComputed(field)))
      throw new NotComputable(`${member}.${name} is computed itself`);
    // Otherwise the change of one value could change any number of entities.
    if (inverse === null || associations.get(inverse)?.single !== true)
      throw new NotComputable(
        `a ${member} can be in any number of such lists: declare the inverse of ${listName} as a single association of ${member}, or make ${name} a property of the association`,
      );
    return { property, members: { type, inverse } };
  }

  /** The rules of modules do not count: they may be newer than the schema of the app. */
  #isPartlyHidden({ type, inverse, toType }: AssociationDeclaration, source: Source | null): boolean {
    const { types, properties, associations } = this.#declared.rules ?? {};
    const rules = [
      source?.members ? properties?.get(toType)?.get(source.property.name) : undefined,
      ...typesIn(toType).map((each) => types?.get(each)),
      ...[type, inverse ?? type].map((each) => associations?.get(each)),
    ];
    return rules.some((each) => each !== undefined && isStatedByApp(each.read));
  }
}

/** `isWhole`: the values that are added up are whole numbers. */
function refuseOtherType(
  property: PropertyDeclaration,
  { kind, isWhole }: { readonly kind: Computation['kind']; readonly isWhole: boolean },
): void {
  const allowed = {
    count: ['Int!', 'Int'],
    sum: [...(isWhole ? ['Int!', 'Int'] : []), 'Float!', 'Float'],
    avg: ['Float'],
  };
  if (!property.list && allowed[kind].includes(property.kind + (property.required ? '!' : ''))) return;
  const reason = kind === 'avg' ? ', which is null for an empty list' : '';
  throw new NotComputable(`its type must be ${allowed[kind].join(' or ')}${reason}`);
}
