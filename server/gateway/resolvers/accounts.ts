/** The resolvers of accounts (`schema/typed/accounts.ts`). */
import type { KnownDefinitions } from '#schema/typed/known-definitions.ts';
import { personOperations } from '#schema/typed/accounts.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { OperationContext } from '../context/operation-context.ts';
import type { AccountChanges, SignedIn } from '../accounts/accounts.ts';
import { entityByKey } from './queries.ts';
import { inputReaderOf, payloadEntity } from './mutations.ts';
import type { FieldResolvers, Resolver, ResolverMap } from './resolver.ts';

interface Credentials {
  readonly name: string;
  readonly password: string;
}

interface PasskeyPlace {
  readonly site: string;
  readonly password?: string | null;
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
      signIn: (_, { name, password }: Credentials, context, info) =>
        context.once(info, () => context.accounts.signIn(name, password, context.client)),
      renewSession: (_, { renewal }: { readonly renewal: string }, context, info) =>
        context.once(info, () => context.accounts.renew(renewal)),
      changePassword: (_, { password, next }: { readonly password: string; readonly next: string }, context, info) =>
        context.once(info, async (): Promise<SignedIn> => {
          const name = ownName(context);
          const { accounts, client } = context;
          await accounts.personWith(name, password, client);
          const change = await accounts.changed(name, { password: next });
          await context.mutate(info, { operations: [change] }, null);
          return accounts.signedIn(await existing(context, name));
        }),
      signOutEverywhere: (_, _args, context, info) =>
        context.once(info, async () => {
          const change = await context.accounts.changed(ownName(context), {});
          await context.mutate(info, { operations: [change] }, null);
          return true;
        }),
      passkeyOptions: (_, { password, site }: PasskeyPlace, context, info) =>
        context.once(info, () => {
          const { accounts, client } = context;
          if (typeof password !== 'string') return accounts.passkeyOptions(site);
          return accounts.newPasskeyOptions(site, ownName(context), password, client);
        }),
      signInWithPasskey: (_, { answer }: { readonly answer: unknown }, context, info) =>
        context.once(info, () => context.accounts.signInWithPasskey(answer, context.client)),
      addPasskey: (_, { answer }: { readonly answer: unknown }, context, info) =>
        context.once(info, async () => {
          const change = await context.accounts.passkeyAdded(ownName(context), answer);
          await context.mutate(info, { operations: [change] }, null);
          return true;
        }),
      removePasskeys: (_, _args, context, info) =>
        context.once(info, async () => {
          const change = await context.accounts.passkeysRemoved(ownName(context));
          await context.mutate(info, { operations: [change] }, null);
          return true;
        }),
      setAccount: (_, { name, ...changes }: AccountChanges & { readonly name: string }, context, info) =>
        context.once(info, async () => {
          // The passkeys may be those of somebody who has stolen the account.
          const passkeys = typeof changes.password === 'string' ? { passkeys: [] } : {};
          const change = await context.accounts.changed(name, { ...changes, ...passkeys });
          await context.mutate(info, { operations: [change] }, null);
          return true;
        }),
    },
    AccountSession: {
      person: (session: SignedIn, args, context, info) => {
        context.readAs(session.name);
        return payloadEntity('person')(session, args, context, info);
      },
    },
  };
}

/** `create`: reads the input of the mutation that creates a person. */
function signUpWith(create: NonNullable<ReturnType<typeof inputReaderOf>>): Resolver {
  return (_, { input, password }: { readonly input: object; readonly password: string }, context, info) =>
    context.once(info, async () => {
      const { accounts, declarations } = context;
      const { operations } = create(input, declarations);
      const [first, ...others] = operations;
      if (first?.kind !== 'create-entity') throw new GraphError('BAD_INPUT', 'the input creates nobody');
      const name = accounts.nameIn(first.properties);
      const properties = await accounts.withAccount(first.properties, password);
      try {
        await context.mutate(info, { operations: [{ ...first, properties }, ...others], actor: name }, null);
      } catch (error) {
        // The client has sent this before, and lost the answer.
        const isRepeated = error instanceof GraphError && ['CONFLICT', 'IDEMPOTENCY_MISMATCH'].includes(error.code);
        const known = isRepeated ? await accounts.signIn(name, password, context.client).catch(() => null) : null;
        if (known === null) throw error;
        return known;
      }
      return accounts.signedIn(await existing(context, name));
    });
}

async function existing({ accounts }: OperationContext, name: string) {
  const person = await accounts.personNamed(name);
  if (person === null) throw new GraphError('NOT_FOUND', `there is no ${name} any more`);
  return person;
}

function ownName({ subject }: OperationContext): string {
  if (subject === null) throw new GraphError('UNAUTHENTICATED', 'sign in first');
  return subject;
}

function personOf(context: OperationContext) {
  const { subject, declarations } = context;
  const property = declarations.rules?.subject ?? null;
  return subject === null || property === null ? null : entityByKey(context, property.space, subject);
}
