/** Makes the queries for entities of any type, in the words of the schema. The playground can show them. */
import { gql, type TypedDocumentNode } from 'urql';
import type { Page } from '../social/lists/use-held-list.ts';
import { labelOf, labelOfType, listedOf } from './entity-types.ts';
import type { Association, EntityType, Labelled, Mutation } from './entity-types.ts';

/** An entity with its label, its properties, and the entities to which its single associations lead. */
export interface Entity extends Labelled {
  readonly createdAt: string;
  readonly updatedAt: string;
  readonly version: string;
}

export interface ListVariables {
  readonly first: number;
  readonly after: string | null;
  readonly where?: object | undefined;
  readonly orderBy?: object | undefined;
  readonly text?: string | undefined;
}

/** What tells entities of these types from others. Each type has its own name for the label, since the fields may differ. */
export function labelFields(names: readonly string[], types: readonly EntityType[], partsMax = 2): string {
  const labels = names.flatMap((name) => {
    const type = types.find((each) => each.type === name);
    if (type === undefined) return [];
    const label = labelOfType(type);
    const parts = type.associations
      .filter(({ isList }) => !isList && label?.isRequired !== true)
      .slice(0, partsMax)
      .map(({ field, to }, nth) => `part${nth}_${name}: ${field} { ${labelFields(to, types, 0)} }`);
    return `... on ${name} { id ${label === null ? '' : `label_${name}: ${label.name}`} ${parts.join(' ')} }`;
  });
  return `__typename ${labels.join(' ')}`;
}

/** The fields of an entity, without its lists. */
function entityFields(type: EntityType, types: readonly EntityType[], shown = listedOf(type)): string {
  const singles = type.associations.filter(({ isList }) => !isList);
  return [
    labelFields([type.type], types),
    'createdAt updatedAt version',
    ...shown.map(({ name }) => name),
    ...singles.map(({ field, to }) => `${field} { ${labelFields(to, types)} }`),
    ...singles.map(({ propertiesField, properties }) =>
      propertiesField === null ? '' : `${propertiesField} { ${properties.map(({ name }) => name).join(' ')} }`,
    ),
  ].join(' ');
}

const pageInfo = 'pageInfo { hasNextPage endCursor }';

/** A page of all entities of a type that meet conditions, or that a search finds. */
export function listDocument(
  type: EntityType,
  types: readonly EntityType[],
  isSearch: boolean,
): TypedDocumentNode<{ readonly list: Page<Entity> | null }, ListVariables> {
  const node = `edges { cursor node { ${entityFields(type, types)} } } ${pageInfo}`;
  return isSearch && type.search !== null
    ? gql(`query Search($text: String!, $first: Int!, $after: String, $where: ${type.filter}) {
        list: ${type.search}(text: $text, first: $first, after: $after, where: $where) { ${node} }
      }`)
    : gql(`query List($first: Int!, $after: String, $where: ${type.filter}, $orderBy: ${type.order}) {
        list: ${type.plural}(first: $first, after: $after, where: $where, orderBy: $orderBy) { ${node} }
      }`);
}

/** How many there are. Asked by itself, since it may take longer than a page. */
export function countDocument(
  type: EntityType,
  isSearch: boolean,
): TypedDocumentNode<
  { readonly list: { readonly count: number | null } | null },
  { readonly where?: object | undefined; readonly text?: string | undefined }
> {
  return isSearch && type.search !== null
    ? gql(`query Count($text: String!, $where: ${type.filter}) @live(throttle: 1000) {
        list: ${type.search}(text: $text, first: 1, where: $where) { count: totalCount }
      }`)
    : gql(
        `query Count($where: ${type.filter}) @live(throttle: 1000) { list: ${type.aggregate}(where: $where) { count } }`,
      );
}

/** One entity, with the counts of its lists, each under the name of its field. */
export function entityDocument(
  type: EntityType,
  types: readonly EntityType[],
): TypedDocumentNode<{ readonly entity: Entity | null }, { readonly id: string }> {
  const counts = type.associations
    .filter(({ isList }) => isList)
    .map(({ field }) => `${field}(first: 1) { totalCount }`);
  return gql(`query Entity($id: ID!) {
    entity: ${type.singular}(id: $id) { ${entityFields(type, types, type.properties)} ${counts.join(' ')} }
  }`);
}

