/** Decides the `where` of a list along paths, and the conditions of its steps. Both hold in the graph that the client sees. */
import type { EntityId } from '#server/graph/identifiers.ts';
import type { Conditions, IndexOrder } from '#server/graph/query/indexed-query.ts';
import { formsOf } from '#server/graph/query/property-indexes.ts';
import { touchedBy } from '#server/graph/query/touched-by.ts';
import { noCallers } from '#server/graph/rules/callers.ts';
import { conditionsFor } from '#server/graph/rules/clause-conditions.ts';
import { namesIds } from '#server/graph/rules/logic.ts';
import type { ThroughStep } from '#server/graph/through-fields.ts';
import { andThen, type MaybePromise } from '../context/maybe-promise.ts';
import type { OperationContext } from '../context/operation-context.ts';
import { personOfCaller } from '../rules/id-of-caller.ts';
import type { VisibleEntity } from '../rules/read-authorizer.ts';
import { ScannedReader } from '../rules/scanned-reader.ts';

/** How entities of one type are found and sorted. */
interface Asked {
  readonly type: string;
  readonly where: Conditions;
  readonly order: readonly IndexOrder[];
}

export class SeenConditions {
  readonly #context: OperationContext;
  readonly #asked: Asked;
  readonly #bound: MaybePromise<Conditions>;
  #seen: MaybePromise<Conditions> | undefined;
  #scanned: ScannedReader | undefined;
  #properties: readonly string[] | undefined;

  /** `bound`: the conditions with the id of the client, if they name it. */
  constructor(context: OperationContext, asked: Asked, bound: MaybePromise<Conditions> = asked.where) {
    this.#context = context;
    this.#asked = asked;
    this.#bound = bound;
  }

  /** The conditions as they must be decided on the whole graph. They do not check that the client may read the entity and its values. */
  where(): MaybePromise<Conditions> {
    if (this.#seen !== undefined) return this.#seen;
    const seen = andThen(this.#bound, (where) => (where.length === 0 ? where : this.#context.asSeen(where)));
    // The result replaces its promise, so that later entries need not wait.
    return (this.#seen = andThen(seen, (where) => (this.#seen = where)));
  }

  /** As in other lists, an entity is left out if the client may not read a value by which it would be found or sorted. */
  readonly isReadable = (id: EntityId): MaybePromise<boolean> =>
    andThen(this.#context.reader.entity(id), (entity) => entity !== null && !this.#hasHiddenValue(entity));

  /** Whether the entity is readable, and meets the conditions. */
  readonly holdsFor = (id: EntityId): MaybePromise<boolean> => andThen(this.#context.reader.entity(id), this.#meets);

  readonly #meets = (entity: VisibleEntity | null): MaybePromise<boolean> =>
    entity !== null && !this.#hasHiddenValue(entity) && andThen(this.where(), (where) => this.#scan(entity, where));

  #scan(entity: VisibleEntity, where: Conditions): MaybePromise<boolean> {
    if (where.length === 0) return true;
    const scanned = (this.#scanned ??= new ScannedReader(this.#context.unfiltered, this.#context.declarations));
    // The rules among the conditions also need the values that the client may not read.
    return entity.unreadable === undefined ? scanned.meets(entity, where) : scanned.holdsFor(entity.id, where);
  }

  #hasHiddenValue({ unreadable }: VisibleEntity): boolean {
    if (unreadable === undefined) return false;
    return (this.#properties ??= this.#askedProperties()).some((name) => unreadable.has(name));
  }

  /** The stored names of the properties that the conditions and the orders are about. */
  #askedProperties(): readonly string[] {
    const touched = touchedBy({ ...this.#asked, kind: 'indexed', within: null, after: null, length: 0 });
    const keys = new Set(
      touched.flatMap((each) => (each.kind === 'property' && !each.isOfAssociated ? each.property : [])),
    );
    const properties = this.#context.declarations.entities.get(this.#asked.type)?.properties.values() ?? [];
    return [...properties].flatMap((property) =>
      formsOf(property).some(({ key }) => keys.has(key)) ? property.name : [],
    );
  }
}

/** The conditions of the steps of one list. Many ways lead to the same entity, so each step decides it once. */
export class StepConditions {
  readonly #context: OperationContext;
  readonly #steps = new Map<ThroughStep, { seen: SeenConditions; decided: Map<EntityId, MaybePromise<boolean>> }>();

  constructor(context: OperationContext) {
    this.#context = context;
  }

  /** See `SeenConditions`. */
  where(step: ThroughStep): MaybePromise<Conditions> {
    return this.#of(step).seen.where();
  }

  /** Whether the step leads on to this entity. */
  admits(step: ThroughStep | undefined, id: EntityId): MaybePromise<boolean> {
    if (step === undefined || step.where.length === 0) return true;
    const { seen, decided } = this.#of(step);
    let holds = decided.get(id);
    if (holds === undefined) decided.set(id, (holds = seen.holdsFor(id)));
    return holds;
  }

  #of(step: ThroughStep) {
    let known = this.#steps.get(step);
    if (known === undefined) {
      const { toType: type, where } = step;
      const seen = new SeenConditions(this.#context, { type, where, order: [] }, this.#bound(where));
      this.#steps.set(step, (known = { seen, decided: new Map() }));
    }
    return known;
  }

  /** Only conditions with `isMe` ask who the client is, since others could then not share the answer. */
  #bound(where: Conditions): MaybePromise<Conditions> {
    const context = this.#context;
    const { declarations, unfiltered } = context;
    const isPaired = (type: string): boolean => context.isPaired(type);
    const person = where.some(namesIds) ? personOfCaller(context.client, unfiltered, declarations) : null;
    return andThen(person, (subject) => conditionsFor(declarations, where, { subject, callers: noCallers, isPaired }));
  }
}
