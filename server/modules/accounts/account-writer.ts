import type { NodeService } from '#server/cluster/node-service.ts';
import { credentialsProperty } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { Operation, Session } from '#server/graph/evaluation/command.ts';
import type { AssociationType, EntityId } from '#server/graph/identifiers.ts';
import { accountOf, changedAccount, sessionEnded, type Account, type AccountChange } from './account.ts';
import type { People } from './people.ts';
import type { Sessions } from './sessions.ts';

/** The client that asks. */
export interface Caller {
  /** Its attempts are counted by this, whichever token it sends. */
  readonly address: string;
  /** The header `Origin` of its request. */
  readonly origin: string | null;
  /** Null: it has no token of an account. Its token may still have a subject. */
  readonly session: Session | null;
  readonly subject: string | null;
  readonly isOperator: boolean;
  readonly requestId: string;
  readonly traceparent: string | null;
}

interface WriterOptions {
  readonly service: NodeService;
  readonly people: People;
  readonly sessions: Sessions;
}

/** For mixed nodes of 0.2.1: how often a change is sent to such a leader, which refuses it if the profile has changed in the meantime. */
const formerAttemptsMax = 5;

const deletionsAtOnce = 50;
const deletionsMax = 10_000;

/** Sends the changes of accounts to the leader. */
export class AccountWriter {
  readonly #options: WriterOptions;

  constructor(options: WriterOptions) {
    this.#options = options;
  }

  /** Takes as long as a change, fails when one would, and moves the log index as far. */
  async commitNothing(caller: Caller): Promise<void> {
    await this.#send(caller, { kind: 'module', name: 'change-no-account', input: {} }).catch((error: unknown) => {
      // For mixed nodes of 0.2.1: such a leader does not know the operation.
      if (!(error instanceof GraphError) || error.code !== 'SCHEMA_DIFFERS') throw error;
    });
  }

  async commit(caller: Caller, id: EntityId, change: AccountChange): Promise<void> {
    try {
      await this.#send(caller, { kind: 'module', name: 'change-account', input: { id, change } });
    } catch (error) {
      if (!(error instanceof GraphError) || error.code !== 'SCHEMA_DIFFERS') throw error;
      // For mixed nodes of 0.2.1: such a leader would not give the identity its key.
      if (typeof change.identity === 'string') throw error;
      await this.#commitAsUpdate(caller, id, change);
    }
  }

  /** Rules and triggers apply. The person goes last, so that they can send this again if it is interrupted. */
  async deletePerson(caller: Caller & { readonly session: Session }, along: readonly AssociationType[]): Promise<void> {
    const { requestId, session, traceparent } = caller;
    const { people, service } = this.#options;
    const remove = (id: EntityId) => {
      const operations = [{ kind: 'delete-entity', id, expectedType: null, ifVersion: null }] as const;
      return service.mutate({
        command: { operations, actor: session.name, session },
        idempotencyKey: null,
        requestId,
        traceparent,
      });
    };
    let deleted = 0;
    for (const type of along) {
      const next = () => people.listed(session.person, type, deletionsAtOnce);
      for (let ids = await next(); ids.length > 0;) {
        if (deleted >= deletionsMax)
          throw new GraphError(
            'LIMIT_EXCEEDED',
            `${deleted} entities are deleted, and more are left: try again to go on`,
          );
        const results = await Promise.allSettled(ids.map(remove));
        const left = await next();
        // A failure does not matter if the entity is gone anyway, for example with another one.
        const failed = results.find(
          (result, nth) => result.status === 'rejected' && left.some((id) => id === ids[nth]),
        );
        if (failed?.status === 'rejected') throw failed.reason;
        deleted += ids.length;
        ids = left;
      }
    }
    await remove(session.person);
  }

  /** For mixed nodes of 0.2.1: such a leader takes an account only as a whole, in an update of the person, and does not check the session. */
  async #commitAsUpdate(caller: Caller, id: EntityId, change: AccountChange): Promise<void> {
    for (let attempt = 1; ; attempt++) {
      const { session } = caller;
      const own = session && (await this.#options.sessions.confirm(session));
      const person = own?.id === id ? own : await this.#options.people.latest(id);
      if (person === null) throw sessionEnded();
      const present = accountOf(person);
      // The version that was read, as 0.2.1 sends it: the next leader may run this version.
      const account: Account = { ...changedAccount(present, change, Date.now()), version: present?.version ?? 0 };
      const update = { id, expectedType: person.type, ifVersion: person.version };
      try {
        return await this.#send(caller, {
          kind: 'update-entity',
          ...update,
          properties: { [credentialsProperty]: account },
        });
      } catch (error) {
        if (!(error instanceof GraphError) || error.code !== 'CONFLICT' || attempt === formerAttemptsMax) throw error;
      }
    }
  }

  /**
   * Neither rules nor triggers apply: none may keep a person from changing their password. It is not sent under the idempotency key of the client,
   * with which a replayed answer of a passkey would count as a success.
   */
  async #send({ requestId, session, traceparent }: Caller, operation: Operation): Promise<void> {
    const command = { operations: [operation], skipsFunctions: true, ...(session && { session }) };
    await this.#options.service.mutate({ command, idempotencyKey: null, requestId, traceparent });
  }
}
