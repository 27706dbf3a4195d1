import type { Consistency, NodeService } from '#server/cluster/node-service.ts';
import { accountOf } from './account.ts';
import { emailKeys, emails, hasConfirmed } from './emails.ts';
import { hasIdentity, identityKeys } from './identities.ts';
import { nameOfPerson } from '#server/graph/person-names.ts';
import { holdersOf, readPeopleNamed, type KeyReader } from '#server/gateway/context/people-named.ts';
import type { SubjectProperty } from '#server/graph/rules/access-rules.ts';
import type { Entity, ListPosition } from '#server/graph/entity.ts';
import type { AssociationType, EntityId, LogIndex } from '#server/graph/identifiers.ts';
import { spellingsOf } from '#server/graph/key-text.ts';
import { allOf, andThen, type MaybePromise } from '#server/gateway/context/maybe-promise.ts';
import { readAtOneIndex } from '#server/gateway/context/read-at-one-index.ts';
import type { Reader } from '#server/gateway/context/reader.ts';
import { readPage } from '#server/gateway/lists/pages.ts';

export interface PeopleOptions {
  readonly subject: SubjectProperty;
  readonly service: NodeService;
}

/** The person who has confirmed this email address, in any spelling. */
export function personWithEmail(
  reader: KeyReader,
  email: string,
  subject: SubjectProperty,
): MaybePromise<Entity | null> {
  const keys = emailKeys(email.trim()).map((key) => ({ type: emails, key }));
  return andThen(
    holdersOf(reader, keys),
    (people) => people.find((each) => hasConfirmed(each, email.trim(), subject)) ?? null,
  );
}

/** The person with this name. `isAnyCase`: if nobody has exactly that, another case or spelling will do. */
export function personNamed(
  reader: KeyReader,
  text: string,
  { isAnyCase = false, subject }: { readonly subject: SubjectProperty; readonly isAnyCase?: boolean },
): MaybePromise<Entity | null> {
  const isMeant = (person: Entity): boolean =>
    isAnyCase || spellingsOf(text).includes(nameOfPerson(person, subject) ?? '');
  return andThen(
    readPeopleNamed(reader, isAnyCase ? text.trim() : text, subject),
    (people) => people.find(isMeant) ?? null,
  );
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

  /** The same by the name: see `personNamed`. */
  async named(name: string, { isAnyCase = false } = {}): Promise<Entity | null> {
    const { subject } = this.#options;
    return this.#read('LINEARIZABLE', (reader) => personNamed(reader, name, { isAnyCase, subject }));
  }

  /**
   * Whom somebody may mean who signs in with this text: first the person who has confirmed it as their email address, then those who have it as their
   * name, in any case. Of these, people with an account come first, so that an invited person never hides a member. For stored data of 0.5.0: of several
   * with this address, the one who also has it as their name comes first.
   */
  async meantBy(text: string): Promise<readonly Entity[]> {
    const { subject } = this.#options;
    const [confirmed, named] = await Promise.all([
      this.#read('LINEARIZABLE', (reader) => personWithEmail(reader, text, subject)),
      this.#read('LINEARIZABLE', (reader) => readPeopleNamed(reader, text.trim(), subject)),
    ]);
    const members = named.filter((person) => accountOf(person) !== null);
    const both = members.slice(0, 1).filter((person) => hasConfirmed(person, text, subject));
    const all = [...both, ...(confirmed === null ? [] : [confirmed]), ...members, ...named];
    return all.filter((person, place) => all.findIndex(({ id }) => id === person.id) === place);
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
