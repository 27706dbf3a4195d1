/**
 * Checks that a bulk mutation acts on exactly the entities that meet its conditions at its commit. A node has found them in the database, as of an
 * earlier log index. Only entities that a later change concerns can have joined or left them, so the leader checks only these.
 */
import { isOneOf, type Declarations } from '../declarations.ts';
import type { Association, Entity } from '../entity.ts';
import { GraphError } from '../errors.ts';
import type { AssociationType, EntityId } from '../identifiers.ts';
import type { Conditions } from '../query/indexed-query.ts';
import type { EffectHead } from '../payload/log-payload.ts';
import type { Scan } from '../query/scan.ts';
import { subjectEntity } from '../rules/subject-entity.ts';
import { rightsOf } from '../rules/read-rights.ts';
import { leafConditions } from '../rules/logic.ts';
import { CheckedGraph } from './checked-graph.ts';
import type { Command, Matches } from './command.ts';
import type { GraphOverlay } from './graph-overlay.ts';
import { readEach } from './graph-view.ts';

/** The most values and edges that one check reads, which takes some 10 ms. With more, the entities are looked for again. */
const readsMax = 20_000;
/** The most entities that are checked because one at the other end of their association has changed. */
const referrersMax = 1_000;

interface Check {
  /** The graph at the end of the log, without doomed entities. */
  readonly view: GraphOverlay;
  readonly declarations: Declarations;
  /** All effects after the index at which the entities were found. Undefined: they are not known, or too many. */
  readonly changes: readonly EffectHead[] | undefined;
}

/**
 * Returns the command without the versions of its entities: one that has changed and still meets the conditions is no conflict. Throws
 * KeysMissing, or CONFLICT if other entities meet the conditions now, or may. That is no outcome for the log, so the node can find the entities
 * again and send them under the same key.
 */
export function withCheckedMatches(
  command: Command,
  matches: Matches,
  { view, declarations, changes }: Check,
): Command {
  // A large deletion takes an entity without changing it.
  if (changes === undefined || readEach(matches.ids, (id) => view.entity(id)).includes(null)) throw outdated();
  const graph = new CheckedGraph(view, declarations, { readsMax, exceeded: outdated });
  const where = withRules(matches, command, graph);
  const found = new Set(matches.ids);
  for (const id of concerned({ type: matches.type, where }, changes, graph)) {
    const entity = graph.entity(id);
    if (entity === undefined) continue;
    const isMatch = entity?.type === matches.type && entity.deletingKey === null && meets(graph.scan, entity, where);
    if (isMatch !== undefined && isMatch !== found.has(id)) throw outdated();
  }
  graph.needAll();
  const operations = command.operations.map((each) => ('ifVersion' in each ? { ...each, ifVersion: null } : each));
  return { ...command, operations };
}

/** The conditions, and those by which the client may read an entity that they find. Throws KeysMissing. */
function withRules({ type, where }: Matches, { actor, session }: Command, graph: CheckedGraph): Conditions {
  const { declarations } = graph;
  if (actor === undefined || declarations.rules === undefined) return where;
  const property = declarations.rules.subject;
  const subject = session?.person ?? (property && subjectEntity(graph, property, actor));
  const conditions = graph.rulesFor(subject ?? null);
  graph.needAll();
  const guards = rightsOf(declarations).guardsOf({ kind: 'count-indexed', type, within: null, where });
  return [
    ...conditions.asSeen(where),
    ...conditions.ofTypes(type),
    ...guards.flatMap((each) => conditions.ofRule(each)),
  ];
}

/** Whether this error of a mutation says that its entities must be found again. A refusal that is in the log names its commit. */
export function isOutdated(error: unknown): boolean {
  return error instanceof GraphError && error.code === 'CONFLICT' && error.details['commit'] === undefined;
}

function outdated(): GraphError {
  return new GraphError(
    'CONFLICT',
    'the entities that meet the conditions keep changing, and nothing was changed: try again',
  );
}

function meets(scan: Scan, entity: Entity, where: Conditions): boolean | undefined {
  try {
    return scan.meets({ entity, edge: null }, where);
  } catch (error) {
    // The database can check lists that are too long for a scan.
    throw error instanceof GraphError && error.code === 'LIMIT_EXCEEDED' ? outdated() : error;
  }
}

/** The entities that the changes concern, as below. Null: they cannot be found, or are too many. */
export function concernedBy(
  query: Pick<Matches, 'type' | 'where'>,
  changes: readonly EffectHead[],
  graph: CheckedGraph,
): ReadonlySet<EntityId> | null {
  try {
    return concerned(query, changes, graph);
  } catch (error) {
    if (isOutdated(error)) return null;
    throw error;
  }
}

/** The entities of a type that may meet the conditions otherwise than before the changes. `countsValues`: a change of the entity itself matters. */
function concerned(
  { type, where }: Pick<Matches, 'type' | 'where'>,
  changes: readonly EffectHead[],
  graph: CheckedGraph,
  countsValues = true,
): ReadonlySet<EntityId> {
  const ids = new Set<EntityId>();
  for (const change of countsValues ? changes : []) {
    if (change.kind === 'entity-put' && isOneOf(type, change.entity.type)) ids.add(change.entity.id);
    if (change.kind === 'entity-removed' && isOneOf(type, change.type)) ids.add(change.id);
  }
  for (const condition of leafConditions(where)) {
    if (condition.kind !== 'associated') continue;
    const { association, inverse, newest } = condition;
    const ends = newest === undefined ? condition.where.find((each) => each.kind === 'ids')?.ids : undefined;
    for (const { from, to } of changedEdges(association, changes)) if (ends?.includes(to) !== false) ids.add(from);
    // Edges with an inverse go with the entity to which they lead.
    const hasValues =
      leafConditions(condition.where).some(({ kind }) => kind === 'value') ||
      (inverse === null && changes.some(({ kind }) => kind === 'entity-removed'));
    for (const id of referrers(concerned(condition, changes, graph, hasValues), inverse, graph)) ids.add(id);
  }
  return ids;
}

export function changedEdges(
  type: AssociationType,
  changes: readonly EffectHead[],
): readonly Pick<Association, 'from' | 'to'>[] {
  return changes.flatMap((change) => {
    const edge =
      change.kind === 'association-put' ? change.association : change.kind === 'association-removed' ? change : null;
    return edge?.type === type ? [edge] : [];
  });
}

/** The entities from which an association leads to one of these. `inverse`: its edges back; null: there are none. */
function referrers(ids: Iterable<EntityId>, inverse: AssociationType | null, graph: CheckedGraph): readonly EntityId[] {
  return [...ids].flatMap((id) => {
    const back = inverse === null ? null : graph.list(id, inverse, referrersMax);
    if (back === null || back?.complete === false) throw outdated();
    return back?.edges.map(({ to }) => to) ?? [];
  });
}
