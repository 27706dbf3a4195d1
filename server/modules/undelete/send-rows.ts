import { GraphError, type connect } from '#server/client/client.ts';
import { withoutAccumulators } from '#server/graph/computed/accumulator.ts';
import { isRanking } from '#server/graph/computed/ranking-types.ts';
import { bound } from '#server/graph/bound.ts';
import type { Properties } from '#server/graph/entity.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { decodeGlobalId } from '#server/graph/opaque-text.ts';
import type { BackupEdge, BackupRows } from '#server/store/backup-rows.ts';
import { textIn, textReferences, withTexts } from '#server/graph/long-texts.ts';
import { askForNeededPaths } from './ask-for-paths.ts';
import { BackupNeeds, type Needs } from './backup-needs.ts';
import { inDependencyOrder } from './dependency-order.ts';
import { neededEdgesMax, type Rows } from './evaluate-undelete.ts';
import { SentLists } from './sent-lists.ts';

interface Sending {
  readonly client: ReturnType<typeof connect>;
  readonly backup: BackupRows;
  /** Sends the files that the properties of the entities refer to. */
  readonly sendFiles: (entities: Iterable<Properties>) => Promise<void>;
  readonly onLeftOut: (line: string) => void;
}

/** The codes with which the cluster refuses particular rows. Any other failure ends the command. */
const refusals: ReadonlySet<string> = new Set(['BAD_INPUT', 'CONFLICT', 'NOT_FOUND', 'TOO_LARGE']);

/** One entity may be longer than a text in a request may be, so rows are sent in pieces. */
const piece = /.{1,50000}/gsu;
const piecesMax = 10;
/** The groups of one commit. */
const groupsMax = bound(100, { small: 2 });
/** A commit has more needed associations than this only if they cannot be sent before it. */
const edgesPerCommit = bound(500, { small: 2 });

/** One thing to bring back. With neither an entity nor an association, it only gets the associations that it needs. */
interface Item {
  readonly entity?: EntityId;
  readonly association?: BackupEdge;
  readonly needs: Needs;
}

/** Items that need each other, and so share a commit. */
type Group = readonly Item[];

const noRows = { entities: [], associations: [], needs: [], needed: [] };

/** Sends the entities, then their associations. Returns how many of the entities are in the graph afterwards. */
export async function sendRows(ids: readonly string[], sending: Sending): Promise<number> {
  const { backup, onLeftOut, sendFiles } = sending;
  const paths = await askForNeededPaths(sending.client);
  const chosen = new Map<EntityId, string>();
  for (const text of ids) {
    const entity = backup.entity(decodeGlobalId(text).id);
    if (entity === null) onLeftOut(`${text}: it did not exist at that commit, or its deletion had begun`);
    else chosen.set(entity.id, text);
  }
  await sendFiles(chosen.keys().map((id) => backup.entity(id)?.properties ?? {}));
  const needs = new BackupNeeds(backup, paths, new Set(chosen.keys()));
  const sender = new GroupSender(sending, needs, new SentLists(chosen.keys()));
  const ordered = needs.inOrder();
  const itemOf = (id: EntityId): Item => ({ ...(chosen.has(id) && { entity: id }), needs: needs.ofEntity(id) });
  for await (const [{ entity }, reason] of sender.send(ordered.map((group) => group.map(itemOf)))) {
    if (entity === undefined) continue;
    onLeftOut(`${chosen.get(entity)}: ${reason}`);
    chosen.delete(entity);
  }
  const leaveOut = ({ from, type }: BackupEdge, reason: string): void => {
    if (chosen.has(from)) onLeftOut(`${type} of ${chosen.get(from)}: ${reason}`);
  };
  function* associations(): Generator<Group> {
    for (const edges of [needs.oneWayToChosen(), chosen.keys().flatMap((id) => backup.associations(id))])
      for (const association of edges) {
        // Rankings grow again with the associations.
        if (isRanking(association.type)) continue;
        if (needs.isCurrent(association)) yield [{ association, needs: needs.ofAssociation(association) }];
        else leaveOut(association, 'it is single, and had a newer entry');
      }
  }
  for await (const [{ association }, reason] of sender.send(associations()))
    if (association !== undefined) leaveOut(association, reason);
  return chosen.size;
}

class GroupSender {
  readonly #sending: Sending;
  readonly #needs: BackupNeeds;
  readonly #sentLists: SentLists;

  constructor(sending: Sending, needs: BackupNeeds, sentLists: SentLists) {
    this.#needs = needs;
    this.#sending = sending;
    this.#sentLists = sentLists;
  }

