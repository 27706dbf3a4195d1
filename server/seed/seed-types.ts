/** The types of an app as a seed needs them: what their entities take, and by what they are found. */
import type { Client } from '#client/client.ts';
import type { ValueKind } from '#server/command-line/graph-formats/column.ts';
import { plain } from '#server/command-line/graph-formats/columns.ts';
import { askForDeclaredTypes, kindOfScalar, type DeclaredType, type TypeOfField } from './declared-entities.ts';

export interface SeedProperty {
  readonly name: string;
  readonly kind: ValueKind;
  readonly isList: boolean;
}

export interface SeedAssociation {
  readonly field: string;
  /** The association type. */
  readonly type: string;
  readonly inverse: string | null;
  readonly isList: boolean;
  /** The entity types at its other end. */
  readonly targets: readonly string[];
  readonly properties: ReadonlyMap<string, SeedProperty>;
}

export interface SeedType {
  readonly type: string;
  /** The queries that read one entity, and all of them. */
  readonly singular: string;
  readonly plural: string;
  /** The properties by which an entity is found, the key first. */
  readonly unique: readonly string[];
  readonly properties: ReadonlyMap<string, SeedProperty>;
  readonly associations: ReadonlyMap<string, SeedAssociation>;
  /** The computed properties. A file that was saved from a query has them. */
  readonly computed: ReadonlySet<string>;
}

interface Named {
  readonly name: string;
  readonly type: TypeOfField;
}

interface Described {
  readonly name: string;
  readonly fields: readonly (Named & { readonly args: readonly Named[] })[] | null;
  readonly inputFields: readonly Named[] | null;
  readonly possibleTypes: readonly { readonly name: string }[] | null;
}

const document = `query SeedTypes { __schema { types {
  name possibleTypes { name } inputFields { name type { ...Wrapped } }
  fields { name type { ...Wrapped } args { name type { ...Wrapped } } } } } }
  fragment Wrapped on __Type { kind name ofType { kind name ofType { kind name ofType { kind name } } } }`;

/** The entity types that the nodes declare, by their names. */
export async function askForSeedTypes(client: Client): Promise<ReadonlyMap<string, SeedType>> {
  const declared = await askForDeclaredTypes(client);
  const { __schema: schema } = await client.query<{ readonly __schema: { readonly types: readonly Described[] } }>(
    document,
  );
  const types = new Map(schema.types.map((each) => [each.name, each]));
  return new Map(declared.map((each) => [each.type, seedTypeOf(each, types)]));
}

type Types = ReadonlyMap<string, Described>;

function seedTypeOf(declared: DeclaredType, types: Types): SeedType {
  const { type, key, singular, plural, associations } = declared;
  const outputs = new Map((types.get(type)?.fields ?? []).map((field) => [field.name, field.type]));
  const inputs = createInputOf(type, types).map((field) => ({
    ...field,
    // Inputs have fields of their own, and add `_` to a property of the same name.
    name: outputs.has(field.name) ? field.name : field.name.replace(/_$/, ''),
  }));
  const reading = types.get('Query')?.fields?.find(({ name }) => name === singular);
  const others = (reading?.args ?? []).map(({ name }) => name).filter((name) => name !== 'id' && name !== key);
  const isComputed = (name: string, of: TypeOfField): boolean =>
    kindOfScalar(of) === 'number' && inputs.every((input) => input.name !== name);
  return {
    type,
    singular,
    plural,
    unique: [...(key === null ? [] : [key]), ...others],
    properties: propertiesOf(inputs.filter(({ name }) => associations.every(({ field }) => field !== name))),
    computed: new Set([...outputs].flatMap(([name, of]) => (isComputed(name, of) ? [name] : []))),
    associations: new Map(
      associations.map((association) => {
        const input = inputs.find(({ name }) => name === association.field);
        const ofInput = types.get(input === undefined ? '' : nameOf(input.type))?.inputFields ?? [];
        const properties = propertiesOf(ofInput.filter(({ name }) => name !== 'id'));
        const targets = targetsOf(outputs.get(association.field), types);
        return [association.field, { ...association, targets, properties }];
      }),
    ),
  };
}

/** The fields that `createTool` takes. */
function createInputOf(type: string, types: Types): readonly Named[] {
  const creates = types.get('Mutation')?.fields?.find(({ name, type: payload }) => {
    const made = types.get(nameOf(payload))?.fields ?? [];
    return name.startsWith('create') && made.some((field) => nameOf(field.type) === type);
  });
  const input = creates?.args.find(({ name }) => name === 'input');
  const fields = types.get(input === undefined ? '' : nameOf(input.type))?.inputFields ?? [];
  return fields.filter(({ name }) => name !== 'idempotencyKey' && name !== 'properties');
}

function propertiesOf(fields: readonly Named[]): ReadonlyMap<string, SeedProperty> {
  return new Map(
    fields.map(({ name, type }) => {
      const given = type.kind === 'NON_NULL' ? (type.ofType ?? type) : type;
      const isList = given.kind === 'LIST';
      const kind = kindOfScalar(isList ? (given.ofType ?? given) : given) ?? 'given';
      return [name, { name, kind, isList }];
    }),
  );
}

/** The types of a single association, or of the `nodes` in a list. */
function targetsOf(field: TypeOfField | undefined, types: Types): readonly string[] {
  const name = field === undefined ? '' : nameOf(field);
  const nodes = types.get(name)?.fields?.find((each) => each.name === 'nodes');
  const target = nodes === undefined ? name : nameOf(nodes.type);
  return types.get(target)?.possibleTypes?.map((each) => each.name) ?? [target];
}

function nameOf(type: TypeOfField): string {
  return type.ofType ? nameOf(type.ofType) : (type.name ?? '');
}

/** The item that a name in a file stands for, also if it has other capital letters or signs. */
export function namedIn<Item>(items: ReadonlyMap<string, Item>, name: string): Item | undefined {
  return items.get(name) ?? [...items].find(([each]) => plain(each) === plain(name))?.[1];
}
