/** Finds what the deletion of a person would remove, as far as the reader shows it. */
import { LRUCache } from 'lru-cache';
import { allOf } from '#server/gateway/context/maybe-promise.ts';
import type { OperationContext } from '#server/gateway/operation/operation-context.ts';
import { readPage, type Page } from '#server/gateway/lists/pages.ts';
import {
  associationsFrom,
  constrains,
  dependentsOn,
  type AssociationDeclaration,
  type Declarations,
} from '#server/graph/declarations.ts';
import type { Association, Entity, ListPosition } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { AssociationType, EntityId, EntityType } from '#server/graph/identifiers.ts';
import { textReferences } from '#server/graph/long-texts.ts';
import { associationTypeName } from '#server/graph/schema-names.ts';
import { associationLine, entityLine, type DataLine } from './lines.ts';

/** Calls `read`, perhaps several times, until it has seen the graph at one log index. */
export type ReadAsPerson = <Value>(read: (context: OperationContext) => Promise<Value>) => Promise<Value>;

interface WalkOptions {
  readonly read: ReadAsPerson;
  readonly person: EntityId;
  /** The lists of the person whose entities are deleted with them. */
  readonly along: readonly AssociationType[];
  readonly site: string;
  readonly linesOfFile: (key: string) => AsyncIterable<DataLine>;
  readonly entitiesMax: number;
}

/** What one read takes on. Most lists are short, so many are begun at once, and a long one is then read alone. */
const perRead = { entities: 50, textBytes: 1_000_000, lists: 100, firstEdges: 10, laterEdges: 200 } as const;

/** A file is written again only if this many others lie between two entities that share it. */
const rememberedFilesMax = 50_000;

/** What is left to read of a list. */
interface List {
  readonly from: Pick<Entity, 'id' | 'type'>;
  readonly association: AssociationDeclaration;
  readonly after: ListPosition | null;
}

interface ReadPage {
  readonly lines: readonly DataLine[];
  /** The entities that would be deleted with the owner of the list. */
  readonly deleted: readonly EntityId[];
  /** What is left to read. Null if the list ends here. */
  readonly rest: List | null;
}

export class PersonWalk {
  readonly #options: WalkOptions;
  /** The entities in the order in which they were found. */
  readonly #found: EntityId[] = [];
  readonly #positions = new Map<EntityId, number>();
  readonly #writtenFiles = new LRUCache<string, true>({ maxSize: rememberedFilesMax, sizeCalculation: () => 1 });

  constructor(options: WalkOptions) {
    this.#options = options;
    this.#add(options.person);
  }