  /** Sends batches in order, and yields the items that are refused, with the reason. It finds them by halving a batch. */
  async *send(groups: Iterable<Group>, size = groupsMax): AsyncGenerator<readonly [Item, string]> {
    for (const batch of batchesOf(groups, size)) {
      const items = batch.flat();
      const rows = this.#rowsOf(items);
      const isLarge = rows.needed.length > edgesPerCommit || piecesOf(rows).length > piecesMax;
      const reason = isLarge && batch.length > 1 ? 'too large' : await this.#refusalOf(rows);
      if (reason === null) this.#sentLists.onCommitted(items);
      else if (batch.length > 1) yield* this.send(batch, Math.ceil(batch.length / 2));
      else if (items.length > 1) yield* this.send(smallerGroups(items), 1);
      else yield* items.map((item) => [item, reason] as const);
    }
  }

  #rowsOf(items: readonly Item[]) {
    const { backup } = this.#sending;
    const entitiesIn = (types: Needs['entities']) => Array.from(types, ([id, type]) => ({ id, type }));
    const edges = this.#sentLists.toSendWith(items);
    return {
      entities: items.flatMap(({ entity: id, needs }) => {
        const entity = id === undefined ? null : backup.entity(id);
        if (entity === null) return [];
        const texts = textReferences(entity.properties).map((text) => textIn(backup.entity(text.id)));
        // Computed properties grow again with the associations.
        return {
          ...entity,
          properties: withoutAccumulators(withTexts(entity.properties, texts)),
          needs: entitiesIn(needs.entities),
        };
      }),
      associations: items.flatMap(({ association }) => association ?? []),
      needs: entitiesIn(new Map(items.flatMap(({ needs }) => [...needs.ofAssociations]))),
      needed: [...new Map(edges.map((edge) => [`${edge.from} ${edge.type} ${edge.to}`, edge])).values()],
    };
  }

  /** Sends the rows. Null: they are committed. */
  async #refusalOf(rows: Rows & { readonly needed: readonly BackupEdge[] }): Promise<string | null> {
    const ids = new Set(rows.entities.map(({ id }) => id));
    // What hides an association may be among the entities, or be missing. Only their commit shows that.
    const goesWithEntities = ({ from, type, to }: BackupEdge): boolean =>
      ids.has(from) || ids.has(to) || (ids.size > 0 && this.#needs.hasNeeds(type));
    const { earlier = [], needed = [] } = Object.groupBy(rows.needed, (edge) =>
      rows.needed.length <= edgesPerCommit || goesWithEntities(edge) ? 'needed' : 'earlier',
    );
    if (needed.length > neededEdgesMax)
      return `rules need ${needed.length} associations in the same commit, which holds at most ${neededEdgesMax}`;
    try {
      // The ends of the paths come first, because their first steps may also grant a right.
      for (const some of batchesOf(earlier.toReversed(), edgesPerCommit))
        await commit({ ...noRows, needs: ids.size === 0 ? rows.needs : [], needed: some }, this.#sending);
      await commit({ ...rows, needed }, this.#sending);
      return null;
    } catch (error) {
      if (error instanceof GraphError && refusals.has(error.code)) return error.message;
      throw error;
    }
  }
}

/** Splits a group that was refused. Some of its members may exist, and then the others do not all need each other. */
function smallerGroups(group: Group): readonly Group[] {
  const chosen = new Map(group.flatMap((item) => (item.entity === undefined ? [] : [[item.entity, item] as const])));
  if (chosen.size === group.length) return group.map((item) => [item]);
  const needsOf = ({ needs }: Item) => [...needs.entities.keys()].flatMap((id) => chosen.get(id) ?? []).values();
  const others = group.filter(({ entity }) => entity === undefined);
  return [...inDependencyOrder(chosen.values(), needsOf), ...others.map((item) => [item])];
}

function commit(rows: Rows, { client }: Sending): Promise<unknown> {
  return client.mutate('mutation ($rows: [String!]!) { undeleteEntities(rows: $rows) { index } }', {
    rows: piecesOf(rows),
  });
}

function piecesOf(rows: Rows): readonly string[] {
  return JSON.stringify(rows).match(piece) ?? [];
}

function* batchesOf<Value>(items: Iterable<Value>, size: number): Generator<readonly Value[]> {
  const batch: Value[] = [];
  for (const item of items) if (batch.push(item) === size) yield batch.splice(0);
  if (batch.length > 0) yield batch;
}
