/** Tries the edits that keep stored data on a copy of the schema. `check` advises only those that work there. */
import { Kind, print } from 'graphql';
import type { ConstArgumentNode, ConstDirectiveNode, DefinitionNode, FieldDefinitionNode } from 'graphql';
import { directiveOf, locatedAt, namedType } from '#server/declarations/type-nodes.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import { opensNothing } from '#server/graph/schema-change/compare-rights.ts';
import type { SchemaRecord } from '#server/graph/schema-change/losses.ts';
import type { NodeSchema } from '#server/node/node-schema.ts';

/** States the stored name of something, in place of the names that it states so far. */
export interface NameEdit {
  /** A type, a field such as `Note.author`, or a value of an enum. */
  readonly place: string;
  readonly directive: 'was' | 'association';
  readonly names: Readonly<Record<string, string>>;
}

export function wasEdit(place: string, name: string): NameEdit {
  return { place, directive: 'was', names: { name } };
}

/** Each try reads the whole schema. After this many, findings come without an edit. */
const triesMax = 60;

export class SchemaCopy {
  readonly #schema: Pick<NodeSchema, 'declarations' | 'readEdited'>;
  readonly #record: SchemaRecord;
  readonly #tried = new Map<string, Declarations | null>();
  #written: DefinitionNode[] | undefined;

  constructor(schema: Pick<NodeSchema, 'declarations' | 'readEdited'>, record: SchemaRecord) {
    this.#record = record;
    this.#schema = schema;
  }

  /** Whether the schema loads with these edits, passes the test, and gives nobody a right by them. */
  passes(edits: readonly NameEdit[], test: (edited: Declarations) => boolean): boolean {
    const key = JSON.stringify(edits);
    if (!this.#tried.has(key) && this.#tried.size < triesMax) this.#tried.set(key, this.#read(edits));
    const edited = this.#tried.get(key) ?? null;
    return edited !== null && test(edited) && opensNothing(edited, this.#schema.declarations, this.#record);
  }

  /** Such as `give it @was(name: "title")`. The sentence before must name the first place. */
  describe(edits: readonly NameEdit[]): string {
    const parts = edits.map((edit, nth) => {
      const [type = '', field = ''] = edit.place.split('.');
      const stated = print(directiveFor(edit));
      if (nth > 0) return `${edit.place} ${stated}`;
      const isInherited = (this.field(type, field)?.owner ?? type) !== type;
      return isInherited ? `repeat the field in ${type} with ${stated}` : `give it ${stated}`;
    });
    return parts.join(', and ');
  }

  /** Whether the object type is one of the app, and not built in. */
  defines(type: string): boolean {
    return this.#definitions().some((each) => each.kind === Kind.OBJECT_TYPE_DEFINITION && each.name.value === type);
  }

  /** The field as the app has written it. Its owner is the type, or one of its interfaces. */
  field(type: string, name: string): { readonly owner: string; readonly node: FieldDefinitionNode } | undefined {
    const types = this.#definitions().filter(hasFields);
    const own = types.filter((each) => each.name.value === type);
    const interfaces = new Set(own.flatMap((each) => each.interfaces ?? []).map((each) => each.name.value));
    return [...own, ...types.filter((each) => interfaces.has(each.name.value))]
      .flatMap(({ name: owner, fields = [] }) => fields.map((node) => ({ owner: owner.value, node })))
      .find(({ node }) => node.name.value === name);
  }

  /** Where a field such as `Note.state` is written. With a value: where its enum has that. */
  placeOf(path: string, value?: string): string {
    const [type = '', name = ''] = path.split('.');
    const field = this.field(type, name);
    if (field === undefined) return path;
    return value === undefined ? `${field.owner}.${name}` : `${namedType(field.node.type).name.value}.${value}`;
  }

  #definitions(): readonly DefinitionNode[] {
    if (this.#written !== undefined) return this.#written;
    const written: DefinitionNode[] = [];
    this.#schema.readEdited((definition) => {
      written.push(definition);
      return definition;
    });
    return (this.#written = written);
  }

  #read(edits: readonly NameEdit[]): Declarations | null {
    return this.#schema.readEdited((definition) => edits.reduce((each, edit) => this.#edited(each, edit), definition));
  }

  #edited(definition: DefinitionNode, edit: NameEdit): DefinitionNode {
    const [type = '', member] = edit.place.split('.');
    if (!('name' in definition) || definition.name?.value !== type) return definition;
    const isObject = definition.kind === Kind.OBJECT_TYPE_DEFINITION;
    if (member === undefined) return isObject ? withNames(definition, edit) : definition;
    const change = <Node extends Editable>(node: Node) => (node.name.value === member ? withNames(node, edit) : node);
    if (definition.kind === Kind.ENUM_TYPE_DEFINITION || definition.kind === Kind.ENUM_TYPE_EXTENSION)
      return { ...definition, values: (definition.values ?? []).map(change) };
    if (!hasFields(definition)) return definition;
    const field = this.field(type, member);
    const repeated = isObject && field !== undefined && field.owner !== type ? [field.node] : [];
    return { ...definition, fields: [...(definition.fields ?? []), ...repeated].map(change) };
  }
}

function hasFields(definition: DefinitionNode) {
  return (
    definition.kind === Kind.OBJECT_TYPE_DEFINITION ||
    definition.kind === Kind.OBJECT_TYPE_EXTENSION ||
    definition.kind === Kind.INTERFACE_TYPE_DEFINITION ||
    definition.kind === Kind.INTERFACE_TYPE_EXTENSION
  );
}

type Editable = Pick<FieldDefinitionNode, 'name' | 'directives' | 'loc'>;

function withNames<Node extends Editable>(node: Node, edit: NameEdit): Node {
  const written = directiveOf(node, edit.directive);
  const kept = written?.arguments?.filter(({ name }) => name.value === 'onDelete' || name.value === 'properties');
  const others = (node.directives ?? []).filter((each) => each !== written);
  return { ...node, directives: [...others, locatedAt(node.loc, directiveFor(edit, kept))] };
}

function directiveFor({ directive, names }: NameEdit, kept: readonly ConstArgumentNode[] = []): ConstDirectiveNode {
  const stated = Object.entries(names).map(([name, value]): ConstArgumentNode => ({
    kind: Kind.ARGUMENT,
    name: { kind: Kind.NAME, value: name },
    value: { kind: Kind.STRING, value },
  }));
  return { kind: Kind.DIRECTIVE, name: { kind: Kind.NAME, value: directive }, arguments: [...stated, ...kept] };
}
