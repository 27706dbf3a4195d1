import type { Declarations } from '#server/graph/declarations.ts';
import type { Association } from '#server/graph/entity.ts';
import type { EntityId, EntityType } from '#server/graph/identifiers.ts';
import { subjectEntity } from '#server/graph/rules/subject-entity.ts';
import type { AppFunctions, EntityChange, FunctionContext } from '#server/graph/evaluation/app-functions.ts';
import type { Operation, PropertyChanges } from '#server/graph/evaluation/command.ts';
import { Refusal } from '#server/graph/evaluation/refusal.ts';
import { allChanges, type WantedChanges } from '#server/graph/evaluation/wanted-changes.ts';

/** Whether friendships are asked for and accepted (`people.graphql`). */
export function asksForFriendships({ associations, rules }: Declarations): boolean {
  return associations.get('asks')?.inverse === 'askedby' && rules?.associations.get('friend')?.add.grants?.length === 0;
}

/**
 * What the rules of the built-in people cannot express: a friendship needs both, and who is blocked can neither ask for one nor reply. Runs at
 * the leader, beside the functions of the app.
 */
export class PeopleFunctions implements AppFunctions {
  readonly #app: AppFunctions | null;

  constructor(app: AppFunctions | null) {
    this.#app = app;
  }

  get version(): object | undefined {
    return this.#app?.version;
  }

  get loading(): Promise<void> | null {
    return this.#app?.loading ?? null;
  }

  has(name: string): boolean {
    return name === 'befriend' || this.#app?.has(name) === true;
  }

  triggerOf(type: EntityType): WantedChanges | undefined {
    return type === 'Status' ? allChanges : this.#app?.triggerOf(type);
  }

  call(mutation: Parameters<AppFunctions['call']>[0], context: FunctionContext): ReturnType<AppFunctions['call']> {
    if (mutation.name !== 'befriend') return this.#app?.call(mutation, context) ?? [];
    const { friend, properties = {}, user } = mutation.input;
    // The gateway has made the input, and the operations that take the properties check them.
    befriend(context, { user, friend, properties } as Friendship);
    return [];
  }

  runTriggers(changes: readonly EntityChange[], context: FunctionContext): EntityChange | undefined {
    if (context.actor !== undefined) for (const change of changes) refuseBlocked(change, context);
    const others = changes.filter(({ before, now, isAmong }) => {
      const wanted = this.#app?.triggerOf((now ?? before)?.type ?? '');
      return wanted !== undefined && isAmong(wanted);
    });
    return others.length > 0 ? this.#app?.runTriggers(others, context) : undefined;
  }
}

interface Friendship {
  readonly user: EntityId;
  readonly friend: EntityId;
  readonly properties: PropertyChanges;
}

/**
 * Asks for a friendship, or accepts it if the other one has asked. Operators make friends at once. The request keeps its properties, and the friendship
 * gets those of both people. Those of the one who accepts come last.
 */
function befriend({ actor, execute, draft }: FunctionContext, { user, friend, properties }: Friendship): void {
  const subject = draft.declarations.rules?.subject ?? null;
  const isOperator = actor === undefined;
  if (!isOperator && (subject === null || subjectEntity(draft, subject, actor) !== user))
    throw new Refusal('FORBIDDEN', 'you can only make friends of your own');
  if (user === friend) throw new Refusal('BAD_INPUT', 'nobody can be their own friend');
  draft.need([
    { kind: 'association', from: friend, type: 'blocks', to: user },
    { kind: 'association', from: friend, type: 'asks', to: user },
    { kind: 'association', from: user, type: 'asks', to: friend },
    { kind: 'association', from: user, type: 'friend', to: friend },
  ]);
  if (draft.association(user, 'friend', friend) !== null) return;
  if (!isOperator && draft.association(friend, 'blocks', user) !== null)
    throw new Refusal('FORBIDDEN', 'this person takes no requests from you');
  const isAccepted = isOperator || draft.association(friend, 'asks', user) !== null;
  const requests = [draft.association(user, 'asks', friend), draft.association(friend, 'asks', user)];
  const agreed = { ...requests[0]?.properties, ...requests[1]?.properties, ...properties };
  const added = { time: null, ifPresent: 'keep' } as const;
  const asked = (from: EntityId, to: EntityId): Operation => ({ kind: 'remove-association', from, type: 'asks', to });
  execute(
    isAccepted
      ? [
          { kind: 'add-association', from: user, type: 'friend', to: friend, properties: agreed, ...added },
          asked(friend, user),
          asked(user, friend),
        ]
      : [{ kind: 'add-association', from: user, type: 'asks', to: friend, properties, ...added }],
  );
}

/**
 * Refuses a status that becomes a reply to somebody who has blocked its author, and new words or a new time of such a reply. A rule would not do:
 * the functions of the app can bypass rules.
 */
function refuseBlocked({ before, now }: EntityChange, { draft }: FunctionContext): void {
  if (now?.type !== 'Status' || !draft.declarations.associations.has('blocks')) return;
  const edgeOf = (from: EntityId, type: string): Association | undefined =>
    draft.declarations.associations.has(type) ? draft.list(from, type, 1).edges[0] : undefined;
  const isEdited = before === null || before.version !== now.version;
  // Most other changes of a status are likes.
  const isMoved = [...draft.effects].some(
    (effect) =>
      effect.kind === 'association-put' &&
      effect.association.from === now.id &&
      ['repliesto', 'postedby'].includes(effect.association.type),
  );
  const answered = isEdited || isMoved ? edgeOf(now.id, 'repliesto') : undefined;
  const asked = answered && edgeOf(answered.to, 'postedby');
  const author = asked && edgeOf(now.id, 'postedby');
  if (asked && author && draft.association(asked.to, 'blocks', author.to) !== null)
    throw new Refusal('FORBIDDEN', 'this person takes no replies from you');
}
