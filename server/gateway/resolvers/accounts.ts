/** The resolvers of accounts (`server/declarations/typed/accounts.ts`). */
import type { KnownDefinitions } from '#server/declarations/typed/known-definitions.ts';
import { personOperations } from '#server/declarations/typed/accounts.ts';
import { assert, GraphError } from '#server/graph/errors.ts';
import { storedCommand, type OperationContext } from '../context/operation-context.ts';
import type { Accounts, Caller } from '../accounts/accounts.ts';
import type { SignedIn } from '../accounts/sessions.ts';
import { entityByKey } from './queries.ts';
import { inputReaderOf, payloadEntity, type ReadInput } from './mutations.ts';
import type { FieldResolvers, Resolver, ResolverMap } from './resolver.ts';

interface Password {
  readonly password: string;
}

interface PasskeyPlace {
  readonly site: string;
  readonly password?: string | null;
}

interface PasskeyAnswer {
  readonly answer: unknown;
}

/** `mutations`: the resolvers of the other mutations. Empty if the schema has no accounts. */
export function accountResolvers(known: KnownDefinitions, mutations: FieldResolvers): ResolverMap {
  const person = personOperations(known);
  const resolver = person && mutations[person.create];
  const create = resolver && inputReaderOf(resolver);
  if (create === undefined || known.field('Mutation', 'signUp') === undefined) return {};
  return {
    Query: { me: (_, _args, context) => personOf(context) },
    Mutation: {
      signUp: signUpWith(create),
      signIn: accountMutation((accounts, caller, { name, password }: Password & { readonly name: string }) =>
        accounts.signIn(caller, name, password),
      ),
      renewSession: accountMutation(({ sessions }, _caller, { renewal }: { readonly renewal: string }) =>
        sessions.renew(renewal),
      ),
      changePassword: accountMutation((accounts, caller, args: Password & { readonly next: string }) =>
        accounts.changePassword(caller, args),
      ),
      signOutEverywhere: accountMutation((accounts, caller) => accounts.signOutEverywhere(caller)),
      passkeyOptions: accountMutation((accounts, caller, { password = null, site }: PasskeyPlace) =>
        accounts.passkeyOptions(caller, site, password),
      ),
      signInWithPasskey: accountMutation((accounts, caller, { answer }: PasskeyAnswer) =>
        accounts.signInWithPasskey(caller, answer),
      ),
      addPasskey: accountMutation((accounts, caller, { answer }: PasskeyAnswer) => accounts.addPasskey(caller, answer)),
      removePasskeys: accountMutation((accounts, caller) => accounts.removePasskeys(caller)),
      setAccount: accountMutation((accounts, caller, args: Parameters<Accounts['setAccount']>[1]) =>
        accounts.setAccount(caller, args),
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

/** Declared as a method, like `Resolver`, so that TypeScript lets each mutation declare its arguments. */
type Act = { act(accounts: Accounts, caller: Caller, args: unknown): Promise<object | void> }['act'];

/** A mutation without a result answers true. */
function accountMutation(act: Act): Resolver {
  return (_, args, context, info) =>
    context.once(info, async () => (await act(context.accounts, context.caller, args)) ?? true);
}

/** `read`: reads the input of the mutation that creates a person. */
function signUpWith(read: ReadInput): Resolver {
  return (_, { input, password }: Password & { readonly input: object }, context, info) =>
    context.once(info, async () => {
      const { accounts, caller, declarations } = context;
      const { operations } = read(input, declarations);
      const [first, ...others] = storedCommand({ operations }, declarations).operations;
      if (first?.kind !== 'create-entity') throw new GraphError('BAD_INPUT', 'the input creates nobody');
      return accounts.signUp(caller, { password, properties: first.properties }, async (properties, actor) => {
        const command = { operations: [{ ...first, properties }, ...others], actor };
        const id = (await context.mutate(info, command, null)).results[0]?.id ?? null;
        assert(id !== null, 'the result of a creation has an id');
        return id;
      });
    });
}

function personOf(context: OperationContext) {
  const { caller, declarations, reader } = context;
  if (caller.session !== null) return reader.entity(caller.session.person);
  const property = declarations.rules?.subject ?? null;
  return caller.subject === null || property === null ? null : entityByKey(context, property.space, caller.subject);
}
