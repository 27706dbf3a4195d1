import type { Declarations } from '#server/graph/declarations.ts';
import type { EntityId, EntityType } from '#server/graph/identifiers.ts';
import { subjectEntity } from '#server/graph/rules/access-paths.ts';
import type { AppFunctions, EntityChange, FunctionContext } from '#server/graph/evaluation/app-functions.ts';
import type { Operation, PropertyChanges } from '#server/graph/evaluation/command.ts';
import { Refusal } from '#server/graph/evaluation/refusal.ts';

/** Whether friendships are asked for and accepted (`people.graphql`). */
export function asksForFriendships({ associations, rules }: Declarations): boolean {
  return associations.get('asks')?.inverse === 'askedby' && rules?.associations.get('friend')?.add.grants?.length === 0;
}

/**
 * What the rules of the built-in people cannot express: a friendship needs both, and who is blocked cannot ask for one. Runs at the
 * leader, beside the functions of the app.
 */
export class PeopleFunctions implements AppFunctions {
  readonly #app: AppFunctions | null;

  constructor(app: AppFunctions | null) {
    this.#app = app;
  }

  get loading(): Promise<void> | null {
    return this.#app?.loading ?? null;
  }

  has(name: string): boolean {
    return name === 'befriend' || this.#app?.has(name) === true;
  }

  hasTrigger(type: EntityType): boolean {
    return this.#app?.hasTrigger(type) === true;
  }

  call(mutation: Parameters<AppFunctions['call']>[0], context: FunctionContext): readonly EntityId[] {
    if (mutation.name !== 'befriend') return this.#app?.call(mutation, context) ?? [];
    const { friend, properties = {}, user } = mutation.input;
    // The gateway has made the input, and the operations that take the properties check them.
    befriend(context, { user, friend, properties } as Friendship);
    return [];
  }

  runTriggers(changes: readonly EntityChange[], context: FunctionContext): void {
    this.#app?.runTriggers(changes, context);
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
function befriend({ actor, carryOut, draft }: FunctionContext, { user, friend, properties }: Friendship): void {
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
  carryOut(
    isAccepted
      ? [
          { kind: 'add-association', from: user, type: 'friend', to: friend, properties: agreed, ...added },
          asked(friend, user),
          asked(user, friend),
        ]
      : [{ kind: 'add-association', from: user, type: 'asks', to: friend, properties, ...added }],
  );
}
