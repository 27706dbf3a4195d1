/** The resolvers of accounts (`schema.ts`). */
import { besideApp } from '#server/declarations/later-files.ts';
import { personOperations } from '#server/declarations/typed/entity-operations.ts';
import type { KnownDefinitions } from '#server/declarations/typed/known-definitions.ts';
import { isAsync } from '#server/gateway/resolvers/function-calls.ts';
import { joined, withTraits, forOperators } from '#server/gateway/resolvers/resolver.ts';
import { assert, GraphError } from '#server/graph/errors.ts';
import { errorOfInput } from '#server/graph/evaluation/operation-prefix.ts';
import { hashCommand, type PropertyChanges } from '#server/graph/evaluation/command.ts';
import { canonicalJson } from '#server/graph/json.ts';
import type { SubjectProperty } from '#server/graph/rules/access-rules.ts';
import { storedCommand, type OperationContext } from '#server/gateway/operation/operation-context.ts';
import { allOf, andThen, type MaybePromise } from '#server/gateway/context/maybe-promise.ts';
import { boundedList } from '#server/gateway/resolvers/arguments.ts';
import { decodeGlobalId } from '#server/graph/opaque-text.ts';
import { accountOf } from './account.ts';
import { mustConfirm } from './emails.ts';
import { personNamed, personWithEmail } from './people.ts';
import type { Entity } from '#server/graph/entity.ts';
import type { Caller, Idempotency } from './account-writer.ts';
import { listsAlong } from './lists-along.ts';
import { Accounts, type Created, type Given, type Proof } from './accounts.ts';
import type { SignedIn } from './sessions.ts';
import type { LinkRequest } from './sign-in-links.ts';
import { entityByKey } from '#server/gateway/resolvers/queries.ts';
import type {
  FieldInfo,
  FieldResolvers,
  Resolver,
  ResolverMap,
  ReadInput,
} from '#server/gateway/resolvers/resolver.ts';

type PeopleIds = Given<'people', readonly string[]>;

/** `mutations`: the resolvers of the other mutations. Empty if the schema has no accounts. */
export function accountResolvers(known: KnownDefinitions, mutations: FieldResolvers): ResolverMap {
  const person = personOperations(known);
  const resolver = person && mutations[person.create];
  const create = resolver?.readInput;
  if (!person || create === undefined || known.field('Mutation', 'signUp') === undefined) return {};
  const resolvers = besideApp<Resolver>(known, {
    Query: { ...ownQueries, ...operatorQueries },
    Mutation: {
      ...accountMutations,
      deleteAccount,
      signUp: forVisitors(signUpWith(create)),
      signUpWithOpenId: forVisitors(signUpWith(create)),
      signUpWithLink: forVisitors(signUpWith(create)),
      describeAccountLink: forVisitors(
        accountMutation((accounts, _caller, { code }: Given<'code'>) =>
          accounts.describeLink(code, known, person.createInput),
        ),
      ),
    },
    AccountSession: {
      person: ({ name, person: id }: SignedIn, _args, context) =>
        andThen(context.unfiltered.entity(id), (found) => {
          const subject = context.declarations.rules?.subject;
          const isNobody = found === null || !subject || mustConfirm(found, subject);
          context.readAs(isNobody ? { subject: null } : { subject: name, person: id });
          return context.reader.entity(id);
        }),
    },
  });
  // An app may declare `me` and leave the answer to the accounts.
  const me = known.field('Query', 'me');
  return me && isAsync(me) ? resolvers : joined(resolvers, { Query: { me: (_, _args, context) => personOf(context) } });
}

const ownQueries: FieldResolvers = {
  myEmail: ofOwnAccount('email'),
  myAccountHasPassword: ofOwnAccount('hasPassword'),
  myOpenIdProviders: ofOwnAccount('providers'),
  openIdProviders: (_, _args, context) => context.moduleService(Accounts)?.providers ?? [],
};

function ofOwnAccount(member: 'email' | 'hasPassword' | 'providers'): Resolver {
  return (_, _args, context, info) =>
    context.once(info, async () => {
      const { actor, session = null } = context.request;
      return (await accountsOf(context).ownState({ session, subject: actor?.subject ?? null }))?.[member] ?? null;
    });
}

