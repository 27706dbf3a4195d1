/** The resolvers of accounts (`schema.ts`). */
import { besideApp } from '#server/declarations/later-files.ts';
import { personOperations } from '#server/declarations/typed/entity-operations.ts';
import type { KnownDefinitions } from '#server/declarations/typed/known-definitions.ts';
import { withTraits, forOperators } from '#server/gateway/resolvers/resolver.ts';
import { assert, GraphError } from '#server/graph/errors.ts';
import type { PropertyChanges } from '#server/graph/evaluation/command.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { storedCommand, type OperationContext } from '#server/gateway/context/operation-context.ts';
import { allOf, andThen } from '#server/gateway/context/maybe-promise.ts';
import { boundedList } from '#server/gateway/resolvers/arguments.ts';
import { decodeGlobalId } from '#server/graph/opaque-text.ts';
import { accountOf } from './account.ts';
import type { Caller } from './account-writer.ts';
import { typeNamed } from '#server/graph/schema-names.ts';
import { Accounts, type Proof } from './accounts.ts';
import type { OpenIdAnswer } from './open-id.ts';
import type { SignedIn } from './sessions.ts';
import { entityByKey } from '#server/gateway/resolvers/queries.ts';
import { payloadEntity } from '#server/gateway/resolvers/graph-mutation.ts';
import type { FieldResolvers, Resolver, ResolverMap, ReadInput } from '#server/gateway/resolvers/resolver.ts';

interface Password {
  readonly password: string;
}

interface PasskeySite {
  readonly site: string;
  readonly password?: string | null;
}

interface OpenIdPage {
  readonly returnTo: string;
  readonly password?: string | null;
}

interface PasskeyAnswer {
  readonly answer: unknown;
}

/** `mutations`: the resolvers of the other mutations. Empty if the schema has no accounts. */
export function accountResolvers(known: KnownDefinitions, mutations: FieldResolvers): ResolverMap {
  const person = personOperations(known);
  const resolver = person && mutations[person.create];
  const create = resolver?.readInput;
  if (create === undefined || known.field('Mutation', 'signUp') === undefined) return {};
  return {
    Query: { me: (_, _args, context) => personOf(context), ...besideApp(known, 'Query', { myEmail, rolesOfAccounts }) },
    Mutation: {
      ...besideApp(known, 'Mutation', { ...linkMutations, deleteAccount }),
      ...besideApp(known, 'Mutation', { ...openIdMutations, signUpWithOpenId: forVisitors(signUpWith(create)) }),
      signUp: forVisitors(signUpWith(create)),
      signIn: forVisitors(
        accountMutation((accounts, caller, { name, password }: Password & { readonly name: string }) =>
          accounts.signIn(caller, name, password),
        ),
      ),
      renewSession: forVisitors(
        accountMutation(({ sessions }, _caller, { renewal }: { readonly renewal: string }) => sessions.renew(renewal)),
      ),
      changePassword: accountMutation((accounts, caller, args: Password & { readonly next: string }) =>
        accounts.changePassword(caller, args),
      ),
      signOutEverywhere: accountMutation((accounts, caller) => accounts.signOutEverywhere(caller)),
      passkeyOptions: forVisitors(
        accountMutation((accounts, caller, { password = null, site }: PasskeySite) =>
          accounts.passkeyOptions(caller, site, password),
        ),
      ),
      signInWithPasskey: forVisitors(
        accountMutation((accounts, caller, { answer }: PasskeyAnswer) => accounts.signInWithPasskey(caller, answer)),
      ),
      addPasskey: accountMutation((accounts, caller, { answer }: PasskeyAnswer) => accounts.addPasskey(caller, answer)),
      removePasskeys: accountMutation((accounts, caller) => accounts.removePasskeys(caller)),
      setAccount: withTraits(
        forOperators,
        accountMutation((accounts, caller, args: Parameters<Accounts['setAccount']>[1]) =>
          accounts.setAccount(caller, args),
        ),
      ),
    },
    AccountSession: {
      person: (session: SignedIn, args, context, info) => {
        context.readAs(session);
        return payloadEntity('person')(session, args, context, info);
      },
    },
  };
}

const myEmail: Resolver = (_, _args, context, info) =>
  context.once(info, () => accountsOf(context).emailOf(callerOf(context)));

