/** Checks the session of a command, changes accounts, and keeps their names, email addresses and identities apart. */
import { isDoomed } from '#server/graph/deletion/doomed.ts';
import { credentialsProperty, type Entity } from '#server/graph/entity.ts';
import type { ModuleOperation } from '#server/graph/evaluation/graph-module.ts';
import { checkProperties } from '#server/graph/evaluation/validate-properties.ts';
import { createdIn, type EntityId } from '#server/graph/identifiers.ts';
import { operationsMax } from '#server/graph/limits.ts';
import {
  accountOf,
  changedAccount,
  isCurrentSession,
  sessionEnded,
  type Account,
  type AccountChange,
} from './account.ts';
import { currentAccount, emailKey, emailKeys, emails, emailsOf, hasConfirmed, invitedEmail } from './emails.ts';
import { mustConfirm, unconfirmedEmail } from './emails.ts';
import { hasIdentity, identitiesOf, identityKeys } from './identities.ts';
import { wrongCode } from './one-time-codes.ts';
import { isSameEmail } from '#server/graph/email.ts';
import { updateEntity } from '#server/graph/evaluation/evaluate-entity.ts';
import { hiddenKeysOf, isNamed, keysOfName, nameOfPerson } from '#server/graph/person-names.ts';
import { keyedUpTo, putNameKey, refuseTakenName, removeNameKey } from './name-keys.ts';
import type { CacheKey } from '#server/graph/cache-key.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import type { SubjectProperty } from '#server/graph/rules/access-rules.ts';
import { assert, GraphError } from '#server/graph/errors.ts';
import { subjectEntity } from '#server/graph/rules/subject-entity.ts';
import { mayShareEmail, type Command, type PropertyChanges } from '#server/graph/evaluation/command.ts';
import { existingEntity, type EvaluationContext } from '#server/graph/evaluation/evaluation-context.ts';
import { Refusal } from '#server/graph/evaluation/refusal.ts';
import { KeysMissing, type GraphView } from '#server/graph/evaluation/graph-view.ts';
import type { GraphDraft } from '#server/graph/evaluation/graph-draft.ts';

type ChangeOfPerson = { readonly id: EntityId; readonly change: AccountChange };

const accountChange: ModuleOperation = {
  check: ({ id, change }, declarations) => {
    checkPeople([id], declarations);
    checkProperties(change as PropertyChanges, 'change');
  },
  evaluate: changeAccount,
};

export const accountOperations: Readonly<Record<string, ModuleOperation>> = {
  'change-account': accountChange,
  'accept-invitation': { ...accountChange, evaluate: acceptInvitation },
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
 * The command with the name that its person has now as its actor. Throws UNAUTHENTICATED if its session has ended, and FORBIDDEN
 * while the person must confirm their name. That is no outcome for the log, so the client can send the command again under the same key.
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
  if (mustConfirm(person, subject)) throw unconfirmedEmail();
  const name = nameOfPerson(person, subject);
  const strict = {
    entity: (id) => known(view.entity(id), { kind: 'entity', id }),
    unique: (type, key) => known(view.unique(type, key), { kind: 'unique', type, key }),
  } satisfies Partial<GraphView>;
  // Another entity may hold the key, if both had the value before the property became unique.
  return { ...command, actor: subjectEntity(strict, subject, name) === session.person ? name : null };
}

/** Unless they are renamed, the person keeps their version and `updatedAt`, so changes of the account and of the profile are never in each other's way. */
function changeAccount({ id, change }: ChangeOfPerson, context: EvaluationContext): void {
  const { draft } = context;
  const { property, type } = subjectOf(draft);
  const person = existingEntity(context, id, type);
  const account = changedAccount(currentAccount(person, subjectOf(draft)), change, draft.now);
  const { email, renames = false } = change;
  if (typeof email === 'string' && ![null, id].includes(emailHolder(draft, email))) throw takenEmail();
  putAccount(draft, person, account);
  if (!renames || typeof email !== 'string') return;
  const properties = { [property]: email };
  updateEntity({ kind: 'update-entity', id, expectedType: type, properties, ifVersion: null }, context);
}

