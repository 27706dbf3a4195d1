import type { Consistency, NodeService } from '#server/cluster/node-service.ts';
import { accountOf, nameOfPerson } from './account.ts';
import { emailKeys, emails, hasConfirmed } from './emails.ts';
import { hasIdentity, identityKeys } from './identities.ts';
import { emailSpellings, isSameEmail } from '#server/graph/email.ts';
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

type KeyReader = Pick<Reader, 'entity' | 'unique'>;

/** The person who has confirmed this email address, in any spelling. */
export function personWithEmail(
  reader: KeyReader,
  email: string,
  subject: SubjectProperty,
): MaybePromise<Entity | null> {
  const keys = emailKeys(email.trim()).map((key) => ({ space: emails, key }));
  return firstHolder(reader, keys, (person) => hasConfirmed(person, email.trim(), subject));
}

/** The person with this name. `isAnyCase`: if nobody has exactly that, another case or spelling will do. */
export function personNamed(
  reader: KeyReader,
  text: string,
  { isAnyCase = false, subject }: { readonly subject: SubjectProperty; readonly isAnyCase?: boolean },
): MaybePromise<Entity | null> {
  const [name, { isEmail = false, space }] = [isAnyCase ? text.trim() : text, subject];
  if (name.length > keyBytesMax) return null;
  const exact = spellingsOf(name).map((key) => ({ space, key }));
  const folded = (isEmail ? emailSpellings(name) : [name]).flatMap((spelling) => [
    { space, key: foldedName(spelling) },
    { space: foldedNames, key: foldedKey(spelling) },
  ]);
  return firstHolder(reader, isAnyCase ? [...exact, ...folded] : exact, (person) => {
    const found = nameOfPerson(person, subject);
    return isEmail ? isSameEmail(found, name) : found !== null && foldedName(found) === foldedName(name);
  });
}

/** All keys are looked up, so that the time does not tell which of them is there. */
function firstHolder(
  reader: KeyReader,
  keys: readonly { readonly space: string; readonly key: string }[],
  isMeant: (person: Entity | null) => boolean,
): MaybePromise<Entity | null> {
  const holders = keys.map(({ key, space }) =>
    andThen(reader.unique(space, key), (id) => (id === null ? null : reader.entity(id))),
  );
  return andThen(allOf(holders), (people) => people.find(isMeant) ?? null);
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
   * Whom somebody may mean who signs in with this text: first the person who has confirmed it as their email address, then the one who has it as their
   * name, in any case. For stored data of 0.5.0: of several with this address, the one who also has it as their name comes first.
   */
  async meantBy(text: string): Promise<readonly Entity[]> {
    const [confirmed, named] = await Promise.all([this.#withEmail(text), this.named(text, { isAnyCase: true })]);
    const isBoth = hasConfirmed(named, text, this.#options.subject);
    if (confirmed?.id === named?.id) return named === null ? [] : [named];
    return (isBoth ? [named, confirmed] : [confirmed, named]).filter((person) => person !== null);
  }

  async #withEmail(email: string): Promise<Entity | null> {
    return this.#read('LINEARIZABLE', (reader) => personWithEmail(reader, email, this.#options.subject));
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
