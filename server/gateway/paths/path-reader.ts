/** The look-ups that all streams of one list share. */
import { bound } from '#server/graph/bound.ts';
import { endsOfPrefix, type ListEnds } from '#server/graph/cache-key.ts';
import type { Association } from '#server/graph/entity.ts';
import type { AssociationType, EntityId } from '#server/graph/identifiers.ts';
import type { AssociationStep } from '#server/graph/through-fields.ts';
import { growth } from '#server/graph/lists/page-fill.ts';
import type { LongWork } from '../context/long-work.ts';
import { andThen, isPromise, type MaybePromise } from '../context/maybe-promise.ts';
import type { OperationContext } from '../operation/operation-context.ts';
import type { Reader } from '../context/reader.ts';
import { inverseOf } from '../rules/schema-history.ts';
import { VisibleGraph } from '../rules/visible-graph.ts';
import type { Position } from './entries.ts';
import { StepConditions } from './seen-conditions.ts';

/** Of many lists that are all needed, this many edges are read first. Most lists are short, and a fill is limited by the edges that it asks for. */
export const headLength = bound(16, { small: 1 });
/** Reading this many edges counts as one look-up. */
export const edgesPerLookup = 8;

type AnyReader = OperationContext['reader'];

export class PathReader {
  readonly context: OperationContext;
  /** Reads what the client may read. */
  readonly visible: AnyReader;
  /** Reads hidden associations too. They must pass `seen` before they are used. */
  readonly unfiltered: Reader;
  readonly work: LongWork;
  #conditions: StepConditions | undefined;

  constructor(context: OperationContext) {
    this.context = context;
    this.visible = context.reader;
    this.unfiltered = context.unfiltered;
    this.work = context.unfiltered.work;
  }

  /** They see only what the client may read, also in `except`. A list would otherwise tell hidden values. */
  get conditions(): StepConditions {
    return (this.#conditions ??= new StepConditions(this.context));
  }

  /** The associations that the client may read. It returns the same array if that is all of them. */
  seen<Item extends Position>(entries: readonly Item[]): MaybePromise<readonly Item[]> {
    const { visible } = this;
    if (!(visible instanceof VisibleGraph)) return entries;
    return this.work.filter(entries, (entry) => entry.type === '' || visible.sees(entry));
  }

  /** A whole list, or more than `most` of its edges. It begins with `length` of them. */
  whole(
    reader: AnyReader,
    from: EntityId,
    type: AssociationType,
    most: number,
    length: number,
  ): MaybePromise<ListEnds> {
    if (this.context.wasList(type))
      return andThen(this.context.onlyEdge(from, type, reader), (edge) =>
        endsOfPrefix({ edges: edge ? [edge] : [], complete: true }),
      );
    const wanted = Math.min(length, most + 1);
    const ends = reader.ends(from, type, wanted);
    if (!isPromise(ends) && ends.complete) return this.charged(ends);
    return andThen(ends, (read) =>
      this.charged(read).complete || wanted > most ? read : this.whole(reader, from, type, most, growth * wanted),
    );
  }

  /** Counts the edges against the limit on look-ups. */
  charged(ends: ListEnds): ListEnds {
    if (ends.ids.length >= edgesPerLookup) this.unfiltered.charge(Math.floor(ends.ids.length / edgesPerLookup));
    return ends;
  }

  /** A stored association. A full cache that lacks it often knows from the other end that it does not exist. */
  edge(from: EntityId, step: AssociationStep, to: EntityId): MaybePromise<Association | null> {
    const exists = this.unfiltered.existsByInverse(from, step.type, to, this.#inverseOf);
    return exists === false ? null : this.unfiltered.association(from, step.type, to);
  }

  readonly #inverseOf = (type: AssociationType): AssociationType | null => {
    const declaration = this.context.declarations.associations.get(type);
    return declaration === undefined ? null : inverseOf(this.context, declaration);
  };

  /** The type of the edges back, if each association of the step has exactly one. */
  inverseOf({ type }: AssociationStep): AssociationType | null {
    return this.#inverseOf(type);
  }

  /** The type of the edges back, if an entity is in at most one list of the step. */
  singleInverseOf(step: AssociationStep): AssociationType | null {
    const { singleInverse } = step;
    return singleInverse === null || this.context.wasList(singleInverse) ? null : this.inverseOf(step);
  }
}