const operatorQueries: FieldResolvers = {
  rolesOfAccounts: (_, args: PeopleIds, context) =>
    andThen(peopleIn(args, context), (all) =>
      all.map(accountOf).map((account) => account && (account.operates ? 'operate' : 'write')),
    ),
  accountsOfPeople: (_, args: PeopleIds, context) =>
    andThen(peopleIn(args, context), (all) => all.map((person) => accountsOf(context).stateOf(person))),
  accountWithEmail: (_, { email }: { readonly email: string }, context) =>
    stateOfFound(context, (subject) => personWithEmail(context.reader, email, subject)),
  accountWithName: (_, { name }: { readonly name: string }, context) =>
    stateOfFound(context, (subject) => personNamed(context.reader, name, { subject, isAnyCase: true })),
};

function stateOfFound(context: OperationContext, find: (subject: SubjectProperty) => MaybePromise<Entity | null>) {
  refuseRestricted(context);
  const subject = context.declarations.rules?.subject;
  return subject ? andThen(find(subject), (person) => accountsOf(context).stateOf(person)) : null;
}

function peopleIn({ people }: PeopleIds, context: OperationContext): MaybePromise<readonly (Entity | null)[]> {
  refuseRestricted(context);
  const ids = boundedList(people, 'people').map((text) => decodeGlobalId(text, 'people').id);
  return allOf(ids.map((id) => context.reader.entity(id)));
}

function refuseRestricted({ isRestricted }: OperationContext): void {
  if (isRestricted) throw new GraphError('FORBIDDEN', 'only operators see who has an account');
}

const deleteAccount: Resolver = (
  _,
  { along, ...proof }: Proof & { readonly along?: readonly string[] | null },
  context,
  info,
) =>
  context.once(info, async () => {
    const types = listsAlong(context.declarations, along ?? []);
    const caller = { ...callerOf(context), idempotency: idempotencyOf({}, context, info) };
    await accountsOf(context).deleteAccount(caller, proof, types);
    return true;
  });

const accountMutations: FieldResolvers = {
  signIn: forVisitors(accountMutation(method('signIn'))),
  renewSession: forVisitors(
    accountMutation(({ sessions }, _caller, { renewal }: Given<'renewal'>) => sessions.renew(renewal)),
  ),
  changePassword: accountMutation(method('changePassword')),
  signOut: forVisitors(accountChange(method('signOut'))),
  signOutEverywhere: accountChange(method('signOutEverywhere')),
  setAccount: withTraits(forOperators, accountChange(method('setAccount'))),
  passkeyOptions: forVisitors(accountMutation(method('passkeyOptions'))),
  signInWithPasskey: forVisitors(accountMutation(method('signInWithPasskey'))),
  addPasskey: accountChange(method('addPasskey')),
  removePasskeys: accountChange(method('removePasskeys')),
  openIdRequest: forVisitors(accountMutation(method('openIdRequest'))),
  signInWithOpenId: forVisitors(accountMutation(method('signInWithOpenId'))),
  addOpenId: accountChange(method('addOpenId')),
  removeOpenId: accountChange(method('removeOpenId')),
  requestEmailConfirmation: accountChange(method('requestEmailConfirmation')),
  confirmEmail: forVisitors(accountChange(method('confirmEmail'))),
  resetPassword: forVisitors(accountMutation(method('resetPassword'))),
  requestPasswordReset: forVisitors(
    accountChange(({ links }, caller, { name }: Given<'name'>) => links.requestReset(caller, name)),
  ),
  requestSignInLink: forVisitors(
    accountChange(({ signInLinks }, caller, args: LinkRequest) => signInLinks.request(caller, args)),
  ),
  signInWithLink: forVisitors(
    accountMutation(async ({ sessions, signInLinks }, caller, { code }: Given<'code'>) =>
      sessions.begin(await signInLinks.use(caller, code)),
    ),
  ),
};

/** Declared as a method, like `Resolver`, so that TypeScript lets each mutation declare its arguments. */
type Act<Result> = { act(accounts: Accounts, caller: Caller, args: unknown): Promise<Result> }['act'];

