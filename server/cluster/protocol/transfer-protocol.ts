/** Requests on the `fill` channel by which a starting cache copies a whole one. */
import * as is from '#consensus/collections/checks.ts';
import type { TransferOffer, TransferPage } from '#server/cache/cache-transfer.ts';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';

const isIndex = is.branded<LogIndex>(is.count);
const isEntity = is.branded<EntityId>(is.count);
const isCursor = is.fields({ records: is.count, ids: is.count });

export const isTransferRequest = is.variants('about', {
  transfer: {
    /** The `pageFormat` of the receiver. */
    format: is.count,
    /** The answer must be true at this index or a later one. */
    min: isIndex,
    /** The page that is asked for, or null to ask for an offer. */
    page: is.orNull(is.fields({ source: is.string, cursor: isCursor, bytesMax: is.count })),
  },
});
export type TransferRequest = is.Checked<typeof isTransferRequest>;

export type TransferAnswer =
  /** `source` names one filling of one cache. A cursor means nothing to any other. */
  | ({ readonly kind: 'offer'; readonly source: string } & TransferOffer)
  | ({ readonly kind: 'page' } & TransferPage)
  /** `isLoading`: the cache may be whole soon. */
  | { readonly kind: 'refusal'; readonly isLoading: boolean };

export const isTransferAnswer: is.Check<TransferAnswer> = is.variants('kind', {
  offer: {
    source: is.string,
    asOfIndex: isIndex,
    bytes: is.number,
    cursor: isCursor,
    longLists: is.listOf(is.fields({ from: isEntity, type: is.string, count: is.count })),
  },
  page: {
    asOfIndex: isIndex,
    numbers: (value): value is Uint8Array => value instanceof Uint8Array,
    texts: is.string,
    ids: is.listOf(isEntity),
    cursor: isCursor,
  },
  refusal: { isLoading: is.flag },
});
