/** Decides the `where` of a list along paths, and the conditions of its steps. Both hold in the graph that the client sees. */
import type { EntityId } from '#server/graph/identifiers.ts';
import { clientParameter } from '#server/graph/query/id-parameters.ts';
import type { Conditions, IndexOrder } from '#server/graph/query/indexed-query.ts';
import { formsOf } from '#server/graph/query/property-indexes.ts';
import { touchedBy } from '#server/graph/query/touched-by.ts';
import { noCallers } from '#server/graph/rules/callers.ts';
import { conditionsFor } from '#server/graph/rules/clause-conditions.ts';
import { exclusionIn, type Exclusion } from '#server/graph/rules/exclusions.ts';
import type { ThroughStep } from '#server/graph/through-fields.ts';
import { andThen, type MaybePromise } from '../context/maybe-promise.ts';
import type { OperationContext } from '../operation/operation-context.ts';
import { conditionsForReader } from '../lists/caller-in-where.ts';
import type { VisibleEntity } from '../rules/read-authorizer.ts';
import { ScannedReader } from '../rules/scanned-reader.ts';
import { VisibleGraph } from '../rules/visible-graph.ts';

/** How entities of one type are found and sorted. */
interface Asked {
  readonly type: string;
  readonly where: Conditions;
  readonly order: readonly IndexOrder[];
}

export class SeenConditions {
  readonly #context: OperationContext;
  readonly #asked: Asked;
  readonly #exclusion: Exclusion | null;
  /** The results of `#asSeen`. */
  readonly #seen = new Map<Conditions, MaybePromise<Conditions>>();
  #scanned: ScannedReader | undefined;
  #properties: readonly string[] | undefined;

  /** The conditions may have the client as a parameter. */
  constructor(context: OperationContext, asked: Asked) {
    this.#context = context;
    this.#asked = asked;
    this.#exclusion = exclusionIn(asked.where);
  }

  /** The conditions as they must be decided on the whole graph, without parameters. */
  #asSeen(where: Conditions): MaybePromise<Conditions> {
    const known = where.length === 0 ? where : this.#seen.get(where);
    if (known !== undefined) return known;
    const seen = andThen(conditionsForReader(this.#context, where), (own) => this.#context.asSeen(own));
    // The result replaces its promise, so that later entries need not wait.
    const kept = andThen(seen, (ready) => (this.#seen.set(where, ready), ready));
    this.#seen.set(where, kept);
    return kept;
  }

  /** As in other lists, an entity is left out if the client may not read a value by which it would be found or sorted. */
  readonly isReadable = (id: EntityId): MaybePromise<boolean> =>
    andThen(this.#context.reader.entity(id), (entity) => entity !== null && !this.#hasHiddenValue(entity));

  /** Whether the entity is readable, and meets the conditions. */
  readonly holdsFor = (id: EntityId): MaybePromise<boolean> => andThen(this.#context.reader.entity(id), this.#meets);

  readonly #meets = (entity: VisibleEntity | null): MaybePromise<boolean> => {
    if (entity === null || this.#hasHiddenValue(entity)) return false;
    const [exclusion, { reader }] = [this.#exclusion, this.#context];
    if (exclusion === null || !(reader instanceof VisibleGraph)) return this.#meetsAll(entity, this.#asked.where);
    return andThen(this.#meetsAll(entity, exclusion.shared), (yes) => yes && reader.allows(exclusion.rule, entity.id));
  };

  #meetsAll(entity: VisibleEntity, where: Conditions): MaybePromise<boolean> {
    return andThen(this.#asSeen(where), (seen) => this.#scan(entity, seen));
  }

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

  /** Whether the step leads on to this entity. */
  admits(step: ThroughStep | undefined, id: EntityId): MaybePromise<boolean> {
    if (step === undefined || step.where.length === 0) return true;
    const { seen, decided } = this.#of(step);
    let holds = decided.get(id);
    if (holds === undefined) decided.set(id, (holds = seen.holdsFor(id)));
    return holds;
  }

  /** Those whose stored values meet the conditions of the step, which must be about nothing else. It decides no rule. */
  mayAdmit({ where }: ThroughStep, ids: readonly EntityId[]): MaybePromise<readonly EntityId[]> {
    const { declarations, unfiltered } = this.#context;
    const scanned = new ScannedReader(unfiltered, declarations);
    return unfiltered.work.filter(ids, (id) => scanned.holdsFor(id, where));
  }

  #of(step: ThroughStep) {
    return this.#steps.getOrInsertComputed(step, () => {
      const { toType: type, where } = step;
      const seen = new SeenConditions(this.#context, { type, where: this.searched(where), order: [] });
      return { seen, decided: new Map() };
    });
  }

  /** Says for each association how it can be searched now. The client stays a parameter. */
  searched(where: Conditions): Conditions {
    const context = this.#context;
    const isPaired = (type: string): boolean => context.isPaired(type);
    return conditionsFor(context.declarations, where, { subject: clientParameter, callers: noCallers, isPaired });
  }
}