  /** Yields the lines of each read, which may be none. Throws GraphError if it cannot go on. */
  async *lines(): AsyncGenerator<readonly DataLine[]> {
    const { linesOfFile, read } = this.#options;
    for (let done = 0; done < this.#found.length;) {
      const ids = this.#found.slice(done, done + perRead.entities);
      const { files, lines, lists, taken } = await read((context) => this.#entities(context, ids));
      done += taken;
      yield lines;
      for (const key of files) {
        if (this.#writtenFiles.get(key)) continue;
        this.#writtenFiles.set(key, true);
        for await (const line of linesOfFile(key)) yield [line];
      }
      while (lists.length > 0) {
        const unfinished = yield* this.#pages(lists.splice(0, perRead.lists), perRead.firstEdges);
        for (let list = unfinished.shift(); list !== undefined; list = unfinished.shift())
          unfinished.unshift(...(yield* this.#pages([list], perRead.laterEdges)));
      }
    }
  }

  /** `taken`: how many of the ids it has dealt with. Long texts leave the others to the next read. */
  async #entities(context: OperationContext, ids: readonly EntityId[]) {
    const entities: Entity[] = [];
    let [taken, textBytes] = [0, 0];
    for (const entity of await allOf(ids.map((id) => context.reader.entity(id)))) {
      if (textBytes >= perRead.textBytes) break;
      taken++;
      if (entity === null) continue;
      entities.push(entity);
      for (const { bytes } of textReferences(entity.properties)) textBytes += bytes;
    }
    const [{ site }, files] = [this.#options, new Set<string>()];
    const lines = await Promise.all(entities.map((entity) => entityLine(context, entity, { site, files })));
    const lists = entities.flatMap(({ id, type }) =>
      associationsFrom(context.declarations, type)
        // Such a list belongs to a module.
        .filter((association) => !association.type.startsWith('__'))
        .map((association): List => ({ from: { id, type }, association, after: null })),
    );
    return { files, lines, lists, taken };
  }

  /** Reads one page of each list. Returns the lists that go on. */
  async *#pages(lists: readonly List[], first: number): AsyncGenerator<readonly DataLine[], List[]> {
    const pages = await this.#options.read((context) =>
      Promise.all(lists.map((list) => this.#page(context, list, first))),
    );
    for (const { deleted } of pages) for (const id of deleted) this.#add(id);
    yield pages.flatMap(({ lines }) => lines);
    return pages.flatMap(({ rest }) => rest ?? []);
  }

  async #page(context: OperationContext, list: List, first: number): Promise<ReadPage> {
    const { edges, hasNextPage } = await edgesOf(context, list, first);
    const last = edges.at(-1);
    if (hasNextPage && last === undefined) throw new GraphError('BUSY', 'a list changed while it was read: try again');
    const [ends, areWritten] = await Promise.all([
      allOf(edges.map(({ to }) => context.reader.entity(to))),
      Promise.all(edges.map((edge) => this.#isWrittenAtOtherEnd(context, edge, list.association))),
    ]);
    const [lines, deleted]: [DataLine[], EntityId[]] = [[], []];
    for (const [position, edge] of edges.entries()) {
      // An association without an inverse outlives its end.
      const to = ends[position];
      if (!to) continue;
      if (!areWritten[position]) lines.push(associationLine(context, edge, { from: list.from, to }));
      if (this.#takesAlong(context, list, to)) deleted.push(to.id);
    }
    return { lines, deleted, rest: hasNextPage && last ? { ...list, after: { time: last.time, to: last.to } } : null };
  }

  /** An association between two entities of the download is written at the first of them, unless a rule hides it there. */
  async #isWrittenAtOtherEnd(
    { reader }: OperationContext,
    { from, to, type }: Association,
    { inverse }: AssociationDeclaration,
  ): Promise<boolean> {
    if (inverse === null) return false;
    const [own = 0, other = Infinity] = [this.#positions.get(from), this.#positions.get(to)];
    const isOtherFirst = from === to ? inverse < type : other < own;
    return isOtherFirst && (await reader.association(to, inverse, from)) !== null;
  }

  #takesAlong({ declarations }: OperationContext, { from, association: { type } }: List, end: Entity): boolean {
    const { along, person } = this.#options;
    if (from.id === person && along.includes(type)) return true;
    return dependentsOn(declarations, from.type).some(
      ({ association, inverse, rule }) =>
        association.type === type && rule === 'CASCADE' && constrains(inverse, end.type),
    );
  }

  #add(id: EntityId): void {
    if (this.#positions.has(id)) return;
    const { entitiesMax } = this.#options;
    if (this.#found.length === entitiesMax)
      throw new GraphError('LIMIT_EXCEEDED', `a download has at most ${entitiesMax} entities: ask the operator`);
    this.#positions.set(id, this.#found.length);
    this.#found.push(id);
  }
}

/** Tells a person what their download lacks. It follows from the schema alone, so it reveals nothing that is hidden. */
export function omissionsOf(
  declarations: Declarations,
  type: EntityType,
  along: readonly AssociationType[],
): readonly string[] {
  const cascading = new Set(
    dependentsOn(declarations, type).flatMap(({ association, rule }) => (rule === 'CASCADE' ? association.type : [])),
  );
  const staying = associationsFrom(declarations, type)
    .filter((each) => !each.type.startsWith('__') && !along.includes(each.type) && !cascading.has(each.type))
    .map((each) => associationTypeName(declarations, each.type));
  const examples = staying.length === 0 ? '' : `, such as those at the other end of ${staying.join(', ')}`;
  return [
    `Entities that stay when your account is deleted${examples}. Only the associations to them are here.`,
    'Data that the rules of this app hide from you, and what only such data leads to.',
    'Passwords and other secrets.',
    'Each file that has a line of the kind left-out.',
  ];
}

async function edgesOf(
  context: OperationContext,
  { from, association: { single, type }, after }: List,
  first: number,
): Promise<Pick<Page<Association>, 'edges' | 'hasNextPage'>> {
  if (!single) return readPage(context.reader, { from: from.id, type, first, after });
  const edge = await context.onlyEdge(from.id, type);
  return { edges: edge === null ? [] : [edge], hasNextPage: false };
}
