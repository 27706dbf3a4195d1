import {
  Kind,
  type DefinitionNode,
  type FieldDefinitionNode,
  type InputObjectTypeDefinitionNode,
  type InputValueDefinitionNode,
  type InterfaceTypeDefinitionNode,
  type ObjectTypeDefinitionNode,
  type TypeDefinitionNode,
} from 'graphql';
import { memberTypes } from '../expand-interfaces.ts';

/** The definitions of a schema by name, while fields and types are added to them. */
export class KnownDefinitions {
  readonly #definitions: DefinitionNode[];
  readonly #positions = new Map<string, number>();
  #members: ReadonlyMap<string, readonly string[]> | undefined;

  constructor(definitions: readonly DefinitionNode[]) {
    this.#definitions = [...definitions];
    for (const [position, definition] of this.#definitions.entries())
      if ('name' in definition && definition.name && definition.kind !== Kind.DIRECTIVE_DEFINITION)
        this.#positions.set(definition.name.value, position);
  }

  get all(): readonly DefinitionNode[] {
    return this.#definitions;
  }

  get objects(): readonly ObjectTypeDefinitionNode[] {
    return this.#definitions.filter((definition) => definition.kind === Kind.OBJECT_TYPE_DEFINITION);
  }

  /** The schema's definition and its extensions. */
  get schemas() {
    return this.#definitions.filter(
      (each) => each.kind === Kind.SCHEMA_DEFINITION || each.kind === Kind.SCHEMA_EXTENSION,
    );
  }

  /** The object types that a union or an interface stands for. Any other type stands for itself. */
  typesOf(name: string): readonly string[] {
    return (this.#members ??= memberTypes(this.#definitions)).get(name) ?? [name];
  }

  has(name: string): boolean {
    return this.#positions.has(name);
  }

  object(name: string): ObjectTypeDefinitionNode | undefined {
    const definition = this.#find(name);
    return definition?.kind === Kind.OBJECT_TYPE_DEFINITION ? definition : undefined;
  }

  input(name: string): InputObjectTypeDefinitionNode | undefined {
    const definition = this.#find(name);
    return definition?.kind === Kind.INPUT_OBJECT_TYPE_DEFINITION ? definition : undefined;
  }

  interface(name: string): InterfaceTypeDefinitionNode | undefined {
    const definition = this.#find(name);
    return definition?.kind === Kind.INTERFACE_TYPE_DEFINITION ? definition : undefined;
  }

  /** Whether the type can be that of a property: a scalar, also a built-in one, or an enum. */
  isLeaf(name: string): boolean {
    const kind = this.#find(name)?.kind;
    if (kind === undefined) return ['String', 'Int', 'Float', 'Boolean', 'ID'].includes(name);
    return kind === Kind.SCALAR_TYPE_DEFINITION || kind === Kind.ENUM_TYPE_DEFINITION;
  }

  isEnum(name: string): boolean {
    return this.#find(name)?.kind === Kind.ENUM_TYPE_DEFINITION;
  }

  /** The values of an enum. Undefined if it is no enum. */
  valuesOf(name: string): readonly string[] | undefined {
    const definition = this.#find(name);
    if (definition?.kind !== Kind.ENUM_TYPE_DEFINITION) return undefined;
    return (definition.values ?? []).map((value) => value.name.value);
  }

  field(type: string, name: string): FieldDefinitionNode | undefined {
    return this.object(type)?.fields?.find((field) => field.name.value === name);
  }

  /** Adds the fields of `extension` that the type of the same name does not have, and the arguments that its fields lack. */
  extend(extension: TypeDefinitionNode): void {
    const position = this.#positions.get(extension.name.value);
    const extended = position === undefined ? undefined : this.#definitions[position];
    if (position === undefined || extended?.kind !== extension.kind) {
      this.#positions.set(extension.name.value, this.#definitions.length);
      this.#definitions.push(extension);
      return;
    }
    // The values of an enum are complete.
    if (!('fields' in extension && 'fields' in extended)) return;
    const added = new Map((extension.fields ?? []).map((field) => [field.name.value, field]));
    const present = (extended.fields ?? []).map((field) => {
      const other = added.get(field.name.value);
      added.delete(field.name.value);
      const isField = field.kind === Kind.FIELD_DEFINITION && other?.kind === Kind.FIELD_DEFINITION;
      return isField ? withArguments(field, other.arguments ?? []) : field;
    });
    this.#definitions[position] = { ...extended, fields: [...present, ...added.values()] } as TypeDefinitionNode;
  }

  #find(name: string): DefinitionNode | undefined {
    const position = this.#positions.get(name);
    return position === undefined ? undefined : this.#definitions[position];
  }
}

/** The field with further arguments. One that is required gives way to one of the same name that is not. */
function withArguments(field: FieldDefinitionNode, others: readonly InputValueDefinitionNode[]): FieldDefinitionNode {
  const own = field.arguments ?? [];
  const byName = new Map(others.map((argument) => [argument.name.value, argument]));
  const kept = own.map((argument) => {
    const other = byName.get(argument.name.value);
    byName.delete(argument.name.value);
    const isRelaxed = argument.type.kind === Kind.NON_NULL_TYPE && other?.type.kind === Kind.NAMED_TYPE;
    return isRelaxed ? { ...argument, type: other.type } : argument;
  });
  return { ...field, arguments: [...kept, ...byName.values()] };
}