type Method<Result> = { call(caller: Caller, args: unknown): Promise<Result> }['call'];

/** Passes the caller and the arguments to this method of `Accounts`. */
function method<Name extends keyof Accounts>(name: Name) {
  return <Result>(accounts: Record<Name, Method<Result>>, caller: Caller, args: unknown) =>
    accounts[name](caller, args);
}

function accountMutation(act: Act<object | true>): Resolver {
  return (_, args: PropertyChanges, context, info) =>
    context.once(info, async () =>
      act(accountsOf(context), { ...callerOf(context), idempotency: idempotencyOf(args, context, info) }, args),
    );
}

/** A mutation that answers true once its change is committed, by this attempt or an earlier one. */
function accountChange(act: Act<void>): Resolver {
  return accountMutation(async (accounts, caller, args) => {
    await act(accounts, caller, args).catch((error: unknown) => accounts.throwUnlessDone(caller, error));
    return true;
  });
}

function idempotencyOf(
  { password, next: _next, ...args }: PropertyChanges,
  context: OperationContext,
  info: FieldInfo,
): Idempotency | undefined {
  const key = context.idempotencyKeyOf(info, null);
  if (key === null) return undefined;
  const { owner } = context;
  return {
    key,
    owner,
    intent: canonicalJson([owner, info.fieldNodes[0]?.name.value ?? null, args, typeof password === 'string']),
  };
}

/** `read`: reads the input of the mutation that creates a person. */
function signUpWith(read: ReadInput): Resolver {
  return (
    _,
    { input, ...proof }: (Given<'password'> | Given<'code'> | Given<'ticket'>) & Given<'input', object>,
    context,
    info,
  ) =>
    context.once(info, async () => {
      const { declarations } = context;
      const { operations } = read(input, declarations);
      const [first, ...others] = storedCommand({ operations }, declarations).operations;
      if (first?.kind !== 'create-entity') throw new GraphError('BAD_INPUT', 'the input creates nobody');
      const create = async (properties: PropertyChanges, actor: string): Promise<Created> => {
        // The hash of the password differs in each attempt, so it is no part of the intent.
        const ticket = 'ticket' in proof ? proof.ticket : null;
        const intent = ['code' in proof ? proof.code : ticket, hashCommand({ operations })];
        const command = { operations: [{ ...first, properties }, ...others], actor, intent };
        const { commit, results } = await context.mutate(info, command, null).catch((error: unknown) => {
          throw errorOfInput(error);
        });
        const id = results[0]?.id ?? null;
        assert(id !== null, 'the result of a creation has an id');
        return { person: id, replayed: commit.replayed };
      };
      const [accounts, caller, given] = [
        accountsOf(context),
        callerOf(context),
        { ...proof, properties: first.properties },
      ];
      if ('code' in given) return accounts.signUpWithLink(caller, given, create);
      return 'ticket' in given
        ? accounts.signUpWithOpenId(caller, given, create)
        : accounts.signUp(caller, given, create);
    });
}

/** A mutation with which a client begins or goes on to act as a person. */
function forVisitors(resolver: Resolver): Resolver {
  return withTraits({ role: 'read' }, resolver);
}

function accountsOf(context: OperationContext): Accounts {
  const accounts = context.moduleService(Accounts);
  if (accounts !== null) return accounts;
  throw new GraphError('BAD_INPUT', 'this graph has no port, so nobody can sign in: act as a person instead');
}

function callerOf({ request }: OperationContext): Caller {
  const {
    actor,
    address = 'unknown',
    origin = null,
    requestId,
    session = null,
    subject = null,
    traceparent = null,
  } = request;
  return { address, origin, session, subject, isOperator: actor === undefined, requestId, traceparent };
}

function personOf(context: OperationContext) {
  const { declarations, reader } = context;
  const { unconfirmed, person = unconfirmed, subject } = context.client;
  if (person !== undefined) return reader.entity(person);
  const property = declarations.rules?.subject ?? null;
  return subject === null || property === null ? null : entityByKey(context, property.space, subject);
}
