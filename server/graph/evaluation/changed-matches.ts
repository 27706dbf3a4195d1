/**
 * Checks that a bulk mutation acts on exactly the entities that meet its conditions at its commit. A node has found them in the database, as of an
 * earlier log index. Only entities that a later change concerns can have joined or left them, so the leader checks only these.
 */
import type { CacheKey } from '../cache-key.ts';
import { declaredAssociation, isOneOf, typesIn, type Declarations } from '../declarations.ts';
import type { AccessStep, Allowed } from '../access-rules.ts';
import type { Association, Entity } from '../entity.ts';
import { GraphError } from '../errors.ts';
import type { AssociationType, EntityId, EntityType } from '../identifiers.ts';
import type { AssociatedCondition, Conditions } from '../query/indexed-query.ts';
import type { EffectHead } from '../payload/log-payload.ts';
import { Scan } from '../query/scan.ts';
import { isReached, subjectEntity, type RuleView } from './access-paths.ts';
import type { Command, Matches } from './command.ts';
import type { GraphOverlay } from './graph-overlay.ts';
import { KeysMissing, type GraphView } from './graph-view.ts';

/** The most values and edges that one check reads, which takes some 10 ms. With more, the entities are looked for again. */
const readsMax = 20_000;
/** The most entities that are checked because one at the other end of their association has changed. */
const referrersMax = 1_000;

interface Check {
  /** The graph at the end of the log. */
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
  if (changes === undefined) throw outdated();
  const graph = new CheckedGraph(view, declarations, command);
  const scan = new Scan(declarations, { entity: (id) => graph.readable(graph.entity(id)), list: graph.list });
  const found = new Set(matches.ids);
  for (const id of concerned(matches, changes, graph)) {
    const entity = graph.entity(id);
    if (entity === undefined) continue;
    const isMatch = entity !== null && entity.deletingKey === null && meets(scan, entity, matches.where);
    const acted = isMatch === true ? graph.readable(entity) : isMatch === false ? null : undefined;
    if (acted !== undefined && (acted !== null) !== found.has(id)) throw outdated();
  }
  if (graph.missing.length > 0) throw new KeysMissing(graph.missing);
  const operations = command.operations.map((each) => ('ifVersion' in each ? { ...each, ifVersion: null } : each));
  return { ...command, operations };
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

/** The entities of a type that may meet the conditions otherwise than before the changes, or may have become readable or hidden. */
function concerned(
  { type, where }: Pick<Matches, 'type' | 'where'>,
  changes: readonly EffectHead[],
  graph: CheckedGraph,
): ReadonlySet<EntityId> {
  const ids = new Set(withOtherRights(type, changes, graph));
  for (const change of changes) {
    if (change.kind === 'entity-put' && isOneOf(type, change.entity.type)) ids.add(change.entity.id);
    if (change.kind === 'entity-removed' && isOneOf(type, change.type)) ids.add(change.id);
  }
  for (const condition of associatedIn(where)) {
    const { association, inverse } = condition;
    // The values of the other entities do not count then. Edges with an inverse go with the entity to which they lead.
    const isByIds = inverse !== null && condition.where.every(({ kind }) => kind === 'ids');
    const others = isByIds ? withOtherRights(condition.type, changes, graph) : concerned(condition, changes, graph);
    for (const { from } of changedEdges(association, changes)) ids.add(from);
    for (const id of referrers(others, inverse, graph)) ids.add(id);
  }
  return ids;
}

/** The entities of a type for which one of the paths has changed by which the client may read them. */
function withOtherRights(type: string, changes: readonly EffectHead[], graph: CheckedGraph): readonly EntityId[] {
  const along = ([step, ...rest]: readonly AccessStep[]): readonly EntityId[] => {
    if (step === undefined) return [];
    const edges = changedEdges(step.type, changes).filter(({ to }) => rest.length > 0 || to === graph.subject);
    const { inverse } = declaredAssociation(graph.declarations, step.type);
    return [...edges.map(({ from }) => from), ...referrers(new Set(along(rest)), inverse, graph)];
  };
  return typesIn(type).flatMap((each) => graph.readPaths(each)?.flatMap(({ steps }) => along(steps)) ?? []);
}

function changedEdges(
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

/** The conditions about entities that are one association away. */
function associatedIn(where: Conditions): readonly AssociatedCondition[] {
  return where.flatMap((condition) => {
    if (condition.kind === 'any') return condition.of.flatMap(associatedIn);
    if (condition.kind === 'not') return associatedIn(condition.where);
    return condition.kind === 'associated' ? [condition] : [];
  });
}

/** Counts what is read, and notes what the view lacks. */
class CheckedGraph implements RuleView {
  readonly missing: CacheKey[] = [];
  readonly declarations: Declarations;
  readonly #view: GraphOverlay;
  /** Undefined: no rules bind the client. */
  readonly #rules: Declarations['rules'];
  readonly #command: Command;
  #subject: EntityId | null | undefined;
  #reads = 0;

  constructor(view: GraphOverlay, declarations: Declarations, command: Command) {
    this.declarations = declarations;
    this.#view = view;
    this.#rules = command.actor === undefined ? undefined : declarations.rules;
    this.#command = command;
  }

  readonly entity: GraphView['entity'] = (id) => this.#noted(this.#view.entity(id), { kind: 'entity', id });

  readonly unique: GraphView['unique'] = (type, key) =>
    this.#noted(this.#view.unique(type, key), { kind: 'unique', type, key });

  readonly association: GraphView['association'] = (from, type, to) =>
    this.#noted(this.#view.association(from, type, to), { kind: 'association', from, type, to });

  readonly list: GraphView['list'] = (from, type, length) => {
    const prefix = this.#view.list(from, type, length);
    this.#reads += prefix?.edges.length ?? 0;
    // The changes in flight may have shortened the list that is loaded.
    return this.#noted(prefix, { kind: 'list', from, type, length: this.#view.lengthBelow(from, type, length) });
  };

  /** The entity of the client. Null: it has none. Undefined: that is not known yet. */
  get subject(): EntityId | null | undefined {
    const { actor = null, session } = this.#command;
    const property = this.#rules?.subject ?? null;
    return (this.#subject ??= session?.person ?? (property && subjectEntity(this, property, actor)));
  }

  /** Null: the client may read all entities of the type. */
  readPaths(type: EntityType): Allowed {
    return this.#rules?.types.get(type)?.read ?? null;
  }

  /** The entity, or null if the client may not read it. Undefined: that is not known yet. */
  readable(entity: Entity | null | undefined): Entity | null | undefined {
    const paths = entity && this.readPaths(entity.type);
    if (!paths) return entity;
    const { subject } = this;
    if (subject === null || subject === undefined) return subject;
    const isReadable = isReached(this, paths, { from: entity.id, subject });
    return isReadable === undefined ? undefined : isReadable ? entity : null;
  }

  #noted<Value>(value: Value | undefined, key: CacheKey): Value | undefined {
    if (++this.#reads > readsMax) throw outdated();
    if (value === undefined) this.missing.push(key);
    return value;
  }
}
