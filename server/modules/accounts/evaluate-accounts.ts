/** Checks the session of a command, changes accounts, and keeps their names apart. */
import { isDoomed } from '#server/graph/deletion/doomed.ts';
import { credentialsProperty, type Entity } from '#server/graph/entity.ts';
import type { ModuleOperation } from '#server/graph/evaluation/graph-module.ts';
import { checkProperties } from '#server/graph/evaluation/validate-properties.ts';
import { createdIn, type EntityId } from '#server/graph/identifiers.ts';
import { operationsMax } from '#server/graph/limits.ts';
import {
  accountOf,
  changedAccount,
  identities,
  isCurrentSession,
  nameOfPerson,
  sessionEnded,
  type Account,
  type AccountChange,
} from './account.ts';
import { foldedKey, foldedName, foldedNames, foldedUpToKey } from './folded-names.ts';
import type { CacheKey } from '#server/graph/cache-key.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import type { SubjectProperty } from '#server/graph/rules/access-rules.ts';
import { assert, GraphError } from '#server/graph/errors.ts';
import { subjectEntity } from '#server/graph/rules/subject-entity.ts';
import type { Command, PropertyChanges } from '#server/graph/evaluation/command.ts';
import { existingEntity, type EvaluationContext } from '#server/graph/evaluation/evaluation-context.ts';
import { Refusal } from '#server/graph/evaluation/refusal.ts';
import { KeysMissing, type GraphView } from '#server/graph/evaluation/graph-view.ts';
import type { GraphDraft } from '#server/graph/evaluation/graph-draft.ts';
import { takenKey } from '#server/graph/evaluation/unique-keys.ts';

export const accountOperations: Readonly<Record<string, ModuleOperation>> = {
  'change-account': {
    check: ({ id, change }, declarations) => {
      checkPeople([id], declarations);
      checkProperties(change as PropertyChanges, 'change');
    },
    evaluate: changeAccount,
  },
  'change-no-account': { check: () => undefined, evaluate: () => undefined },
  'fold-names': {
    check: ({ ids, upTo }, declarations) => {
      if (!Array.isArray(ids) || ids.length > operationsMax)
        throw new GraphError('BAD_INPUT', `the mutation must name at most ${operationsMax} people`);
      checkPeople(upTo === null ? ids : [...ids, upTo], declarations);
    },
    evaluate: foldNames,
  },
};

function checkPeople(ids: readonly unknown[], { rules }: Declarations): void {
  if (!rules?.subject) throw new GraphError('BAD_INPUT', 'the mutation needs a schema with a @subject');
  if (!ids.every((id) => Number.isSafeInteger(id) && Number(id) > 0))
    throw new GraphError('BAD_INPUT', 'the mutation must name people by their ids');
}

/**
 * The command with the name that its person has now as its actor. Throws UNAUTHENTICATED if its session has ended. That is no outcome for the log, so the
 * client can send the command again under the same key, with a new token.
 */
export function inSession(command: Command, view: GraphView, { rules }: Declarations): Command {
  const { actor, session } = command;
  if (session === undefined) return command;
  const subject = rules?.subject ?? null;
  const known = <Value>(value: Value | undefined, key: CacheKey): Value => {
    if (value === undefined) throw new KeysMissing([key]);
    return value;
  };
  const person = known(view.entity(session.person), { kind: 'entity', id: session.person });
  if (subject === null || !isCurrentSession(session, person, subject)) throw sessionEnded();
  if (actor === undefined) return command;
  const name = nameOfPerson(person, subject);
  const strict = {
    entity: (id) => known(view.entity(id), { kind: 'entity', id }),
    unique: (type, key) => known(view.unique(type, key), { kind: 'unique', type, key }),
  } satisfies Partial<GraphView>;
  // Another entity may hold the key, if both had the value before the property became unique.
  return { ...command, actor: subjectEntity(strict, subject, name) === session.person ? name : null };
}

/** The person keeps their version and `updatedAt`, so changes of the account and of the profile are never in each other's way. */
function changeAccount(
  { id, change }: { readonly id: EntityId; readonly change: AccountChange },
  context: EvaluationContext,
): void {
  const { draft } = context;
  const person = existingEntity(context, id, subjectOf(draft).type);
  putAccount(draft, person, changedAccount(accountOf(person), change, draft.now));
}

/**
 * Refuses a new account, or a new name of one, that differs only by case from the name of another person. Called when everything else is evaluated.
 * `view`: the graph before. An operator can still give an account to anybody who is there.
 */
