// Goal: a copied index has the rows that a build would give it. Method: caches that follow one log at their own pace, while small pages are
// copied and the graph changes.
import '#tests/product/small-bounds.ts';
import { expect, test, vi } from 'vitest';
import * as is from '#consensus/collections/checks.ts';
import { basisOfRows } from '#server/cache/indexes/copied-rows.ts';
import type { ShapeRecipe } from '#server/cache/indexes/index-shapes.ts';
import { defineIndex, type IndexDefinition } from '#server/cache/indexes/ordered-index.ts';
import { shapeOf } from '#server/cache/indexes/used-indexes.ts';
import { systemClock, type Clock } from '#server/cluster/clock.ts';
import { isRowsRequest, type RowsRequest } from '#server/cluster/protocol/index-protocol.ts';
import { IndexCopies } from '#server/cluster/read-view/index-copies.ts';
import type { PropertyDeclaration } from '#server/graph/declarations.ts';
import type { NodeId } from '#server/graph/identifiers.ts';
import type { Effect } from '#server/graph/payload/log-payload.ts';
import type { IndexDeclarations } from '#server/graph/query/property-indexes.ts';
import { IndexedNode } from './indexed-node.ts';
import { declarations, RandomTools } from './random-tools.ts';

type Sender = (request: RowsRequest) => Promise<unknown>;

function definitionOf(recipe: ShapeRecipe): IndexDefinition {
  return defineIndex(shapeOf(declarations, recipe) ?? expect.unreachable(), { kind: 'type' });
}

const sorted = { kind: 'sorted', type: 'Tool', association: '', groups: [], isOldestFirst: false } as const;
const order = (property: string, isDescending = false) => ({ property, isDescending, isOfAssociation: false });
const words = definitionOf({ kind: 'words', type: 'Tool' });
const byPrice = definitionOf({ ...sorted, order: order('price', true) });
const byName = definitionOf({ ...sorted, groups: [order('state')], order: order('name') });
const definitions = [words, byPrice, byName];

const rowsOf = ({ cache }: IndexedNode, definition: IndexDefinition) => {
  const index = cache.indexes.find(definition);
  return index && [...index.rowsAfter(null)];
};

/** The schema with another declaration of one property of tools. */
function withProperty(name: string, change: Partial<PropertyDeclaration>): IndexDeclarations {
  const tool = declarations.entities.get('Tool') ?? expect.unreachable();
  const properties = new Map(tool.properties);
  properties.set(name, { ...(properties.get(name) ?? expect.unreachable()), ...change });
  return { ...declarations, entities: new Map(declarations.entities).set('Tool', { ...tool, properties }) };
}

class Nodes {
  readonly #tools: RandomTools;
  readonly #log: (readonly Effect[])[] = [];
  readonly #nodes: IndexedNode[] = [];

  constructor(seed: number) {
    this.#tools = new RandomTools(seed);
  }

