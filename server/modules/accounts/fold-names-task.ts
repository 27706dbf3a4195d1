import type { LeaderTask, LeaderTools } from '#server/cluster/leader/background-work.ts';
import type { CacheValue } from '#server/graph/cache-key.ts';
import type { SubjectProperty } from '#server/graph/rules/access-rules.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { hiddenKeysOf, nameOfPerson, type NameKey } from '#server/graph/person-names.ts';
import { emailKey, emails, emailsOf } from './emails.ts';
import { keyedUpTo } from './name-keys.ts';

/** How often the leader looks for new people. */
const lookMs = 10_000;
const peoplePerPage = 100;

/**
 * Adds the keys that find people by a name with capital letters (`name-keys.ts`) or by their email address (`emails.ts`). A commit does that for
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
    const [recorded] = await this.#leader.read([keyedUpTo(this.#subject)]);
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
    const people = values.flatMap((value) => (value.kind === 'entity' && value.entity) || []);
    // A person needs one key of each list.
    const needed = people.flatMap((person) => {
      const email = emailsOf(person, this.#subject).confirmed;
      const ofName = hiddenKeysOf(nameOfPerson(person, this.#subject), this.#subject);
      const ofEmail: NameKey[] = email === null ? [] : [{ kind: 'unique', type: emails, key: emailKey(email) }];
      return [ofName, ofEmail].filter((keys) => keys.length > 0).map((keys) => ({ id: person.id, keys }));
    });
    const holders = (await this.#leader.read(needed.flatMap(({ keys }) => keys))).map(idIn);
    return [
      ...new Set(needed.filter(({ id, keys }) => !holders.splice(0, keys.length).includes(id)).map(({ id }) => id)),
    ];
  }
}

function idIn(value: CacheValue | undefined): EntityId | null {
  return value?.kind === 'unique' ? value.id : null;
}
