import type { LeaderTask, LeaderTools } from '#server/cluster/leader/background-work.ts';
import type { CacheKey, CacheValue } from '#server/graph/cache-key.ts';
import type { SubjectProperty } from '#server/graph/rules/access-rules.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { nameOfPerson } from './account.ts';
import { emailKey, emails, emailsOf } from './emails.ts';
import { foldedKey, foldedName, foldedNames, foldedUpToKey } from './folded-names.ts';

/** How often the leader looks for new people. */
const lookMs = 10_000;
const peoplePerPage = 100;

/**
 * Adds the keys that find people by a name with capital letters (`folded-names.ts`) or by their email address (`emails.ts`). A commit does that for
 * a new account. This does it for the people who were imported or stored by an earlier release. Ids only grow, so it looks at each person once.
 */
export class FoldNamesTask implements LeaderTask {
  readonly name = 'names of new people';
  readonly firstMs = 0;
  readonly retryMs = 1_000;
  readonly #leader: LeaderTools;
  readonly #subject: SubjectProperty;
  /** All people up to this one were looked at. */
  #doneUpTo = 0;
  /** How many of them the next leader would look at again. */
  #unrecorded = 0;

  constructor(leader: LeaderTools, subject: SubjectProperty) {
    this.#leader = leader;
    this.#subject = subject;
  }

  async run(signal: AbortSignal): Promise<number> {
    const [recorded] = await this.#leader.read([uniqueKey(foldedUpToKey(this.#subject))]);
    const doneUpTo = Math.max(this.#doneUpTo, idIn(recorded) ?? 0);
    let ids = await this.#page(null, doneUpTo);
    const [newest = doneUpTo] = ids;
    for (; ids.length > 0; ids = await this.#page(ids.at(-1) ?? null, doneUpTo)) {
      const lacking = await this.#withoutKey(ids);
      signal.throwIfAborted();
      if (lacking.length > 0) await this.#leader.commit('fold-names', { ids: lacking, upTo: null });
      this.#unrecorded += ids.length;
    }
    this.#doneUpTo = newest;
    if (this.#unrecorded >= peoplePerPage) {
      await this.#leader.commit('fold-names', { ids: [], upTo: newest });
      this.#unrecorded = 0;
    }
    return lookMs;
  }

  /** Newest first. */
  async #page(before: EntityId | null, doneUpTo: number): Promise<readonly EntityId[]> {
    const { type } = this.#subject;
    const found = await this.#leader.query({ kind: 'entities-of-type', type, before, length: peoplePerPage });
    return found?.kind === 'ids' ? found.ids.filter((id) => id > doneUpTo) : [];
  }

  async #withoutKey(ids: readonly EntityId[]): Promise<readonly EntityId[]> {
    const values = await this.#leader.read(ids.map((id) => ({ kind: 'entity', id })));
    const needed = values.flatMap((value) => {
      if (value.kind !== 'entity' || value.entity === null) return [];
      const { id } = value.entity;
      const [name, email] = [
        nameOfPerson(value.entity, this.#subject),
        emailsOf(value.entity, this.#subject).confirmed,
      ];
      return [
        ...(name === null || name === foldedName(name) ? [] : [{ id, key: uniqueKey(foldedKey(name)) }]),
        ...(typeof email === 'string' ? [{ id, key: uniqueKey(emailKey(email), emails) }] : []),
      ];
    });
    const holders = await this.#leader.read(needed.map(({ key }) => key));
    return [...new Set(needed.filter(({ id }, index) => idIn(holders[index]) !== id).map(({ id }) => id))];
  }
}

function uniqueKey(key: string, type = foldedNames): CacheKey {
  return { kind: 'unique', type, key };
}

function idIn(value: CacheValue | undefined): EntityId | null {
  return value?.kind === 'unique' ? value.id : null;
}