  start(senders: readonly Sender[] = [], schema: IndexDeclarations = declarations) {
    const node = new IndexedNode({ bytesMax: 10_000_000, isWhole: true });
    this.#nodes.push(node);
    this.#apply(node, Math.max(40, this.#log.length));
    const clock: Clock = { ...systemClock, soon: (run) => (this.#meanwhile(), systemClock.soon(run)) };
    const copies = new IndexCopies({
      cache: node.cache,
      builds: node.builds,
      clock,
      declarations: schema,
      progress: { whenApplied: async (index) => this.#apply(node, index) },
      senders: () => senders.map((_, nth) => `${nth}`).filter(is.branded<NodeId>(is.string)),
      links: {
        request: async (to, _, request) => {
          const answer = isRowsRequest(request) && (await senders[Number(to)]?.(request));
          this.#meanwhile();
          return structuredClone(answer);
        },
      },
    });
    const copy = async (wanted = definitions, isWanted = () => true): Promise<number> => {
      const onCopied = vi.fn<() => void>();
      await copies.copy(wanted, { isWanted, onCopied });
      return onCopied.mock.calls.length;
    };
    return { node, copies, copy };
  }

  async startSender(schema?: IndexDeclarations) {
    const { copies, node } = this.start([], schema);
    await node.builds.build(definitions);
    return vi.fn<Sender>((request) => copies.answer(request));
  }

  async expectAsBuilt(node: IndexedNode): Promise<void> {
    this.#apply(node, this.#log.length + 5);
    const rows = definitions.map((definition) => rowsOf(node, definition));
    expect(rows).not.toContain(undefined);
    await node.buildAgain();
    expect(rows).toEqual(definitions.map((definition) => rowsOf(node, definition)));
  }

  #meanwhile(): void {
    for (const node of this.#nodes) if (this.#tools.random() < 0.3) this.#apply(node, node.cache.appliedIndex + 1);
  }

  #apply(node: IndexedNode, upTo: number): void {
    while (node.cache.appliedIndex < upTo) node.commit((index) => (this.#log[index - 1] ??= this.#tools.change(index)));
  }
}

test('indexes are copied while the graph changes, and either node may be ahead', async () => {
  for (let seed = 1; seed <= 10; seed++) {
    const nodes = new Nodes(seed);
    const sender = await nodes.startSender();
    const { copy, node } = nodes.start([sender]);
    expect(await copy()).toBe(definitions.length);
    expect(sender.mock.calls.length).toBeGreaterThan(2 * definitions.length);
    await nodes.expectAsBuilt(node);
  }
});

test('another node sends the rest when one fails, has an earlier release or lacks the index', async () => {
  const nodes = new Nodes(1);
  const [failing, second] = [await nodes.startSender(), await nodes.startSender()];
  const { copies: cold } = nodes.start();
  const { copy, node } = nodes.start([
    () => Promise.reject(new Error('this version does not understand the request')),
    (request) => cold.answer(request),
    (request) => (request.after === null ? failing(request) : Promise.resolve({ keys: 'not valid' })),
    second,
  ]);
  expect(await copy()).toBe(definitions.length);
  expect(second.mock.calls.map(([{ after }]) => after)).not.toContain(null);
  await nodes.expectAsBuilt(node);
});

test('a copy that breaks off leaves nothing, and the index can be built', async () => {
  const nodes = new Nodes(1);
  const sender = await nodes.startSender();
  const { copy, node } = nodes.start([(request) => (request.after === null ? sender(request) : Promise.resolve(null))]);
  expect([await copy(), node.cache.indexes.size]).toEqual([0, 0]);
  expect([await copy(definitions, () => false), node.cache.indexes.size]).toEqual([0, 0]);
  await node.builds.build(definitions);
  await nodes.expectAsBuilt(node);
});

test('a copy replaces a build that is under way, and a query begins no other', async () => {
  const nodes = new Nodes(1);
  const { copies, copy, node } = nodes.start([await nodes.startSender()]);
  const built = copies.request(words);
  expect(built).not.toBeNull();
  const copied = copy();
  expect(definitions.map((definition) => copies.request(definition))).toEqual([null, null, null]);
  await built;
  expect(await copied).toBe(definitions.length);
  expect(await copy()).toBe(0);
  await nodes.expectAsBuilt(node);
});

test('a node with another schema sends only the indexes whose rows are the same', async () => {
  const nodes = new Nodes(1);
  const { copy, node } = nodes.start([await nodes.startSender(withProperty('name', { defaultValue: 'Zange' }))]);
  await copy();
  expect([...node.cache.indexes.all()].map(({ definition }) => definition)).toEqual([byPrice]);
  const renamed = (shown: string) => withProperty('state', { renamedValues: new Map([['NEW', shown]]) });
  expect(basisOfRows(renamed('FRESH'), byName)).not.toBe(basisOfRows(renamed('MINT'), byName));
});

test('an index that holds more than rows is not asked for', async () => {
  const nodes = new Nodes(1);
  const sender = await nodes.startSender();
  const table = definitionOf({ kind: 'table', type: 'Tool', association: '', columns: [{ association: 'ownedby' }] });
  await nodes.start([sender]).copy([table, definitionOf({ kind: 'documents', type: 'Manual' })]);
  expect(sender).not.toHaveBeenCalled();
});

test('the keys of the rows are those that other releases send', () => {
  // If this fails, raise `rowsFormat` in `copied-rows.ts`.
  const values = { words: ['Säge 2'], byPrice: [-1.5], byName: ['NEW', 'ä'] };
  const keys = [
    words.shape.keysOf(values.words),
    byPrice.shape.keysOf(values.byPrice),
    byName.shape.keysOf(values.byName),
  ];
  expect(keys.flat().map((key) => Buffer.from(key, 'latin1').toString('hex'))).toMatchInlineSnapshot(`
    [
      "73616765",
      "32",
      "7361656765",
      "ccc9cdcdc6979797979797979797979797fe",
      "324f46580032c4a500",
    ]
  `);
});
