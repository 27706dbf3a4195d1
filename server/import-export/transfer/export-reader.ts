import assert from 'node:assert';
import { setTimeout as pause } from 'node:timers/promises';
import type { Client } from '#server/client/client.ts';
import { outlineOf, type AssociationOutline, type EntityOutline } from '#server/declarations/graph-outline.ts';
import {
  askForDeclared,
  storedTypeOf,
  type DeclaredSchema,
  type DeclaredType,
} from '#server/import-export/seed/declared-entities.ts';
import { entityPages, listsPerRequest, type EntityPage } from './find/look-up.ts';
import type { AssociationLine } from './graph-file.ts';
import { anyRead } from './declared-types.ts';
import { noteWaiting, retryingClient } from './wait-for-cluster.ts';
import { healthAt } from '#server/client/node-health.ts';
import { fetchFile, type TakeParts } from '#server/modules/files/exported-files.ts';
import { UsageError } from '#server/config/usage-error.ts';

interface ReadEntity {
  readonly type: string;
  readonly id: string;
  readonly createdAt: string;
  readonly properties: Readonly<Record<string, unknown>>;
}

interface ReadEdge {
  readonly time: string;
  readonly properties: Readonly<Record<string, unknown>>;
  /** A declared association has it. Null if it was just deleted, with its associations. */
  readonly node?: { readonly id: string } | null;
  /** Any other one has only the id. */
  readonly to?: string;
}

/** A position in the list of one entity's associations. */
interface ListPosition extends AssociationOutline {
  readonly from: string;
  readonly after: string | null;
}

/** The field that shows data by its stored names. */
const rawField = 'undeclared(all: true)';
const edgesPerPage = 100;
const filePauseMs = 500;
const healthMsMax = 3_000;

/** What the nodes store, by the names under which it is stored. */
interface StoredTypes {
  readonly entityTypes: readonly string[];
  readonly associationTypes: readonly {
    readonly type: string;
    readonly fromType: string;
    readonly inverse: string | null;
    readonly isList: boolean;
    /** The field that declares these associations. Null if only `undeclared` shows all of these associations. */
    readonly declaredAs: string | null;
  }[];
}

interface EdgePage extends Pick<EntityPage<never>, 'pageInfo'> {
  readonly edges: readonly ReadEdge[];
}

/** Reads the whole graph through the API. Each answer belongs to one log index, never to a lower one than the answer before. */
export class ExportReader {
  readonly client: Client;
  types: readonly DeclaredType[] = [];
  /** The paths of the pictures whose files no node has. */
  readonly missingPictures: string[] = [];
  #stored: StoredTypes = { entityTypes: [], associationTypes: [] };
  readonly #timeoutMs: number;
  /** How long an unreadable file is tried. It shrinks with each one, since the whole store may have failed. */
  #storePatienceMs = 10_000;

  constructor(urls: readonly string[], timeoutMs = 120_000) {
    this.#timeoutMs = timeoutMs;
    this.client = retryingClient(urls, timeoutMs);
  }

  /** Sets `index` so that it includes everything that was acknowledged to any client before. */
  async begin(): Promise<{ readonly cluster: string; readonly declared: DeclaredSchema }> {
    const declared = await askForDeclared(this.client);
    this.types = declared.entityTypes;
    const data = await this.client.query<{ cluster: { id: string } }>(
      `query Begin @read(consistency: LINEARIZABLE) { cluster { id } ${anyRead(this.types)} }`,
    );
    const document = `query Stored { ${rawField} { entityTypes associationTypes { type fromType inverse isList declaredAs } } }`;
    this.#stored = (await this.client.query<{ undeclared: StoredTypes }>(document)).undeclared;
    return { cluster: data.cluster.id, declared };
  }

  /** All types to read, with their associations, by their stored names. */
  get outline(): readonly EntityOutline[] {
    const { entityTypes, associationTypes } = this.#stored;
    const fields = new Set(this.types.flatMap(({ associations }) => associations.map(({ type }) => type)));
    const claims = associationTypes.map(({ fromType: from, declaredAs, ...claim }) => ({
      ...claim,
      from,
      name: declaredAs ?? claim.type,
      hasField: fields.has(declaredAs ?? claim.type),
    }));
    return outlineOf(entityTypes, claims);
  }

  get undeclaredAssociations(): readonly string[] {
    return [
      ...new Set(this.#stored.associationTypes.flatMap(({ type, declaredAs }) => (declaredAs === null ? type : []))),
    ];
  }

  /** The name of an association type in the schema of the nodes; the stored one if it is not declared. */
  #associationName(type: string): string {
    return this.#stored.associationTypes.find((each) => each.type === type)?.declaredAs ?? type;
  }

