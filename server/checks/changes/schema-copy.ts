/** Tries the edits that keep stored data on a copy of the schema. `check` advises only those that work there. */
import type { DefinitionNode, FieldDefinitionNode } from 'graphql';
import type { SchemaDeclarations } from '#server/declarations/read-declarations.ts';
import { namedType } from '#server/declarations/type-nodes.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import { opensNothing } from '#server/graph/schema-change/compare-rights.ts';
import type { SchemaRecord } from '#server/graph/stored-schema.ts';
import { boundedTrials, hasFields, namesText, type NameEdit } from '../advice/edits.ts';

/** After this many trials, findings come without an edit. */
const trialsMax = 60;

export class SchemaCopy {
  readonly #schema: Pick<SchemaDeclarations, 'declarations' | 'readEdited'>;
  readonly #record: SchemaRecord;
  readonly #try: (edits: readonly NameEdit[]) => Declarations | null;
  #written: DefinitionNode[] | undefined;

  constructor(schema: Pick<SchemaDeclarations, 'declarations' | 'readEdited'>, record: SchemaRecord) {
    this.#record = record;
    this.#schema = schema;
    this.#try = boundedTrials(schema, trialsMax, (edit: NameEdit) => this.#inherited(edit));
  }

  /** Whether the schema loads with these edits, passes the test, and gives nobody a right by them. */
  passes(edits: readonly NameEdit[], test: (edited: Declarations) => boolean): boolean {
    const edited = this.#try(edits);
    return edited !== null && test(edited) && opensNothing(edited, this.#schema.declarations, this.#record);
  }

  /** Such as `give it @was(name: "title")`. The sentence before must name the first place. */
  describe(edits: readonly NameEdit[]): string {
    const parts = edits.map((edit, nth) => {
      if (nth > 0) return `${edit.place} ${namesText(edit)}`;
      const [type] = edit.place.split('.');
      return `${this.#inherited(edit).length > 0 ? `repeat the field in ${type} with` : 'give it'} ${namesText(edit)}`;
    });
    return parts.join(', and ');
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

  /** The field at the place of the edit, if its type has it only from an interface. */
  #inherited({ place }: NameEdit): readonly FieldDefinitionNode[] {
    const [type = '', name = ''] = place.split('.');
    const field = this.field(type, name);
    return field === undefined || field.owner === type ? [] : [field.node];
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
}
