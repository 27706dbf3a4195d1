import type { Command, EntityReference, Operation } from '../evaluation/command.ts';
import type { AssociationDeclaration, Declarations } from '../declarations.ts';
import type { Association, Entity, Properties } from '../entity.ts';
import type { ErrorCode } from '../errors.ts';
import type { EntityId, LogIndex, TimeMs } from '../identifiers.ts';
import type { OperationResult } from '../payload/log-payload.ts';

export type ModelOutcome =
  | { readonly kind: 'done'; readonly results: readonly OperationResult[] }
  | { readonly kind: 'refused'; readonly code: ErrorCode }
  | { readonly kind: 'pending' };

interface Commit {
  readonly index: LogIndex;
  readonly now: TimeMs;
  readonly key: string;
  readonly nextId: () => EntityId;
}

class Refused extends Error {
  readonly code: ErrorCode;
  constructor(code: ErrorCode) {
    super(code);
    this.code = code;
  }
}

/**
 * The simplest possible model of the graph: a list of entities and a list of edges, with both directions stored. Everything else is found
 * by scanning them. It has no effects, overlay or counts. `evaluate` is compared with it, so the two share no code.
 */
export class GraphModel {
  entities: Entity[] = [];
  edges: Association[] = [];
  readonly #declarations: Declarations;

  constructor(declarations: Declarations) {
    this.#declarations = declarations;
  }

  execute(command: Command, commit: Commit): ModelOutcome {
    const before = { entities: [...this.entities], edges: [...this.edges] };
    const results: OperationResult[] = [];
    try {
      for (const operation of command.operations) {
        const result = this.#execute(operation, { commit, results, alone: command.operations.length === 1 });
        if (result === 'pending') return { kind: 'pending' };
        results.push(result);
      }
      this.#followSingles(before.edges, commit);
      return { kind: 'done', results };
    } catch (error) {
      if (!(error instanceof Refused)) throw error;
      this.entities = before.entities;
      this.edges = before.edges;
      return { kind: 'refused', code: error.code };
    }
  }

  #followSingles(before: readonly Association[], { index, now }: Commit): void {
    const remaining = new Set(this.entities.filter(({ deletingKey }) => deletingKey === null).map(({ id }) => id));
    const singles = (edges: readonly Association[], id: EntityId) =>
      edges.filter(({ from, type, to }) => from === id && this.#declared(type).single && remaining.has(to));
    const text = ({ type, to, properties }: Association): string => `${type} ${to} ${sorted(properties)}`;
    const except = (edges: readonly Association[], others: readonly Association[]) =>
      edges.filter((edge) => !others.map(text).includes(text(edge)));
    this.entities = this.entities.map((entity) => {
      const [former, present] = [singles(before, entity.id), singles(this.edges, entity.id)];
      const times = [...except(former, present).map(() => now), ...except(present, former).map(({ time }) => time)];
      if (!remaining.has(entity.id) || times.length === 0) return entity;
      return { ...entity, updatedAt: Math.min(now, Math.max(entity.updatedAt, ...times)), version: index };
    });
  }