/** A page of the entities to which an association leads. If they have several types, there is only what tells them apart. */
export function associatedDocument(
  type: EntityType,
  { field, to, properties }: Association,
  types: readonly EntityType[],
): TypedDocumentNode<
  { readonly entity: { readonly list: Page<Entity> | null } | null },
  { readonly id: string; readonly first: number; readonly after: string | null }
> {
  const [only, ...others] = types.filter((each) => to.includes(each.type));
  const node = only !== undefined && others.length === 0 ? entityFields(only, types) : labelFields(to, types);
  const ofEdge = properties.length === 0 ? '' : `properties { ${properties.map(({ name }) => name).join(' ')} }`;
  return gql(`query Associated($id: ID!, $first: Int!, $after: String) {
    entity: ${type.singular}(id: $id) {
      id
      list: ${field}(first: $first, after: $after) { edges { cursor time ${ofEdge} node { ${node} } } ${pageInfo} }
    }
  }`);
}

/** A mutation of the app, with a variable for each argument. */
export function mutationDocument(
  { name, arguments: all, returns }: Mutation,
  types: readonly EntityType[],
): TypedDocumentNode<
  { readonly result: Labelled | readonly Labelled[] | boolean | null },
  Readonly<Record<string, unknown>>
> {
  const listed = (texts: readonly string[]): string => (texts.length === 0 ? '' : `(${texts.join(', ')})`);
  const variables = listed(all.map(({ property, type }) => `$${property.name}: ${type}`));
  const given = listed(all.map(({ property }) => `${property.name}: $${property.name}`));
  const result = returns.length === 0 ? '' : `{ ${labelFields(returns, types)} }`;
  return gql(`mutation Run${variables} { result: ${name}${given} ${result} }`);
}

/** Without a way to find entities of a type, the latest ones are compared with the text (`entitiesIn`). */
const latestMax = 50;

/** Whether a text finds entities of the type, however many there are. */
export function isFindable(type: EntityType): boolean {
  return type.search !== null || type.key !== null || labelOfType(type)?.isIndexed === true;
}

/** The entities of some types that a text finds: by its words, by how the label begins, or by the key. Without a text, the latest ones. */
export function findDocument(
  found: readonly EntityType[],
  types: readonly EntityType[],
  hasText: boolean,
): TypedDocumentNode<Readonly<Record<string, Found>>, { readonly text: string; readonly first: number }> {
  const parts = found.map((type, index) => {
    const fields = labelFields([type.type], types);
    const label = labelOfType(type);
    const listed = (field: string, args: string): string => `${field}(${args}) { edges { node { ${fields} } } }`;
    if (!hasText) return `latest${index}: ${listed(type.plural, 'first: $first')}`;
    if (type.search !== null) return `found${index}: ${listed(type.search, 'text: $text, first: $first')}`;
    if (label?.isIndexed === true)
      return `found${index}: ${listed(type.plural, `where: { ${label.name}: { startsWith: $text } }, first: $first`)}`;
    if (type.key !== null) return `found${index}: ${type.singular}(${type.key}: $text) { ${fields} }`;
    return `compared${index}: ${listed(type.plural, `first: ${latestMax}`)}`;
  });
  const body = parts.join(' ');
  // A variable that is not used is an error, and so are parentheses around none.
  const variables = ['$text: String!', '$first: Int!'].filter((each) =>
    body.includes(each.slice(0, each.indexOf(':'))),
  );
  return gql(`query Find${variables.length === 0 ? '' : `(${variables.join(', ')})`} { __typename ${body} }`);
}

/** One entity, or a list of them. */
type Found = Labelled | { readonly edges: readonly { readonly node: Labelled | null }[] } | null;

export function entitiesIn(data: Readonly<Record<string, Found | string>>, text: string): readonly Labelled[] {
  const wanted = text.toLowerCase();
  return Object.entries(data).flatMap(([name, found]) => {
    if (found === null || typeof found === 'string') return [];
    const all = 'edges' in found ? found.edges : [{ node: found }];
    const entities = (all as readonly { readonly node: Labelled | null }[]).flatMap(({ node }) => node ?? []);
    return name.startsWith('compared')
      ? entities.filter((entity) => `${labelOf(entity)} ${entity.id}`.toLowerCase().includes(wanted))
      : entities;
  });
}