const rolesOfAccounts: Resolver = (_, { people }: { readonly people: readonly string[] }, { isBound, reader }) => {
  if (isBound) throw new GraphError('FORBIDDEN', 'only operators see who has an account');
  const ids = boundedList(people, 'people').map((text) => decodeGlobalId(text, 'people').id);
  return andThen(allOf(ids.map((id) => reader.entity(id))), (all) =>
    all.map(accountOf).map((account) => account && (account.operates ? 'operate' : 'write')),
  );
};

const deleteAccount: Resolver = (
  _,
  { along, ...proof }: Proof & { readonly along?: readonly string[] | null },
  context,
  info,
) =>
  context.once(info, async () => {
    const types = [...new Set(along)].map((name) => {
      const declared = typeNamed(context.declarations.associations, name);
      if (declared) return declared.type;
      throw new GraphError('BAD_INPUT', `along: there is no association type ${name.slice(0, 200)}`);
    });
    await accountsOf(context).deleteAccount(callerOf(context), proof, types);
    return true;
  });

const linkMutations: FieldResolvers = {
  requestEmailConfirmation: accountMutation((accounts, caller, args: Password & { readonly email: string }) =>
    accounts.requestEmailConfirmation(caller, args),
  ),
  confirmEmail: accountMutation((accounts, caller, { code }: { readonly code: string }) =>
    accounts.confirmEmail(caller, code),
  ),
  requestPasswordReset: forVisitors(
    accountMutation(({ links }, caller, { name }: { readonly name: string }) => links.requestReset(caller, name)),
  ),
  resetPassword: forVisitors(
    accountMutation(({ links }, caller, args: Password & { readonly code: string }) => links.reset(caller, args)),
  ),
};

const openIdMutations: FieldResolvers = {
  openIdRequest: forVisitors(
    accountMutation((accounts, caller, { password = null, returnTo }: OpenIdPage) =>
      accounts.openIdRequest(caller, returnTo, password),
    ),
  ),
  signInWithOpenId: forVisitors(
    accountMutation((accounts, caller, args: OpenIdAnswer) => accounts.signInWithOpenId(caller, args)),
  ),
  addOpenId: accountMutation((accounts, caller, args: OpenIdAnswer) => accounts.addOpenId(caller, args)),
  removeOpenId: accountMutation((accounts, caller, { password }: Password) => accounts.removeOpenId(caller, password)),
};

/** Declared as a method, like `Resolver`, so that TypeScript lets each mutation declare its arguments. */
type Act = { act(accounts: Accounts, caller: Caller, args: unknown): Promise<object | void> }['act'];

/** A mutation without a result answers true. */
function accountMutation(act: Act): Resolver {
  return (_, args, context, info) =>
    context.once(info, async () => (await act(accountsOf(context), callerOf(context), args)) ?? true);
}

/** `read`: reads the input of the mutation that creates a person. */
function signUpWith(read: ReadInput): Resolver {
  return (
    _,
    { input, ...proof }: (Password | { readonly ticket: string }) & { readonly input: object },
    context,
    info,
  ) =>
    context.once(info, async () => {
      const { declarations } = context;
      const { operations } = read(input, declarations);
      const [first, ...others] = storedCommand({ operations }, declarations).operations;
      if (first?.kind !== 'create-entity') throw new GraphError('BAD_INPUT', 'the input creates nobody');
      const create = async (properties: PropertyChanges, actor: string): Promise<EntityId> => {
        // For mixed nodes of 0.2.1: such a leader would not give an identity its key.
        const upgrade = 'ticket' in proof && ({ needsUpgrade: true } as const);
        const command = { operations: [{ ...first, properties }, ...others], actor, ...upgrade };
        const id = (await context.mutate(info, command, null)).results[0]?.id ?? null;
        assert(id !== null, 'the result of a creation has an id');
        return id;
      };
      const [accounts, caller, given] = [
        accountsOf(context),
        callerOf(context),
        { ...proof, properties: first.properties },
      ];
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
  const caller = callerOf(context);
  if (caller.session !== null) return reader.entity(caller.session.person);
  const property = declarations.rules?.subject ?? null;
  return caller.subject === null || property === null ? null : entityByKey(context, property.space, caller.subject);
}
