/** `purgeProperty`: deletes the values of an undeclared property. No index finds them, so it reads the whole type, one page in each commit. */
import type { MutationPurgePropertyArgs } from '#schema/generated/server.ts';
import { idsIn } from '#server/graph/cache-key.ts';
import { allKeySpaces, typeOfSpace, typesIn } from '#server/graph/declarations.ts';
import type { Association, Entity, ListPosition } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { Operation } from '#server/graph/evaluation/command.ts';
import { checkPurgedName } from '#server/graph/evaluation/evaluate-purge.ts';
import { errorOfInput } from '#server/graph/evaluation/operation-prefix.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { decodeCursor, encodeCursor } from '#server/graph/opaque-text.ts';
import { typeNamed } from '#server/graph/schema-names.ts';
import type { PropertyOwner } from '#server/graph/stored-schema.ts';
import { pageOfType } from '#server/graph/query/type-queries.ts';
import { allOf } from '../context/maybe-promise.ts';
import type { OperationContext } from '../operation/operation-context.ts';
import { entitiesOf } from '../lists/connections.ts';
import { readPage } from '../lists/pages.ts';
import { checkPageLength, refuseOtherSchemas } from './purge.ts';
import { withTraits, type Resolver, type ResolverMap } from './resolver.ts';

/** How far a purge has come. It goes through the entities by descending ids. */
interface Position {
  /** The last entity that was looked at. */
  readonly id: EntityId;
  /** The last association of its list that was looked at. Null: nothing is left of this entity. */
  readonly edge: ListPosition | null;
}

interface PageRequest {
  readonly type: string;
  readonly first: number;
  readonly after: Position | null;
}

interface Page {
  readonly holders: readonly (Entity | Association)[];
  /** Where the next page begins. Null: this is the last one. */
  readonly next: Position | null;
}

const purgeProperty: Resolver = (_, args: MutationPurgePropertyArgs, context, info) =>
  context.once(info, async () => {
    const { property: name, first = 1, after = null } = args;
    checkPageLength(first);
    const { kind, type } = ownerNamed(context, args.type);
    checkPurgedName(context.declarations, { kind, type }, name);
    const request = { type, first, after: after === null ? null : decodePosition(after) };
    refuseOtherSchemas(context);
    const { value: page } = await context.readLatest((latest) =>
      (kind === 'entity' ? pageOfEntities : pageOfAssociations)(latest, request),
    );
    refuseFormerKeys(context, type);
    const next = page.next && encodePosition(page.next);
    const operations = page.holders
      .filter(({ properties }) => Object.hasOwn(properties, name))
      .map((holder): Operation => {
        const ends = 'id' in holder ? { id: holder.id, to: null } : { id: holder.from, to: holder.to };
        return { kind: 'purge-property', type, name, ...ends };
      });
    if (operations.length === 0) return { count: 0, next };
    // Triggers see only declared properties, so nothing changes for them.
    const command = { operations, skipsFunctions: true, intent: ['purgeProperty', type, name, first, after] };
    const { results } = await context.mutate(info, command, null).catch((error: unknown) => {
      throw errorOfInput(error);
    });
    return { count: results.filter(({ changed }) => changed).length, next };
  });

function ownerNamed({ declarations }: OperationContext, name: string): PropertyOwner {
  const entity = typeNamed(declarations.entities, name);
  const declared = entity ?? typeNamed(declarations.associations, name);
  if (declared !== undefined) return { kind: entity === undefined ? 'association' : 'entity', type: declared.type };
  throw new GraphError(
    'BAD_INPUT',
    `the schema declares no entity type or association type ${JSON.stringify(name.slice(0, 100))}`,
  );
}

/** The leader finds the keys of a removed property by its values. So these must stay until it has removed the keys. */
function refuseFormerKeys(context: OperationContext, type: string): void {
  const declaration = context.declarations.entities.get(type);
  if (declaration === undefined) return;
  const wanted = new Map(allKeySpaces(declaration).map(({ space, property }) => [space, property]));
  const areSettled = context
    .storedSchema()
    ?.keys.entries()
    .every(
      ([space, { property }]) => typeOfSpace(space) !== type || property === null || property === wanted.get(space),
    );
  if (areSettled !== true)
    throw new GraphError(
      'BUSY',
      `the former keys of ${declaration.renamed ?? type} are still being removed: try again`,
    );
}

async function pageOfEntities(context: OperationContext, request: PageRequest): Promise<Page> {
  const ids = await nextIds(context, request.type, request);
  return { holders: (await entitiesOf(context, ids)).filter((entity) => entity !== null), next: positionAfter(ids) };
}

/** A page has several whole lists, or a part of a long one. */
async function pageOfAssociations(context: OperationContext, request: PageRequest): Promise<Page> {
  const { reader, service } = context;
  const { type, first, after } = request;
  const partOfList = async ({ id, edge }: Position): Promise<Page> => {
    const { edges, hasNextPage } = await readPage(reader, { from: id, type, first, after: edge });
    return { holders: edges, next: { id, edge: hasNextPage ? (edges.at(-1) ?? null) : null } };
  };
  if (after?.edge) return partOfList(after);
  const stored = service.storedTypes().associations.find((each) => each.type === type);
  const ids = stored === undefined ? [] : await nextIds(context, stored.fromType, request);
  const counts = await allOf(ids.map((id) => reader.count(id, type)));
  let sum = 0;
  const fitting = ids.filter((_, nth) => (sum += counts[nth] ?? 0) <= first);
  if (fitting.length === 0 && ids[0] !== undefined) return partOfList({ id: ids[0], edge: null });
  const lists = await allOf(fitting.flatMap((id, nth) => (counts[nth] ? [reader.list(id, type, counts[nth])] : [])));
  return { holders: lists.flatMap(({ edges }) => edges), next: positionAfter(fitting) };
}

/** `types`: one entity type, or those at the start of an association. */
async function nextIds(
  { reader }: OperationContext,
  types: string,
  { first, after }: PageRequest,
): Promise<readonly EntityId[]> {
  const results = await allOf(typesIn(types).map((type) => reader.query(pageOfType(type, after?.id ?? null, first))));
  return results
    .flatMap(idsIn)
    .toSorted((one, other) => other - one)
    .slice(0, first);
}

function positionAfter(ids: readonly EntityId[]): Position | null {
  const id = ids.at(-1);
  return id === undefined ? null : { id, edge: null };
}

function encodePosition({ id, edge }: Position): string {
  return [{ time: 0, to: id }, ...(edge === null ? [] : [edge])].map(encodeCursor).join('.');
}

function decodePosition(text: string): Position {
  const [entity = '', edge] = text.split('.', 2);
  return { id: decodeCursor(entity).to, edge: edge === undefined ? null : decodeCursor(edge) };
}

export const purgePropertyResolvers: ResolverMap = {
  Mutation: { purgeProperty: withTraits({ role: 'operate' }, purgeProperty) },
};
