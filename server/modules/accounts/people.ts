import type { Consistency, NodeService } from '#server/cluster/node-service.ts';
import { accountOf, nameOfPerson } from './account.ts';
import { emailKey, emails } from './emails.ts';
import { hasIdentity, identityKeys } from './identities.ts';
import { isEmail, isSameEmail } from '#server/graph/email.ts';
import { foldedKey, foldedName, foldedNames } from './folded-names.ts';
import type { SubjectProperty } from '#server/graph/rules/access-rules.ts';
import type { Entity, ListPosition } from '#server/graph/entity.ts';
import type { AssociationType, EntityId, LogIndex } from '#server/graph/identifiers.ts';
import { spellingsOf } from '#server/graph/key-text.ts';
import { keyBytesMax } from '#server/graph/limits.ts';
import { allOf, andThen, type MaybePromise } from '#server/gateway/context/maybe-promise.ts';
import { readAtOneIndex } from '#server/gateway/context/read-at-one-index.ts';
import type { Reader } from '#server/gateway/context/reader.ts';
import { readPage } from '#server/gateway/resolvers/pages.ts';

export interface PeopleOptions {
  readonly subject: SubjectProperty;
  readonly service: NodeService;
}

/** The person who has confirmed this address, in any case. */
export function personWithEmail(reader: Pick<Reader, 'entity' | 'unique'>, email: string): MaybePromise<Entity | null> {
  const found = andThen(reader.unique(emails, emailKey(email)), (id) => (id === null ? null : reader.entity(id)));
  return andThen(found, (person) => (isSameEmail(accountOf(person)?.email, email) ? person : null));
}

/** Reads people with their accounts, whatever the rules hide. All methods fail with GraphError if the node cannot read. */
export class People {
  readonly #options: PeopleOptions;

  constructor(options: PeopleOptions) {
    this.#options = options;
  }

  /** As far as this node has applied the log. It waits only if the person is not in the cache, or for `atLeast`. */
  here(id: EntityId, atLeast?: LogIndex): MaybePromise<Entity | null> {
    return this.#read('LOCAL', (reader) => reader.entity(id), atLeast);
  }

  /** As the last commit of the cluster left them. */
  async latest(id: EntityId): Promise<Entity | null> {
    return this.#read('LINEARIZABLE', (reader) => reader.entity(id));
  }

  /** The same by the name. `isAnyCase`: if nobody has exactly this name, one that differs by case will do. */
  async named(name: string, { isAnyCase = false } = {}): Promise<Entity | null> {
    const { subject } = this.#options;
    if (name.length > keyBytesMax) return null;
    const exact = spellingsOf(name).map((key) => ({ space: subject.space, key }));
    const folded = [
      { space: subject.space, key: foldedName(name) },
      { space: foldedNames, key: foldedKey(name) },
    ];
    return this.#read('LINEARIZABLE', async (reader) => {
      // All keys are looked up, so that the time does not tell which of them is there.
      const keys = isAnyCase ? [...exact, ...folded] : exact;
      const ids = await Promise.all(keys.map(async ({ key, space }) => reader.unique(space, key)));
      const id = ids.find((each) => each !== null) ?? null;
      const person = id === null ? null : await reader.entity(id);
      const found = nameOfPerson(person, subject);
      return found !== null && foldedName(found) === foldedName(name) ? person : null;
    });
  }

  /**
   * Whom somebody may mean who signs in with this text: first the person who has confirmed it as their address, then the one who has it as their
   * name, in any case. For stored data of 0.5.0: of several with this address, the one who also has it as their name comes first.
   */
  async meantBy(text: string): Promise<readonly Entity[]> {
    const [confirmed, named] = await Promise.all([this.#withEmail(text), this.named(text, { isAnyCase: true })]);
    const isBoth = isSameEmail(accountOf(named)?.email, text);
    if (confirmed?.id === named?.id) return named === null ? [] : [named];
    return (isBoth ? [named, confirmed] : [confirmed, named]).filter((person) => person !== null);
  }

  async #withEmail(email: string): Promise<Entity | null> {
    return isEmail(email) ? this.#read('LINEARIZABLE', (reader) => personWithEmail(reader, email)) : null;
  }

  async withIdentity(identity: string): Promise<Entity | null> {
    return this.#read('LINEARIZABLE', async (reader) => {
      const id = await reader.unique(identityKeys, identity);
      const person = id === null ? null : await reader.entity(id);
      return hasIdentity(accountOf(person), identity) ? person : null;
    });
  }

  /** The other entities in one of their lists, page by page. An edge without an inverse outlives its entity, and is left out then. */
  async *listed(from: EntityId, type: AssociationType, first: number): AsyncGenerator<readonly EntityId[]> {
    const pageAfter = (after: ListPosition | null) =>
      this.#read('LINEARIZABLE', async (reader) => {
        const { edges, hasNextPage } = await readPage(reader, { from, type, first, after });
        const entities = await allOf(edges.map(({ to }) => (to === from ? null : reader.entity(to))));
        return { ids: entities.flatMap((entity) => entity?.id ?? []), last: hasNextPage ? edges.at(-1) : undefined };
      });
    for (let page = await pageAfter(null); ; page = await pageAfter({ time: page.last.time, to: page.last.to })) {
      if (page.ids.length > 0) yield page.ids;
      if (page.last === undefined) return;
    }
  }

  #read<Value>(
    consistency: Consistency,
    read: (reader: Reader) => MaybePromise<Value>,
    atLeast = 0 as LogIndex,
  ): MaybePromise<Value> {
    const { service } = this.#options;
    return andThen(service.openRead({ consistency, atLeast }), (session) => readAtOneIndex(session, read));
  }
}
