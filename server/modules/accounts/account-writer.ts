import { hash } from 'node:crypto';
import type { Commit, NodeService } from '#server/cluster/node-service.ts';
import { GraphError } from '#server/graph/errors.ts';
import { hashCommand, type Operation, type Session } from '#server/graph/evaluation/command.ts';
import type { AssociationType, EntityId } from '#server/graph/identifiers.ts';
import type { AccountChange } from './account.ts';
import type { People } from './people.ts';

/** The client that asks. */
export interface Caller {
  /** Its attempts are counted by this, whichever token it sends. */
  readonly address: string;
  /** The header `Origin` of its request. */
  readonly origin: string | null;
  /** The caller's session. Null if it has no token of an account. Its token may still have a subject. */
  readonly session: Session | null;
  readonly subject: string | null;
  readonly isOperator: boolean;
  readonly requestId: string;
  readonly traceparent: string | null;
  /** What identifies a retry of the mutation. Absent if the mutation has no idempotency key. */
  readonly idempotency?: Idempotency | undefined;
}

/** What all attempts of a mutation have in common. Their changes differ, by salts, codes and times. */
export interface Idempotency {
  readonly key: string;
  readonly owner: string | null;
  /** Who asks for which mutation, with all arguments but passwords. The log keeps a fast hash of it. */
  readonly intent: string;
}

/** The errors of a retry whose first attempt has used up a code, or ended the session. */
const usedUpCodes: ReadonlySet<string> = new Set(['BAD_INPUT', 'NOT_FOUND', 'UNAUTHENTICATED']);

interface WriterOptions {
  readonly service: NodeService;
  readonly people: People;
}

const deletionsAtOnce = 50;
const deletionsMax = 10_000;

/** Sends the changes of accounts to the leader. */
export class AccountWriter {
  readonly #options: WriterOptions;

  constructor(options: WriterOptions) {
    this.#options = options;
  }

  /** Resolves if an earlier attempt of the mutation has taken effect, at most `withinMs` ago. Otherwise it throws `error`. */
  async throwUnlessDone({ idempotency }: Caller, error: unknown, withinMs = Infinity): Promise<void> {
    if (!idempotency || !(error instanceof GraphError) || !usedUpCodes.has(error.code)) throw error;
    const { intent, key, owner } = idempotency;
    const { recorded, status } = await this.#options.service.mutationStatus(key, owner);
    if (status !== 'COMMITTED' || recorded?.hash !== hashCommand({ operations: [], intent })) throw error;
    if (Date.now() - recorded.time > withinMs) throw error;
  }

  /** Takes as long as a change, fails when one would, and moves the log index as far. */
  async commitNothing(caller: Caller): Promise<void> {
    await this.#send(caller, { kind: 'module', name: 'change-no-account', input: {} });
  }

  /** If the commit is `replayed`, it may hold the change of an earlier attempt instead of this one. */
  commit(caller: Caller, id: EntityId, change: AccountChange): Promise<Commit> {
    return this.#send(caller, { kind: 'module', name: 'change-account', input: { id, change } }, change.renames);
  }

  /** Like `commit`, but it throws BAD_INPUT unless the person is still invited under the email address of the change. */
  acceptInvitation(caller: Caller, id: EntityId, change: AccountChange): Promise<Commit> {
    return this.#send(caller, { kind: 'module', name: 'accept-invitation', input: { id, change } });
  }

  /** Rules and triggers apply. The person goes last, so that they can send this again if it is interrupted. */
  async deletePerson(caller: Caller & { readonly session: Session }, along: readonly AssociationType[]): Promise<void> {
    const { idempotency, requestId, session, traceparent } = caller;
    const { people, service } = this.#options;
    const remove = (id: EntityId) => {
      const operations = [{ kind: 'delete-entity', id, expectedType: null, ifVersion: null }] as const;
      return service.mutate({
        command: { operations, actor: session.name, session },
        // With the same key, a retry waits for the check of a large deletion, and does not begin another one.
        idempotencyKey: idempotency ? hash('sha256', `${idempotency.key} ${id}`) : null,
        client: idempotency?.owner ?? null,
        requestId,
        traceparent,
      });
    };
    let deleted = 0;
    for (const type of along) {
      for await (const ids of people.listed(session.person, type, deletionsAtOnce)) {
        if (deleted >= deletionsMax)
          throw new GraphError(
            'LIMIT_EXCEEDED',
            `${deleted} entities are deleted, and more are left: try again to go on`,
          );
        const results = await Promise.allSettled(ids.map((id) => this.#isDeletedBy(remove(id), id)));
        const failed = results.find((result) => result.status === 'rejected');
        if (failed !== undefined) throw failed.reason;
        deleted += results.filter((result) => result.status === 'fulfilled' && result.value).length;
      }
    }
    try {
      await remove(session.person);
    } catch (error) {
      // A large deletion goes on after its deadline. No retry can wait for it, since the session has ended.
      const isUnknown = error instanceof GraphError && error.code === 'OUTCOME_UNKNOWN';
      if (!isUnknown || !(await this.#isGone(session.person).catch(() => false))) throw error;
    }
  }

  async #isGone(id: EntityId): Promise<boolean> {
    return (await this.#options.people.latest(id))?.deletingKey !== null;
  }

  /** A failure does not matter if the entity is hidden from the person, or is gone anyway, for example with another one. */
  async #isDeletedBy(deletion: Promise<unknown>, id: EntityId): Promise<boolean> {
    try {
      await deletion;
      return true;
    } catch (error) {
      const isNotFound = error instanceof GraphError && error.code === 'NOT_FOUND';
      if (isNotFound || (await this.#isGone(id))) return false;
      throw error;
    }
  }

  /** No rules apply, and triggers only to a new name: none may keep a person from changing their password. */
  async #send(
    { idempotency, requestId, session, traceparent }: Caller,
    operation: Operation,
    renames = false,
  ): Promise<Commit> {
    const { intent, key: idempotencyKey = null, owner: client = null } = idempotency ?? {};
    const command = {
      operations: [operation],
      ...(!renames && { skipsFunctions: true }),
      ...(session && { session }),
      ...(intent && { intent }),
    };
    return (await this.#options.service.mutate({ command, idempotencyKey, client, requestId, traceparent })).commit;
  }
}
