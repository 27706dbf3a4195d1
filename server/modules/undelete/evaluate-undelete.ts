import * as is from '#consensus/collections/checks.ts';
import type { Properties } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import { addAssociation } from '#server/graph/evaluation/evaluate-association.ts';
import { existingEntity, type EvaluationContext } from '#server/graph/evaluation/evaluation-context.ts';
import type { ModuleOperation } from '#server/graph/evaluation/graph-module.ts';
import { keysOfCommand } from '#server/graph/evaluation/keys-of-command.ts';
import { Refusal } from '#server/graph/evaluation/refusal.ts';
import { changeKeys, refuseTakenKeys } from '#server/graph/evaluation/unique-keys.ts';
import { checkProperties } from '#server/graph/evaluation/validate-properties.ts';
import { createdIn, idsPerEntryMax, type EntityId } from '#server/graph/identifiers.ts';
import { mergeProperties } from '#server/graph/json.ts';
import { operationsMax, timeMsMax, timeMsMin } from '#server/graph/limits.ts';
import { longNames, storeTexts } from '#server/graph/long-texts.ts';

export const rowsMax = 100;

/** Smaller ids belong to the cluster itself. */
const isId = (value: unknown): value is EntityId => is.count(value) && value >= idsPerEntryMax;
const isTime = (value: unknown): value is number =>
  Number.isInteger(value) && Number(value) >= timeMsMin && Number(value) <= timeMsMax;
const content = { type: is.string, properties: is.recordOf<Properties>() };
const isRows = is.fields({
  entities: is.listOf(is.fields({ ...content, id: isId, createdAt: isTime, updatedAt: isTime }), rowsMax),
  /** Beside entities, only those are added that these entities require. So an optional one cannot keep its entity from coming back. */
  associations: is.listOf(is.fields({ ...content, from: isId, to: isId, time: isTime }), operationsMax),
});
/** All names are the stored ones. */
export type Rows = is.Checked<typeof isRows>;

/** Leaves everything that exists as it is, so it can be repeated. */
export const undeleteOperation: ModuleOperation = {
  check({ rows }, declarations) {
    const { entities, associations } = readRows(rows);
    for (const { type, properties } of entities)
      checkProperties(properties, 'properties', longNames(declarations.entities.get(type)?.properties ?? new Map()));
    for (const { properties } of associations) checkProperties(properties, 'properties');
  },
  evaluate({ rows }, context) {
    const { draft } = context;
    const { declarations } = draft;
    const { entities, associations } = readRows(rows);
    const creations = entities.map((entity) => ({ ...entity, kind: 'create-entity' }) as const);
    draft.need([
      ...entities.map(({ id }) => ({ kind: 'entity', id }) as const),
      ...keysOfCommand({ operations: creations }, declarations),
    ]);
    for (const entity of entities) putBack(entity, context);
    const operations = associations
      .filter(
        ({ from, type }) =>
          entities.length === 0 || (draft.view.hasCreated(from) && declarations.associations.get(type)?.required),
      )
      .map((edge) => ({ ...edge, kind: 'add-association', ifPresent: 'keep' }) as const);
    for (const { type } of operations) if (!declarations.associations.has(type)) throw undeclared(type);
    draft.need(keysOfCommand({ operations }, declarations));
    for (const operation of operations) addAssociation(operation, context);
  },
};

function readRows(text: unknown): Rows {
  try {
    const rows: unknown = JSON.parse(String(text));
    if (isRows(rows)) return rows;
  } catch {
    // It is refused below.
  }
  throw new GraphError(
    'BAD_INPUT',
    `rows must be JSON with at most ${rowsMax} entities and ${operationsMax} associations of a backup`,
  );
}

function putBack(row: Rows['entities'][number], context: EvaluationContext): void {
  const { draft } = context;
  const { id, type, createdAt, updatedAt } = row;
  const declaration = draft.declarations.entities.get(type);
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

function undeclared(type: string): Refusal {
  return new Refusal('BAD_INPUT', `the schema does not declare ${JSON.stringify(type.slice(0, 200))}`);
}