  /** All entities of a type, page by page. */
  entities(type: string) {
    return entityPages((first, after) => this.#entityPage(type, after, first));
  }

  async #entityPage(type: string, after: string | null, first: number): Promise<EntityPage<ReadEntity>> {
    const isDeclared =
      !this.#stored.entityTypes.includes(type) || this.types.some((each) => storedTypeOf(each) === type);
    const list = `entities(type: $type, first: ${first}, after: $after) {
      totalCount nodes { ${isDeclared ? 'type: __typename' : 'type'} id createdAt properties } pageInfo { hasNextPage endCursor } }`;
    const data = await this.client.query<Partial<Record<'entities' | 'undeclared', unknown>>>(
      `query Entities($type: String!, $after: String) { ${isDeclared ? list : `${rawField} { ${list} }`} }`,
      { type, after },
    );
    const { entities: page } = (isDeclared ? data : data.undeclared) as { entities: EntityPage<ReadEntity> };
    return page;
  }

  /**
   * The associations of these lists, page by page. A symmetric association is in the lists of both its ends, and is returned for only one of
   * them. `waiting` holds at most one position per list, that of its next page.
   */
  async *associations(positions: readonly ListPosition[]): AsyncGenerator<readonly AssociationLine[]> {
    const waiting = [...positions];
    while (waiting.length > 0)
      for (const { of, page } of await this.#listPages(waiting.splice(0, listsPerRequest))) {
        const { from, isSymmetric } = of;
        const type = this.#associationName(of.type);
        yield page.edges.flatMap(({ node, to = node?.id, time, properties }) =>
          to === undefined || (isSymmetric && from > to)
            ? []
            : { kind: 'association', from, type, to, time, properties },
        );
        if (page.pageInfo.hasNextPage) waiting.push({ ...of, after: page.pageInfo.endCursor });
      }
  }

  async #listPages(positions: readonly ListPosition[]) {
    const parameters = positions.map((_, nth) => `$f${nth}: ID!, $t${nth}: String!, $a${nth}: String`);
    const undeclared = this.undeclaredAssociations;
    const isDeclared = positions.map(({ type }) => !undeclared.includes(type));
    const lists = positions.map((_, nth) => {
      const list = `associations(from: $f${nth}, type: $t${nth}, after: $a${nth}, first: ${edgesPerPage})`;
      const page = `${list} { edges { time properties ${isDeclared[nth] ? 'node { id }' : 'to'} } pageInfo { hasNextPage endCursor } }`;
      return `l${nth}: ${isDeclared[nth] ? page : `${rawField} { ${page} }`}`;
    });
    const variables = positions.flatMap(({ from, type, after }, nth) => [
      [`f${nth}`, from],
      [`t${nth}`, type],
      [`a${nth}`, after],
    ]);
    const data = await this.client.query<Readonly<Record<string, EdgePage | { readonly associations: EdgePage }>>>(
      `query Lists(${parameters.join(', ')}) { ${lists.join(' ')} }`,
      Object.fromEntries(variables),
    );
    return positions.map((of, nth) => {
      const list = data[`l${nth}`];
      assert(list !== undefined, `the answer lacks the associations of ${of.from}`);
      return { of, page: 'associations' in list ? list.associations : list };
    });
  }

  /** Downloads a picture or a file. Null: it is gone, or no node has it. Other nodes are asked while one does not answer, and `take` then begins again. */
  async file(address: string, take: TakeParts): Promise<'found' | 'taken-down' | null> {
    const { connection } = this.client;
    const lacking = new Set<string>();
    let failedAtMs: number | undefined;
    for (let { origin } = connection; !lacking.has(origin); origin = connection.after(origin).origin) {
      let reason: string;
      // The node has answered, so a failure lies with the file.
      let isOfFile = false;
      try {
        const { isFileMissing, isTakenDown, isUnreadable, status } = await fetchFile(
          this.client,
          { origin, address },
          take,
        );
        isOfFile = isUnreadable;
        if (status === 200) return 'found';
        if (status === 404) return isTakenDown ? 'taken-down' : null;
        if (status === 403) throw new UsageError('Only operators may export private pictures.');
        if (isFileMissing) {
          lacking.add(origin);
          continue;
        }
        reason = `status ${status}`;
      } catch (error) {
        if (error instanceof UsageError) throw error;
        reason = String(error);
        // `fetch` throws TypeError if the answer breaks off.
        isOfFile = error instanceof TypeError && (await healthAt(origin, healthMsMax)) !== null;
      }
      const waitedMs = performance.now() - (failedAtMs ??= performance.now());
      if (isOfFile && waitedMs >= this.#storePatienceMs) {
        this.#storePatienceMs = Math.floor(this.#storePatienceMs / 4);
        lacking.add(origin);
        continue;
      }
      if (waitedMs > this.#timeoutMs)
        throw new UsageError(`Nothing was exported, since ${origin}/${address} cannot be read (${reason}).`);
      noteWaiting(`${origin}: ${reason}`, waitedMs);
      await pause(filePauseMs);
    }
    this.missingPictures.push(address);
    return null;
  }

  /** The highest log index of any answer so far. Each answer is at least as new as the one before. */
  get index(): number {
    return this.client.connection.seen;
  }
}
