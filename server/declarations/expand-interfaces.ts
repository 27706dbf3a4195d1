/**
 * Interfaces and unions of entity types, which associations may lead to. An entity type gets the fields of its interfaces, as it gets those
 * of `Entity`: the SDL need not repeat them. An interface that only entity types implement also gets the fields of `Entity`, so that
 * clients can read them through it.
 */
import { Kind, print } from 'graphql';
import type {
  ConstDirectiveNode,
  DefinitionNode,
  FieldDefinitionNode,
  InterfaceTypeDefinitionNode,
  ObjectTypeDefinitionNode,
  NamedTypeNode,
} from 'graphql';
import { directiveOf, directiveText, isEntityType, rightsIn } from './type-nodes.ts';
import { builtIn, ownInterfaces } from './typed/own-interfaces.ts';

/** The object types that each interface and union stands for. */
export function memberTypes(definitions: readonly DefinitionNode[]): ReadonlyMap<string, readonly string[]> {
  const members = new Map<string, readonly string[]>();
  const add = (name: string, types: readonly string[]): void =>
    void members.set(name, [...(members.get(name) ?? []), ...types]);
  for (const definition of definitions) {
    if (definition.kind === Kind.UNION_TYPE_DEFINITION)
      add(
        definition.name.value,
        (definition.types ?? []).map(({ name }) => name.value),
      );
    if (definition.kind === Kind.OBJECT_TYPE_DEFINITION)
      for (const { name } of definition.interfaces ?? []) add(name.value, [definition.name.value]);
  }
  return members;
}

/** Adds to each type the fields of its interfaces that it lacks. A field that an entity type repeats gets their directives. */
export function inheritFields(definitions: readonly DefinitionNode[]): readonly DefinitionNode[] {
  const interfaces = ownInterfaces(definitions);
  if (interfaces.size === 0) return definitions;
  return definitions.map((definition) => {
    if (definition.kind !== Kind.OBJECT_TYPE_DEFINITION) return definition;
    const inherited = (definition.interfaces ?? []).flatMap(({ name }) => interfaces.get(name.value)?.fields ?? []);
    const byName = Map.groupBy(inherited, ({ name }) => name.value);
    const own = (definition.fields ?? []).map((field) => {
      const [first, ...others] = byName.get(field.name.value) ?? [];
      byName.delete(field.name.value);
      if (first === undefined || !isEntityType(definition)) return field;
      return isRepeated(field, first)
        ? withInherited(definition, first, others)
        : withInherited(definition, field, [first, ...others]);
    });
    // A field of several interfaces stands where the last one has it.
    const lacking = inherited.flatMap((field) => {
      const same = byName.get(field.name.value) ?? [];
      return same.at(-1) === field ? withInherited(definition, same[0] ?? field, same.slice(1)) : [];
    });
    return { ...definition, fields: [...own, ...lacking] };
  });
}

/** The field with the directives that it has in these interfaces. Where two state the same thing, the earlier one counts. */
function withInherited(
  object: ObjectTypeDefinitionNode,
  field: FieldDefinitionNode,
  ofInterfaces: readonly FieldDefinitionNode[],
): FieldDefinitionNode {
  const atType = object.directives?.filter((each) => directiveText(each, 'field') === field.name.value) ?? [];
  const directives = [...(field.directives ?? [])];
  for (const { directives: inherited = [] } of ofInterfaces)
    directives.push(...inherited.flatMap((each) => remainderOf(each, [...directives, ...atType]) ?? []));
  return { ...field, directives };
}

/** The part of an inherited directive that the stated ones do not replace. Denials add up, and grants are replaced right by right. */
function remainderOf(inherited: ConstDirectiveNode, stated: readonly ConstDirectiveNode[]): ConstDirectiveNode | null {
  const name = inherited.name.value;
  const same = stated.filter((each) => each.name.value === name);
  if (same.length === 0) return inherited;
  if (name === 'deny' || name === 'intended')
    return same.some((each) => print(each) === print(inherited)) ? null : inherited;
  if (name !== 'access') return null;
  const replaced = new Set(same.flatMap(rightsIn));
  const rest = {
    ...inherited,
    arguments: (inherited.arguments ?? []).filter((each) => !replaced.has(each.name.value)),
  };
  return rightsIn(rest).length === 0 ? null : rest;
}

/** Whether a type repeats a field of an interface, as GraphQL usually requires, and adds neither arguments nor directives to it. */
export function isRepeated(field: FieldDefinitionNode, other: FieldDefinitionNode): boolean {
  const isBare = (field.arguments ?? []).length === 0 && (field.directives ?? []).length === 0;
  return field.name.value === other.name.value && isBare && print(field.type) === print(other.type);
}

/**
 * Changes interfaces like the types that implement them: adds the fields of `Entity`, and turns lists of associations into connections.
 * `expanded`: with the entity types in their final form.
 */
export function expandInterfaces(
  expanded: readonly DefinitionNode[],
  entityInterface: InterfaceTypeDefinitionNode,
): readonly DefinitionNode[] {
  const interfaces = ownInterfaces(expanded);
  if (interfaces.size === 0) return expanded;
  const objects = expanded.filter((definition) => definition.kind === Kind.OBJECT_TYPE_DEFINITION);
  return expanded.map((definition) => {
    if (definition.kind !== Kind.INTERFACE_TYPE_DEFINITION || !interfaces.has(definition.name.value)) return definition;
    const members = objects.filter((object) => names(object).includes(definition.name.value));
    if (members.length === 0 || !members.every(isEntityType)) return definition;
    const inherited = entityInterface.fields ?? [];
    const own = (definition.fields ?? []).filter((field) => !inherited.some((other) => isRepeated(field, other)));
    return {
      ...definition,
      interfaces: withEntity(definition.interfaces ?? [], entityInterface),
      fields: [...inherited, ...own.map((field) => asIn(members, field))],
    };
  });
}

/** The interfaces that a type declares, and those of every entity. */
export function withEntity(
  stated: readonly NamedTypeNode[],
  entityInterface: InterfaceTypeDefinitionNode,
): readonly NamedTypeNode[] {
  const own = stated.filter(({ name }) => !builtIn.has(name.value));
  return [...(entityInterface.interfaces ?? []), { kind: Kind.NAMED_TYPE, name: entityInterface.name }, ...own];
}

function asIn(members: readonly ObjectTypeDefinitionNode[], field: FieldDefinitionNode): FieldDefinitionNode {
  const forms = members.flatMap(({ fields = [] }) => fields.filter(({ name }) => name.value === field.name.value));
  const list = forms.find(
    (form) => (directiveOf(form, 'association') ?? directiveOf(form, 'through')) && (form.arguments ?? []).length > 0,
  );
  return list === undefined ? field : { ...field, type: list.type, arguments: list.arguments ?? [] };
}

function names({ interfaces = [] }: ObjectTypeDefinitionNode): readonly string[] {
  return interfaces.map(({ name }) => name.value);
}
