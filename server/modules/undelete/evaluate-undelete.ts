import * as is from '#consensus/collections/checks.ts';
import type { Declarations, EntityDeclaration } from '#server/graph/declarations.ts';
import type { Properties } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import { isDoomed } from '#server/graph/deletion/doomed.ts';
import { addAssociation } from '#server/graph/evaluation/evaluate-association.ts';
import { existingEntity, type EvaluationContext } from '#server/graph/evaluation/evaluation-context.ts';
import type { ModuleOperation } from '#server/graph/evaluation/graph-module.ts';
import { keysOfCommand } from '#server/graph/evaluation/keys-of-command.ts';
import { Refusal } from '#server/graph/evaluation/refusal.ts';
import { changeKeys, refuseTakenKeys } from '#server/graph/evaluation/unique-keys.ts';
import { checkProperties } from '#server/graph/evaluation/validate-properties.ts';
import { createdIn, idsPerEntryMax, type EntityId } from '#server/graph/identifiers.ts';
import { mergeProperties } from '#server/graph/json.ts';
import { effectsPerCommandMax, operationsMax, timeMsMax, timeMsMin } from '#server/graph/limits.ts';
import { longNames, storeTexts, undeclaredLongNames, withImportedTexts } from '#server/graph/long-texts.ts';

export const neededEdgesMax = 4_000;

/** Smaller ids belong to the cluster itself. */
const isId = (value: unknown): value is EntityId => is.count(value) && value >= idsPerEntryMax;
const isTime = (value: unknown): value is number =>
  Number.isInteger(value) && Number(value) >= timeMsMin && Number(value) <= timeMsMax;
const content = { type: is.string, properties: is.recordOf<Properties>() };
const isEdge = is.fields({ ...content, from: isId, to: isId, time: isTime });
const isNeeds = is.listOf(is.fields({ id: isId, type: is.string }), effectsPerCommandMax);
const isRows = is.fields({
  /** `needs`: the entities without which this one does not come back. */
  entities: is.listOf(
    is.fields({ ...content, id: isId, createdAt: isTime, updatedAt: isTime, needs: isNeeds }),
    operationsMax,
  ),
  /** Beside entities, only those are added that these entities require. */
  associations: is.listOf(isEdge, operationsMax),
  /** The entities without which none of the rows comes back. */
  needs: isNeeds,
  /** The associations on the paths of `needed-paths.ts`. Each is added if both its ends exist. */
  needed: is.listOf(isEdge, neededEdgesMax),
});
/** All names are the stored ones. */
export type Rows = is.Checked<typeof isRows>;

/** Leaves everything that exists as it is, so it can be repeated. */
export const undeleteOperation: ModuleOperation = {
  createsAnyType: true,
  check({ rows }, declarations) {
    const { entities, associations, needed } = readRows(rows);
    for (const row of entities)
      checkProperties(
        row.properties,
        'properties',
        longNames(declarationFor(row, declarations)?.properties ?? new Map()),
      );
    for (const { properties } of [...associations, ...needed]) checkProperties(properties, 'properties');
  },
  evaluate({ rows }, context) {
    const { draft } = context;
    const { declarations } = draft;
    const { entities, associations, needs, needed } = readRows(rows);
    const creations = entities.map((entity) => ({ ...entity, kind: 'create-entity' }) as const);
    draft.need([
      ...entities.map(({ id }) => ({ kind: 'entity', id }) as const),
      ...keysOfCommand({ operations: creations }, declarations),
    ]);
    const absent = entities.filter(({ id }) => draft.entity(id) === null);
    const created = new Set(absent.map(({ id }) => id));
    for (const entity of entities) putBack(entity, context);
    const others = [...needs, ...absent.flatMap((entity) => entity.needs)];
    draft.need(others.map(({ id }) => ({ kind: 'entity', id })));
    for (const { id, type } of others) existingEntity(context, id, type);
    addNeeded(needed, context);
    const added = associations.filter(
      ({ from, type }) => entities.length === 0 || (created.has(from) && declarations.associations.get(type)?.required),
    );
    for (const operation of additionsOf(added, context)) addAssociation(operation, context);
  },
};

type Edge = Rows['associations'][number];

/** The operations that add these associations. It requests all values that they read together. */
function additionsOf(edges: readonly Edge[], { draft }: EvaluationContext) {
  const operations = edges.map((edge) => ({ ...edge, kind: 'add-association', ifPresent: 'keep' }) as const);
  for (const { type } of operations) if (!draft.declarations.associations.has(type)) throw undeclared(type);
  draft.need(keysOfCommand({ operations }, draft.declarations));
  return operations;
}

function addNeeded(edges: readonly Edge[], context: EvaluationContext): void {
  const { draft } = context;
  const exists = (id: EntityId): boolean => draft.entity(id)?.deletingKey === null && !isDoomed(draft, id);
  // An entity that was not deleted may have got another single association since. Rules follow that one.
  const isSet = ({ from, type }: Edge): boolean =>
    draft.declarations.associations.get(type)?.single === true &&
    draft.count(from, type) > 0 &&
    draft.list(from, type, 1).edges.some(({ to }) => exists(to));
  for (const operation of additionsOf(edges, context))
    if (exists(operation.from) && exists(operation.to) && !isSet(operation)) addAssociation(operation, context);
}

function readRows(text: unknown): Rows {
  const rows = is.parsed(isRows, () => String(text));
  if (rows !== null) return rows;
  throw new GraphError(
    'BAD_INPUT',
    `rows must be JSON with at most ${operationsMax} entities and ${operationsMax} associations of a backup`,
  );
}

function putBack(row: Rows['entities'][number], context: EvaluationContext): void {
  const { draft } = context;
  const { id, type, createdAt, updatedAt } = row;
  const declaration = declarationFor(row, draft.declarations);
  if (declaration === undefined) throw undeclared(type);
  if (createdIn(id) >= draft.index) throw new Refusal('BAD_INPUT', 'this cluster has not given out the id yet');
  // This refuses an entity whose deletion is still under way.
  if (draft.entity(id) !== null) return void existingEntity(context, id, type);
  const properties = storeTexts(context, declaration, { before: {}, after: mergeProperties({}, row.properties) });
  const keys = { declaration, id, before: null, after: properties };
  refuseTakenKeys(draft, keys);
  draft.putEntity(
    { id, type, properties, createdAt, updatedAt, version: draft.index, deletingKey: null },
    { created: true },
  );
  changeKeys(draft, keys);
}

/** A row may have the long text of a property that has left the schema since. */
function declarationFor(
  { type, properties }: Rows['entities'][number],
  { entities }: Declarations,
): EntityDeclaration | undefined {
  const declared = entities.get(type);
  return (
    declared && withImportedTexts(declared, { kind: 'undelete', longTexts: undeclaredLongNames(declared, properties) })
  );
}

function undeclared(type: string): Refusal {
  return new Refusal('BAD_INPUT', `the schema does not declare ${JSON.stringify(type.slice(0, 200))}`);
}