/** Creates the account, unless the person has got one or another email address since the link was sent. */
function acceptInvitation(input: ChangeOfPerson, context: EvaluationContext): void {
  const email = invitedEmail(context.draft.entity(input.id), subjectOf(context.draft));
  if (email === null || !isSameEmail(input.change.email, email)) throw wrongCode();
  changeAccount(input, context);
}

/**
 * Refuses a new account, or a new name of one, that differs only by case from the name of another person. Where names are email addresses, that holds
 * for people without an account too. An operator can still give an account to anybody who is there. Called when everything else is evaluated.
 * `view`: the graph before.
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
  if (subject.isEmail) needNameKeys(draft, view, ids);
  for (const id of ids) {
    if (draft.view.hasCreated(id) && createdIn(id) < draft.index) endFormerSessions(draft, id);
    const [stored, now] = [draft.view.hasCreated(id) ? null : (view.entity(id) ?? null), draft.entity(id)];
    // The mark of a large deletion hides the account, whose keys stay until the person is removed.
    const before = stored !== null && now === null ? { ...stored, deletingKey: null } : stored;
    const [former, name] = [nameOfPerson(before, subject), nameOfPerson(now, subject)];
    followIdentities(draft, id, accountOf(before));
    if (before !== null && command?.skipsFunctions !== true) refuseRewrittenEmail(before, now, subject);
    dropFormerEmail(draft, id, former);
    followEmail(draft, id, accountOf(before));
    const account = accountOf(draft.entity(id) ?? before);
    // An invited person has no account, but must be found by their email address in any case.
    if ((account === null && !subject.isEmail) || name === former) continue;
    removeNameKey(draft, id, former, subject);
    if (now === null || name === null) continue;
    const keepsEmail = subject.isEmail && isNamed(before, name, subject);
    if (!keepsEmail)
      refuseTakenName(draft, now, { subject, mayShare: command?.operations.some(mayShareEmail) === true });
    putNameKey(draft, now, subject);
    if (account !== null && account.ownsKeysById !== true) putAccount(draft, now, { ...account, ownsKeysById: true });
  }
}

/** Asks for the keys of all changed names at once. Otherwise a batch would wait for each in turn. */
function needNameKeys(draft: GraphDraft, view: GraphView, ids: readonly EntityId[]): void {
  const subject = subjectOf(draft);
  const keys = ids.flatMap((id) => {
    const former = draft.view.hasCreated(id) ? null : nameOfPerson(view.entity(id) ?? null, subject);
    const name = nameOfPerson(draft.entity(id), subject);
    return name === former
      ? []
      : [...hiddenKeysOf(former, subject), ...(name === null ? [] : keysOfName(name, subject))];
  });
  draft.need(keys);
}

/**
 * Gives people the keys that they lack: that of their name if they were imported or stored by an earlier release, and that of their email address if they were
 * stored by 0.5.0 or earlier. Of several with the same email address, the oldest gets it. `upTo`: all people up to
 * this one have their keys afterwards; null if that is not known.
 */
function foldNames(
  { ids, upTo }: { readonly ids: readonly EntityId[]; readonly upTo: EntityId | null },
  { draft }: EvaluationContext,
): void {
  const subject = subjectOf(draft);
  draft.need(ids.map((id) => ({ kind: 'entity', id })));
  const people = ids.flatMap((id) => draft.entity(id) ?? []);
  const keys = people.flatMap((person) => hiddenKeysOf(nameOfPerson(person, subject), subject));
  draft.need(keys);
  draft.need(keys.flatMap(({ key, type }) => draft.unique(type, key) ?? []).map((id) => ({ kind: 'entity', id })));
  const confirmed = people.flatMap((person) => {
    const email = emailsOf(person, subject).confirmed;
    return typeof email === 'string' ? [{ id: person.id, email }] : [];
  });
  draft.need(confirmed.map(({ email }) => ({ kind: 'unique', type: emails, key: emailKey(email) })));
  for (const person of people) putNameKey(draft, person, subject);
  for (const { email, id } of confirmed)
    if (id < (emailHolder(draft, email) ?? Infinity)) draft.putKey(emails, emailKey(email), id);
  const { key, type } = keyedUpTo(subject);
  if (upTo !== null) draft.putKey(type, key, upTo);
}

