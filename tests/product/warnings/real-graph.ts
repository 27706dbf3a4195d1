import { beforeChange, needsValue } from '#server/checks/escalations/changes.ts';
import type { Way } from '#server/checks/escalations/search.ts';
import { isClient, reversed, valuesMeeting } from '#server/checks/escalations/symbolic-graph.ts';
import type { Edge, SymbolicEntity, Time } from '#server/checks/escalations/symbolic-graph.ts';
import { MemoryNode } from '#server/gateway/testing/memory-node.ts';
import { associationsFrom, typesIn, type Declarations, type PropertyDeclaration } from '#server/graph/declarations.ts';
import type { JsonValue } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { EntityReference, Operation } from '#server/graph/evaluation/command.ts';
import type { EntityId } from '#server/graph/identifiers.ts';

const actor = 'client';

/** Stores what a symbolic graph describes on a node in memory, so that the real evaluation decides its change. */
export class RealGraph {
  readonly #declarations: Declarations;
  readonly #node: MemoryNode;
  readonly #ids = new Map<SymbolicEntity, EntityId>();
  #texts = 0;

  constructor({ declarations }: { readonly declarations: Declarations }) {
    this.#declarations = declarations;
    this.#node = new MemoryNode(declarations);
  }

  /** As an operator. False: no graph has these facts, as when they break a unique combination. */
  async store(way: Way, entities: readonly SymbolicEntity[], { isSignUp = false } = {}): Promise<boolean> {
    const all = [
      ...entities,
      ...way.edges.flatMap(({ from, to }) => [from, to]),
      ...way.values.map(({ entity }) => entity),
    ];
    return (await this.#create(way, isSignUp ? all : [way.client, ...all], undefined)) === 'done';
  }

  /** Stores the graph before a change, and makes the change. Returns `done`, the code of its refusal, or `impossible`. */
  async attempt(way: Way, entities: readonly SymbolicEntity[] = []): Promise<string> {
    const { before, after } = way.only;
    const present = [
      ...entities,
      ...way.changed.map(({ entity }) => entity),
      ...[before, after].flatMap((each) => (each && 'to' in each ? [each.from, each.to] : (each ?? []))),
    ];
    const named = [...present, ...way.edges.flatMap(({ from, to }) => [from, to])].filter((entity) => entity !== after);
    const isSignUp = after !== undefined && !('to' in after) && isClient(way, after);
    return (await this.store(beforeChange(way), named, { isSignUp })) ? this.change(way) : 'impossible';
  }

  /** As the client. */
  async change(way: Way): Promise<string> {
    const { before, after } = way.only;
    if (after && !('to' in after))
      return this.#create(
        way,
        [after, ...way.edges.flatMap(({ from, to }) => (to === after ? from : from === after ? to : []))],
        actor,
      );
    const id = (entity: SymbolicEntity): EntityId => this.#idOf(way, entity);
    const operations = way.changed.map(({ entity, property }): Operation => {
      const properties = { [property.name]: this.#valueOf(way, { entity, property }, 'after') };
      return { kind: 'update-entity', id: id(entity), expectedType: null, properties, ifVersion: null };
    });
    if (after) operations.push(this.#adding(after, id));
    else if (before && 'to' in before)
      operations.push({
        kind: 'remove-association',
        from: id(before.from),
        type: before.association.type,
        to: id(before.to),
      });
    else if (before) operations.push({ kind: 'delete-entity', id: id(before), expectedType: null, ifVersion: null });
    return (await send(this.#node, operations, actor)).outcome;
  }

  /** An update without properties needs only the right to read. */
  async mayRead(way: Way, entity: SymbolicEntity): Promise<boolean> {
    const naming = {
      kind: 'update-entity',
      id: this.#idOf(way, entity),
      expectedType: null,
      properties: {},
      ifVersion: null,
    } as const;
    return (await send(this.#node, [naming], actor)).outcome === 'done';
  }

  #idOf(way: Way, entity: SymbolicEntity): EntityId {
    const id = this.#ids.get(isClient(way, entity) ? way.client : entity);
    if (id === undefined) throw new Error(`the ${entity.type} was not stored`);
    return id;
  }

  /** Creates those entities that do not exist yet, with their edges. */
  async #create(way: Way, entities: readonly SymbolicEntity[], sender: string | undefined): Promise<string> {
    const declarations = this.#declarations;
    const one = (entity: SymbolicEntity): SymbolicEntity => (isClient(way, entity) ? way.client : entity);
    const fresh = [...new Set(entities.map(one))].filter((entity) => !this.#ids.has(entity));
    const edges = way.edges.filter(({ from, to }) => fresh.includes(one(from)) || fresh.includes(one(to)));
    // A required association of which the graph says nothing leads to an entity of somebody else.
    for (const from of fresh)
      for (const association of associationsFrom(declarations, from.type).filter(({ required }) => required)) {
        const isThere = (edge: Edge | null): boolean =>
          edge?.association.type === association.type && one(edge.from) === from;
        if (edges.some((edge) => isThere(edge) || isThere(reversed(declarations, edge)))) continue;
        const to = { type: typesIn(association.toType)[0] ?? '' };
        if (sender === undefined) fresh.push(to);
        else await this.#create({ ...way, edges: [] }, [to], undefined);
        edges.push({ from, association, to });
      }
    const referenceTo = (entity: SymbolicEntity): EntityReference =>
      fresh.includes(one(entity)) ? { created: fresh.indexOf(one(entity)) } : this.#idOf(way, entity);
    const creations = fresh.map((entity): Operation => {
      const declared = [...(declarations.entities.get(entity.type)?.properties.values() ?? [])];
      const stated = declared.filter(
        (property) =>
          needsValue(property) ||
          way.values.some((value) => one(value.entity) === entity && value.property.name === property.name),
      );
      const properties = Object.fromEntries(
        stated.map((property) => [property.name, this.#valueOf(way, { entity, property }, 'after')]),
      );
      const own = entity === way.client && { [declarations.rules?.subject?.property ?? '']: actor };
      return { kind: 'create-entity', type: entity.type, properties: { ...properties, ...own } };
    });
    const { outcome, ids } = await send(
      this.#node,
      [...creations, ...edges.map((edge) => this.#adding(edge, referenceTo))],
      sender,
    );
    for (const [nth, entity] of fresh.entries()) if (ids[nth]) this.#ids.set(entity, ids[nth]);
    return outcome;
  }

  #adding(edge: Edge, referenceTo: (entity: SymbolicEntity) => EntityReference): Operation {
    const single = [edge, reversed(this.#declarations, edge)].find((each) => each?.association.single);
    const { from, association, to } = single ?? edge;
    const ends = { from: referenceTo(from), type: association.type, to: referenceTo(to), properties: {} };
    return single
      ? { kind: 'set-association', ...ends }
      : { kind: 'add-association', ...ends, time: null, ifPresent: 'replace' };
  }

  /** The default if that fits, since it needs no right. Only enums and Booleans follow their conditions. */
  #valueOf(
    way: Way,
    { entity, property }: { entity: SymbolicEntity; property: PropertyDeclaration },
    time: Time,
  ): JsonValue {
    const known = way.values.filter(
      (each) =>
        each.property.name === property.name &&
        (each.entity === entity || (isClient(way, entity) && isClient(way, each.entity))) &&
        (each.time ?? time) === time,
    );
    const listed = valuesMeeting(known[0]?.property ?? property, known);
    if (listed) return listed.find((value) => value === property.defaultValue) ?? listed[0] ?? null;
    if (property.list) return [];
    this.#texts++;
    if (property.kind === 'DateTime') return new Date(this.#texts * 1000).toISOString();
    return property.kind === 'Int' || property.kind === 'Float' ? this.#texts : `text ${this.#texts}`;
  }
}

/** Without a sender, as an operator. The outcome is `done`, or the code of the refusal. */
export async function send(node: MemoryNode, operations: readonly Operation[], sender: string | undefined) {
  try {
    const command = { operations, ...(sender !== undefined && { actor: sender }) };
    const { results } = await node.mutate({
      command,
      idempotencyKey: null,
      requestId: 'test',
      traceparent: null,
    });
    return { outcome: 'done', ids: results.map(({ id }) => id) };
  } catch (error) {
    if (!(error instanceof GraphError)) throw error;
    return { outcome: error.code, ids: [] };
  }
}