export function followAccounts(draft: GraphDraft, view: GraphView, command: Command | null): void {
  const subject = draft.declarations.rules?.subject ?? null;
  if (subject === null) return;
  const ids = [...draft.effects].flatMap((effect) => {
    // A step of a large deletion has no command and cannot be refused. It only frees the keys of those whom it removes.
    if (effect.kind === 'entity-put')
      return command !== null && effect.entity.type === subject.type ? [effect.entity.id] : [];
    return effect.kind === 'entity-removed' && effect.type === subject.type ? [effect.id] : [];
  });
  for (const id of ids) {
    if (draft.view.hasCreated(id) && createdIn(id) < draft.index) endFormerSessions(draft, id);
    const [stored, now] = [draft.view.hasCreated(id) ? null : (view.entity(id) ?? null), draft.entity(id)];
    // The mark of a large deletion hides the account, whose keys stay until the person is removed.
    const before = stored !== null && now === null ? { ...stored, deletingKey: null } : stored;
    const [former, name] = [nameOfPerson(before, subject), nameOfPerson(now, subject)];
    followIdentity(draft, id, accountOf(before)?.identity ?? null);
    const account = accountOf(now ?? before);
    if (account === null || name === former) continue;
    if (former !== null && former !== foldedName(former) && draft.unique(foldedNames, foldedKey(former)) === id)
      draft.removeKey(foldedNames, foldedKey(former));
    if (now === null || name === null) continue;
    refuseOtherCase(draft, now, name);
    putFoldedKey(draft, now);
    if (account.ownsKeysById !== true) putAccount(draft, now, { ...account, ownsKeysById: true });
  }
}

/** Gives people who lack it their key in `foldedNames`: those who were imported, or stored by 0.2.1. Of several with the same key, the first keeps it. `upTo`: all people up to this one have theirs afterwards; null: that is not known. */
function foldNames(
  { ids, upTo }: { readonly ids: readonly EntityId[]; readonly upTo: EntityId | null },
  { draft }: EvaluationContext,
): void {
  const subject = subjectOf(draft);
  draft.need(ids.map((id) => ({ kind: 'entity', id })));
  const people = ids.flatMap((id) => draft.entity(id) ?? []);
  const keys = people.map((person) => foldedKey(nameOfPerson(person, subject) ?? ''));
  draft.need(keys.map((key) => ({ kind: 'unique', type: foldedNames, key })));
  draft.need(keys.flatMap((key) => draft.unique(foldedNames, key) ?? []).map((id) => ({ kind: 'entity', id })));
  for (const person of people) putFoldedKey(draft, person);
  if (upTo !== null) draft.putKey(foldedNames, foldedUpToKey(subject), upTo);
}

/** For a deleted person who is brought back. Their one-time codes end with the sessions. */
function endFormerSessions(draft: GraphDraft, id: EntityId): void {
  const person = draft.entity(id);
  const account = accountOf(person);
  if (person !== null && account !== null)
    putAccount(draft, person, changedAccount(account, { session: draft.now }, draft.now));
}

/** An identity belongs to one account. `former`: that of the person before the command. */
function followIdentity(draft: GraphDraft, id: EntityId, former: string | null): void {
  const identity = accountOf(draft.entity(id))?.identity ?? null;
  if (identity === former) return;
  if (former !== null && draft.unique(identities, former) === id) draft.removeKey(identities, former);
  if (identity === null) return;
  const holder = draft.unique(identities, identity);
  if (
    holder !== null &&
    holder !== id &&
    !isDoomed(draft, holder) &&
    accountOf(draft.entity(holder))?.identity === identity
  )
    throw new Refusal('CONFLICT', 'this identity already signs in to another account');
  draft.putKey(identities, identity, id);
}

function refuseOtherCase(draft: GraphDraft, { id, type }: Entity, name: string): void {
  const { property, space } = subjectOf(draft);
  draft.need([
    { kind: 'unique', type: space, key: foldedName(name) },
    { kind: 'unique', type: foldedNames, key: foldedKey(name) },
  ]);
  const holders = [draft.unique(space, foldedName(name)), foldedHolder(draft, name)?.id ?? null];
  if (holders.every((holder) => holder === null || holder === id || isDoomed(draft, holder))) return;
  const declaration = draft.declarations.entities.get(type);
  assert(declaration !== undefined, `the entity type ${type} is not declared`);
  const { details, message } = takenKey(declaration, property, name);
  throw new Refusal('CONFLICT', `${message}, apart from capital letters`).about(details);
}

function putFoldedKey(draft: GraphDraft, person: Entity): void {
  const name = nameOfPerson(person, subjectOf(draft));
  if (name !== null && name !== foldedName(name) && foldedHolder(draft, name) === null)
    draft.putKey(foldedNames, foldedKey(name), person.id);
}

/** The person to whom the folded key of a name leads, if they still have such a name. */
function foldedHolder(draft: GraphDraft, name: string): Entity | null {
  const id = draft.unique(foldedNames, foldedKey(name));
  const holder = id === null || isDoomed(draft, id) ? null : draft.entity(id);
  const held = nameOfPerson(holder, subjectOf(draft));
  return held !== null && foldedName(held) === foldedName(name) ? holder : null;
}

function putAccount(draft: GraphDraft, person: Entity, account: Account): void {
  draft.putEntity(
    { ...person, properties: { ...person.properties, [credentialsProperty]: account } },
    { created: false },
  );
}

function subjectOf({ declarations }: GraphDraft): SubjectProperty {
  const subject = declarations.rules?.subject ?? null;
  assert(subject !== null, 'an operation of accounts in a schema without a @subject, which validation refuses');
  return subject;
}
