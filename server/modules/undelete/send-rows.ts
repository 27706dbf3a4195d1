import { GraphError, type connect } from '#server/client/client.ts';
import { withoutAccumulators } from '#server/graph/computed/accumulator.ts';
import type { Properties } from '#server/graph/entity.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { decodeGlobalId } from '#server/graph/opaque-text.ts';
import type { BackupRows } from '#server/store/backup-rows.ts';
import { textIn, textReferences, withTexts } from '#server/graph/long-texts.ts';
import { rowsMax, type Rows } from './evaluate-undelete.ts';

interface Sending {
  readonly client: ReturnType<typeof connect>;
  readonly backup: BackupRows;
  /** Sends the files that the properties of an entity refer to. */
  readonly sendFiles: (properties: Properties) => Promise<void>;
  readonly onLeftOut: (line: string) => void;
}

/** The codes with which the cluster refuses particular rows. Any other failure ends the command. */
const refusals: ReadonlySet<string> = new Set(['BAD_INPUT', 'CONFLICT', 'NOT_FOUND', 'TOO_LARGE']);

/** One entity may be longer than a text in a request may be, so rows are sent in pieces. */
const piece = /.{1,50000}/gsu;
const piecesMax = 10;

/** Sends the entities, then their associations. Returns how many of the entities are in the graph afterwards. */
export async function sendRows(ids: readonly string[], sending: Sending): Promise<number> {
  const { backup, onLeftOut, sendFiles } = sending;
  const chosen = new Map<EntityId, string>();
  for (const text of ids) {
    const entity = backup.entity(decodeGlobalId(text).id);
    if (entity === null) onLeftOut(`${text}: it did not exist at that commit, or its deletion had begun`);
    else {
      chosen.set(entity.id, text);
      await sendFiles(entity.properties);
    }
  }
  for (const [id, reason] of await sendEntities([...chosen.keys()], sending)) {
    onLeftOut(`${chosen.get(id)}: ${reason}`);
    chosen.delete(id);
  }
  const edges = chosen.keys().flatMap((id) => backup.associations(id));
  for await (const [{ from, type }, reason] of send(edges, (associations) => ({ entities: [], associations }), sending))
    onLeftOut(`${type} of ${chosen.get(from)}: ${reason}`);
  return chosen.size;
}

/** An entity usually requires older ones, so the oldest go first. Refused ones are sent again as long as that brings any of them back. */
async function sendEntities(ids: readonly EntityId[], sending: Sending): Promise<ReadonlyMap<EntityId, string>> {
  const { backup } = sending;
  const rowsOf = (some: readonly EntityId[]): Rows => ({
    // Computed properties grow again with the associations.
    entities: some
      .flatMap((id) => backup.entity(id) ?? [])
      .map(({ properties, ...entity }) => {
        const texts = textReferences(properties).map(({ id }) => textIn(backup.entity(id)));
        return { ...entity, properties: withoutAccumulators(withTexts(properties, texts)) };
      }),
    associations: some.flatMap((id) => [...backup.associations(id, 1)]),
  });
  const refused = new Map<EntityId, string>();
  for await (const [id, reason] of send(
    ids.toSorted((a, b) => a - b),
    rowsOf,
    sending,
  ))
    refused.set(id, reason);
  return refused.size === ids.length ? refused : sendEntities([...refused.keys()], sending);
}

/** Sends batches, and yields the items that are refused, with the reason. It finds them by halving a refused batch. */
async function* send<Item>(
  items: Iterable<Item>,
  rowsOf: (some: readonly Item[]) => Rows,
  sending: Sending,
  size = rowsMax,
): AsyncGenerator<readonly [Item, string]> {
  for (const batch of batchesOf(items, size))
    try {
      const rows = JSON.stringify(rowsOf(batch)).match(piece) ?? [];
      if (rows.length > piecesMax && batch.length > 1) yield* send(batch, rowsOf, sending, Math.ceil(batch.length / 2));
      else
        await sending.client.mutate('mutation ($rows: [String!]!) { undeleteEntities(rows: $rows) { index } }', {
          rows,
        });
    } catch (error) {
      if (!(error instanceof GraphError) || !refusals.has(error.code)) throw error;
      if (batch.length > 1) yield* send(batch, rowsOf, sending, Math.ceil(batch.length / 2));
      else yield* batch.map((item) => [item, error.message] as const);
    }
}

function* batchesOf<Item>(items: Iterable<Item>, size: number): Generator<readonly Item[]> {
  const batch: Item[] = [];
  for (const item of items) if (batch.push(item) === size) yield batch.splice(0);
  if (batch.length > 0) yield batch;
}