/** For a deleted person who is brought back. Their one-time codes end with the sessions. */
function endFormerSessions(draft: GraphDraft, id: EntityId): void {
  const person = draft.entity(id);
  const account = accountOf(person);
  if (person !== null && account !== null)
    putAccount(draft, person, changedAccount(account, { session: draft.now }, draft.now));
}

/** An identity belongs to one account. `former`: the account before the command. */
function followIdentities(draft: GraphDraft, id: EntityId, former: Account | null): void {
  const account = accountOf(draft.entity(id));
  for (const { id: key } of identitiesOf(former))
    if (!hasIdentity(account, key) && draft.unique(identityKeys, key) === id) draft.removeKey(identityKeys, key);
  for (const { id: key } of identitiesOf(account)) {
    if (hasIdentity(former, key)) continue;
    const holder = draft.unique(identityKeys, key);
    if (
      holder !== null &&
      holder !== id &&
      !isDoomed(draft, holder) &&
      hasIdentity(accountOf(draft.entity(holder)), key)
    )
      throw new Refusal('CONFLICT', 'this identity already signs in to another account');
    draft.putKey(identityKeys, key, id);
  }
}

/** Refuses a confirmation whose email address a trigger has replaced. It would leave the account without a confirmed one. */
function refuseRewrittenEmail(before: Entity, now: Entity | null, subject: SubjectProperty): void {
  const email = accountOf(now)?.email ?? null;
  if (email === null || email === accountOf(before)?.email || hasConfirmed(now, email, subject)) return;
  const message = `the app stores ${email} as ${nameOfPerson(now, subject)}: use that address`;
  throw new Refusal('BAD_INPUT', message).about({ field: 'email' });
}

/** Where names are email addresses, a new name ends the former address and all mailed codes, whoever has written it. */
function dropFormerEmail(draft: GraphDraft, id: EntityId, formerName: string | null): void {
  const [person, subject] = [draft.entity(id), subjectOf(draft)];
  const account = subject.isEmail ? currentAccount(person, subject) : null;
  if (person === null || account === null) return;
  if (formerName !== null && !isSameEmail(nameOfPerson(person, subject), formerName))
    putAccount(draft, person, { ...account, pendingEmail: null, codes: [] });
  else if (account !== accountOf(person)) putAccount(draft, person, account);
}

/**
 * Keeps the key of a confirmed email address. A new account with the address of another one is refused; a person who is
 * brought back loses it. For stored data of 0.5.0: an account that shares its address gets the key with its first change
 * after that is free.
 */
function followEmail(draft: GraphDraft, id: EntityId, former: Account | null): void {
  const person = draft.entity(id);
  const account = accountOf(person);
  if (account === former) return;
  const email = emailsOf(person, subjectOf(draft)).confirmed;
  const [formerKey, key] = [former?.email ? emailKey(former.email) : null, email && emailKey(email)];
  if (formerKey !== null && formerKey !== key && draft.unique(emails, formerKey) === id)
    draft.removeKey(emails, formerKey);
  if (person === null || account === null || email === null || key === null) return;
  if (draft.unique(emails, key) === id) return;
  if ([null, id].includes(emailHolder(draft, email))) draft.putKey(emails, key, id);
  else if (createdIn(id) === draft.index) throw takenEmail();
  else if (former === null) putAccount(draft, person, { ...account, email: null });
}

/** The person to whom a key of an email address leads, if they still have it. */
function emailHolder(draft: GraphDraft, email: string): EntityId | null {
  const ids = emailKeys(email).flatMap((key) => draft.unique(emails, key) ?? []);
  return ids.find((id) => !isDoomed(draft, id) && hasConfirmed(draft.entity(id), email, subjectOf(draft))) ?? null;
}

function takenEmail(): Refusal {
  return new Refusal('CONFLICT', 'another account has confirmed this address').about({ field: 'email' });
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