  /** Does all steps of a large deletion at once. */
  finishDeletion(id: EntityId): void {
    this.entities = this.entities.filter((entity) => entity.id !== id);
    this.edges = this.edges.filter(
      (edge) => edge.from !== id && (edge.to !== id || this.#declared(edge.type).inverse === null),
    );
  }

  #execute(
    operation: Operation,
    context: { readonly commit: Commit; readonly results: readonly OperationResult[]; readonly alone: boolean },
  ): OperationResult | 'pending' {
    const { commit, results } = context;
    switch (operation.kind) {
      case 'create-entity':
        return { id: this.#create(operation, commit), type: operation.type, changed: true };
      case 'put-entity': {
        const { type, properties } = operation;
        const key = this.#declarations.entities.get(type)?.key ?? '';
        const there = this.entities.find((each) => each.type === type && each.properties[key] === properties[key]);
        if (there === undefined || properties[key] === undefined)
          return { id: this.#create(operation, commit), type, changed: true };
        const update = {
          kind: 'update-entity',
          id: there.id,
          expectedType: type,
          properties,
          ifVersion: null,
        } as const;
        return { id: there.id, type, changed: this.#update(update, results, commit) };
      }
      case 'update-entity':
        return { id: null, type: null, changed: this.#update(operation, results, commit) };
      case 'delete-entity':
        return this.#delete(operation, context);
      case 'add-association':
        return { id: null, type: null, changed: this.#add(operation, results, commit) };
      case 'set-association':
        return { id: null, type: null, changed: this.#set(operation, results, commit) };
      case 'remove-association':
        return { id: null, type: null, changed: this.#remove(operation, results) };
      case 'change-association-type':
        return { id: null, type: null, changed: this.#changeType(operation, results, commit) };
      case 'module':
      case 'purge-property':
      case 'call':
        throw new Error('the model has no functions, purges, pictures or accounts');
    }
  }

  #create(operation: Extract<Operation, { kind: 'create-entity' | 'put-entity' }>, commit: Commit): EntityId {
    const declared = [...(this.#declarations.entities.get(operation.type)?.properties.values() ?? [])];
    const defaults = Object.fromEntries(declared.map(({ name, defaultValue = null }) => [name, defaultValue]));
    const properties = { ...withoutNulls(defaults), ...withoutNulls(operation.properties) };
    this.#refuseTaken(operation.type, properties, null);
    const id = commit.nextId();
    const { now, index } = commit;
    const entity = { id, type: operation.type, properties, createdAt: now, updatedAt: now, version: index };
    this.entities.push({ ...entity, deletingKey: null });
    return id;
  }

  #update(
    operation: Extract<Operation, { kind: 'update-entity' }>,
    results: readonly OperationResult[],
    commit: Commit,
  ): boolean {
    const entity = this.#found(operation.id, operation.expectedType, results);
    if (operation.ifVersion !== null && operation.ifVersion !== entity.version) throw new Refused('CONFLICT');
    for (const declared of this.#declarations.entities.get(entity.type)?.properties.values() ?? []) {
      if (declared.required && operation.properties[declared.name] === null) throw new Refused('BAD_INPUT');
    }
    const properties = withoutNulls({ ...entity.properties, ...operation.properties });
    if (sorted(properties) === sorted(entity.properties)) return false;
    this.#refuseTaken(entity.type, properties, entity.id);
    const changed = { ...entity, properties, updatedAt: commit.now, version: commit.index };
    this.entities = this.entities.map((other) => (other.id === entity.id ? changed : other));
    return true;
  }

  #delete(
    operation: Extract<Operation, { kind: 'delete-entity' }>,
    context: { readonly commit: Commit; readonly results: readonly OperationResult[]; readonly alone: boolean },
  ): OperationResult | 'pending' {
    const entity = this.#found(operation.id, operation.expectedType, context.results);
    if (operation.ifVersion !== null && operation.ifVersion !== entity.version) throw new Refused('CONFLICT');
    if (this.edges.filter((edge) => edge.from === entity.id).length > 200) {
      const marked = { ...entity, deletingKey: context.alone ? context.commit.key : `__Deletion:${entity.id}` };
      this.entities = this.entities.map((other) => (other.id === entity.id ? marked : other));
      return context.alone ? 'pending' : { id: null, type: null, changed: true };
    }
    this.finishDeletion(entity.id);
    return { id: null, type: null, changed: true };
  }

  #add(
    operation: Extract<Operation, { kind: 'add-association' }>,
    results: readonly OperationResult[],
    commit: Commit,
  ): boolean {
    const { from, to } = this.#ends(operation, results, operation.type);
    const present = this.#edge(from, operation.type, to);
    const time = operation.time ?? commit.now;
    const keeps = operation.keepsProperties === true && present !== undefined;
    const properties = keeps ? present.properties : withoutNulls(operation.properties);
    if (present !== undefined) {
      if (operation.ifPresent === 'keep') return false;
      if (operation.ifPresent === 'merge') return this.#merge(present, operation, commit);
      if (present.time === time && sorted(present.properties) === sorted(properties)) return false;
      this.#cut(from, operation.type, to);
    }
    this.#join(from, operation.type, to, { time, properties, version: commit.index });
    return true;
  }

  #merge(
    { from, type, to, time: timeBefore, properties: before }: Association,
    given: { readonly time?: number | null; readonly properties: Properties },
    commit: Commit,
  ): boolean {
    const properties = withoutNulls({ ...before, ...given.properties });
    const time = given.time ?? timeBefore;
    if (time === timeBefore && sorted(properties) === sorted(before)) return false;
    this.#cut(from, type, to);
    this.#join(from, type, to, { time, properties, version: commit.index });
    return true;
  }

  #set(
    operation: Extract<Operation, { kind: 'set-association' }>,
    results: readonly OperationResult[],
    commit: Commit,
  ): boolean {
    const { type } = operation;
    const { fromType, toType } = this.#declared(type);
    const from = this.#found(operation.from, fromType, results).id;
    const to = operation.to === null ? null : this.#found(operation.to, toType, results).id;
    const present = this.edges.find((edge) => edge.from === from && edge.type === type);
    if (present === undefined && to === null) return false;
    if (present !== undefined && present.to === to)
      return this.#merge(present, { properties: operation.properties }, commit);
    if (present !== undefined) this.#cut(from, type, present.to);
    const properties = withoutNulls(operation.properties);
    if (to !== null) this.#join(from, type, to, { time: commit.now, properties, version: commit.index });
    return true;
  }

  #remove(operation: Extract<Operation, { kind: 'remove-association' }>, results: readonly OperationResult[]): boolean {
    const { type, to: end } = operation;
    const { fromType, toType } = this.#declared(type);
    if (this.#isOther(operation.from, fromType) || this.#isOther(end, toType)) throw new Refused('BAD_INPUT');
    // An edge without an inverse may lead to an entity that was deleted.
    if (typeof end === 'number' && !this.#isThere(end)) {
      const { id } = this.#found(operation.from, fromType, results);
      if (this.#cut(id, type, end)) return true;
    }
    const { from, to } = this.#ends(operation, results, type);
    return this.#cut(from, type, to);
  }

  #changeType(
    operation: Extract<Operation, { kind: 'change-association-type' }>,
    results: readonly OperationResult[],
    commit: Commit,
  ): boolean {
    const { from, to } = this.#ends(operation, results, operation.type);
    const present = this.#edge(from, operation.type, to);
    if (present === undefined) throw new Refused('NOT_FOUND');
    if (operation.type === operation.newType) return false;
    this.#cut(from, operation.type, to);
    if (this.#edge(from, operation.newType, to) !== undefined) throw new Refused('CONFLICT');
    this.#join(from, operation.newType, to, {
      time: present.time,
      properties: present.properties,
      version: commit.index,
    });
    return true;
  }

  #join(
    from: EntityId,
    type: string,
    to: EntityId,
    content: { readonly time: TimeMs; readonly properties: Properties; readonly version: LogIndex },
  ): void {
    const { single, inverse } = this.#declared(type);
    if (from === to && inverse === type) throw new Refused('BAD_INPUT');
    // A single edge to a deleted entity gives way to the new one.
    const only = single ? this.edges.find((edge) => edge.from === from && edge.type === type) : undefined;
    if (only !== undefined && !this.#isThere(only.to)) this.#cut(from, type, only.to);
    if (single && this.edges.some((edge) => edge.from === from && edge.type === type)) throw new Refused('CONFLICT');
    if (inverse !== null) {
      const taken =
        this.#declared(inverse).single && this.edges.some((edge) => edge.from === to && edge.type === inverse);
      if (taken) throw new Refused('CONFLICT');
      this.edges.push({ from: to, type: inverse, to: from, ...content });
    }
    this.edges.push({ from, type, to, ...content });
  }

  #cut(from: EntityId, type: string, to: EntityId): boolean {
    const before = this.edges.length;
    const { inverse } = this.#declared(type);
    this.edges = this.edges.filter(
      (edge) =>
        !(edge.from === from && edge.type === type && edge.to === to) &&
        !(edge.from === to && edge.type === inverse && edge.to === from),
    );
    return this.edges.length < before;
  }

  #ends(
    operation: { readonly from: EntityReference; readonly to: EntityReference },
    results: readonly OperationResult[],
    type: string,
  ): { from: EntityId; to: EntityId } {
    const { fromType, toType } = this.#declared(type);
    const from = this.#found(operation.from, fromType, results).id;
    return { from, to: this.#found(operation.to, toType, results).id };
  }

  #found(reference: EntityReference, type: string | null, results: readonly OperationResult[]): Entity {
    const id = typeof reference === 'number' ? reference : results[reference.created]?.id;
    const entity = this.entities.find((candidate) => candidate.id === id);
    if (entity === undefined || entity.deletingKey !== null || (type !== null && entity.type !== type)) {
      throw new Refused('NOT_FOUND');
    }
    return entity;
  }

  #isOther(reference: EntityReference, type: string): boolean {
    return this.entities.some((entity) => entity.id === reference && entity.type !== type);
  }

  #isThere(id: EntityId): boolean {
    return this.entities.some((entity) => entity.id === id);
  }

  #edge(from: EntityId, type: string, to: EntityId): Association | undefined {
    return this.edges.find((edge) => edge.from === from && edge.type === type && edge.to === to);
  }

  #refuseTaken(type: string, properties: Properties, self: EntityId | null): void {
    const key = this.#declarations.entities.get(type)?.key ?? null;
    if (key === null || properties[key] === undefined) return;
    const taken = this.entities.some(
      (other) => other.type === type && other.id !== self && other.properties[key] === properties[key],
    );
    if (taken) throw new Refused('CONFLICT');
  }

  #declared(type: string): AssociationDeclaration {
    const declaration = this.#declarations.associations.get(type);
    if (declaration === undefined) throw new Error(`no ${type}`);
    return declaration;
  }
}

function withoutNulls(properties: Properties): Properties {
  return Object.fromEntries(Object.entries(properties).filter(([, value]) => value !== null));
}

function sorted(properties: Properties): string {
  return JSON.stringify(Object.entries(properties).sort(([left], [right]) => (left < right ? -1 : 1)));
}
