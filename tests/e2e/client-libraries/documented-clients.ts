import { mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ApolloClient, type ApolloLink, gql, InMemoryCache } from '@apollo/client';
import { Defer20220824Handler } from '@apollo/client/incremental';
import { cacheExchange, Client as UrqlClient, type Exchange } from '@urql/core';
import type { Client as StreamClient } from 'graphql-sse';
import type { Client as SocketClient } from 'graphql-ws';
import { commitMutation, Environment, type Network, RecordSource, requestSubscription, Store } from 'relay-runtime';
import { connect, type Client } from '#server/client/client.ts';
import { codeBlocks } from '#tests/support/docs-blocks.ts';
import { plainClients } from './plain-clients.ts';
import type { ProxiedCluster } from './proxied-cluster.ts';
import { compileForRelay } from './relay-artefacts.ts';

export interface ClientLibraries {
  /** With the expressions of docs/reference/clients.md. */
  readonly apollo: ApolloClient;
  readonly urql: UrqlClient;
  readonly relay: Environment;
  /** Without our client, as programs in other languages connect. */
  readonly live: SocketClient;
  readonly sse: StreamClient;
  readonly relayDocument: ReturnType<typeof compileForRelay>;
}

export async function clientLibraries({ url, token, folder }: ProxiedCluster): Promise<ClientLibraries> {
  const graph = connect([url], { token: () => token() });
  const expressions = documentedExpressions(folder);
  const link = await expressions.load<ApolloLink>('Apollo Client', graph);
  const exchange = await expressions.load<Exchange>('urql', graph);
  const network = await expressions.load<ReturnType<typeof Network.create>>('Relay', graph);
  return {
    apollo: new ApolloClient({ cache: new InMemoryCache(), incrementalHandler: new Defer20220824Handler(), link }),
    urql: new UrqlClient({ url, preferGetMethod: false, exchanges: [cacheExchange, exchange] }),
    relay: new Environment({ network, store: new Store(new RecordSource()) }),
    ...plainClients({ url, token }),
    relayDocument: compileForRelay(folder),
  };
}

/** What the expressions of docs/reference/clients.md import, by the first words of the comment above each. */
const imports = {
  'Apollo Client': "import { ApolloLink, Observable } from '@apollo/client';",
  urql: "import { subscriptionExchange } from '@urql/core'; import { urqlTransport } from '#server/client/client.ts';",
  Relay: "import { Network, Observable } from 'relay-runtime';",
} as const;

/** Writes these expressions as modules into a folder of the project, where they find the installed packages. */
function documentedExpressions(folder: string): {
  readonly load: <Value>(library: keyof typeof imports, graph: Client) => Promise<Value>;
} {
  const page = resolve(import.meta.dirname, '../../../docs/reference/clients.md');
  const [block] = codeBlocks(page, { chapter: 'Apollo Client, urql, Relay', language: 'js' });
  const parts = (block?.text ?? '').split(/^\/\/ /m);
  return {
    load: async <Value>(library: keyof typeof imports, graph: Client) => {
      const text = parts.find((part) => part.startsWith(library)) ?? '';
      const name = [...text.matchAll(/^const (\w+)/gm)].at(-1)?.[1];
      const file = join(folder, `${library.replace(' ', '-')}.js`);
      mkdirSync(folder, { recursive: true });
      writeFileSync(file, `${imports[library]}\nexport const create = (graph) => {\n// ${text}\nreturn ${name};\n};\n`);
      const module = (await import(pathToFileURL(file).href)) as { readonly create: (graph: Client) => Value };
      return module.create(graph);
    },
  };
}

export interface StatusInput {
  readonly author: string;
  readonly text: string;
}

export const postStatus = 'mutation ($input: PostStatusInput!) { postStatus(input: $input) { status { text } } }';

/** By library, a function that posts a status. It rejects if the client gives up. */
export async function postingBy(
  clients: ClientLibraries,
): Promise<ReadonlyMap<string, (input: StatusInput) => Promise<unknown>>> {
  const { apollo, urql, relay, relayDocument } = clients;
  const mutation = await relayDocument('pagePostMutation');
  return new Map([
    ['Apollo Client', (input) => apollo.mutate({ mutation: gql(postStatus), variables: { input } })],
    [
      'urql',
      async (input) => {
        const { error } = await urql.mutation(postStatus, { input }).toPromise();
        if (error) throw error;
      },
    ],
    [
      'Relay',
      (input) =>
        new Promise((resolve, reject) => {
          const onCompleted = (_: unknown, errors: unknown): void =>
            errors ? reject(new Error(JSON.stringify(errors))) : resolve(null);
          commitMutation(relay, { mutation, variables: { input }, onCompleted, onError: reject });
        }),
    ],
  ]);
}

interface StatusEvent {
  readonly associationsChanged: { readonly association: { readonly to: { readonly text: string } } | null };
}

const statuses = `subscription ($authors: [ID!]!, $fromCommit: LogIndex) {
  associationsChanged(from: $authors, types: ["posted"], fromCommit: $fromCommit) {
    association { to { ... on Status { text } } }
    commit { index }
  }
}`;

export interface Followers {
  /** By library, the texts that it has received so far. */
  readonly received: ReadonlyMap<string, readonly string[]>;
  readonly stop: () => void;
}

/** Subscribes to the statuses of these authors with every library. */
export async function followWithAll(
  clients: ClientLibraries,
  variables: { readonly authors: readonly string[]; readonly fromCommit: string },
): Promise<Followers> {
  const { apollo, urql, relay, relayDocument, live, sse } = clients;
  const received = new Map<string, string[]>();
  const listener = (library: string): ((event: unknown) => void) => {
    const texts: string[] = [];
    received.set(library, texts);
    return (event) => {
      const { association } = (event as StatusEvent | null | undefined)?.associationsChanged ?? {};
      texts.push(association?.to.text ?? `nothing: ${JSON.stringify(event)}`);
    };
  };
  const failing = (texts: (event: unknown) => void) => ({ error: texts, complete: () => texts('the end') });

  const byApollo = listener('Apollo Client');
  const ofApollo = apollo
    .subscribe({ query: gql(statuses), variables })
    .subscribe({ next: ({ data, error }) => byApollo(data ?? error), ...failing(byApollo) });
  const byUrql = listener('urql');
  const ofUrql = urql.subscription(statuses, variables).subscribe(({ data, error }) => byUrql(data ?? error));
  const byRelay = listener('Relay');
  const subscription = await relayDocument('pageStatusesSubscription');
  const ofRelay = requestSubscription(relay, {
    subscription,
    variables,
    onNext: byRelay,
    onError: byRelay,
    onCompleted: () => byRelay('the end'),
  });
  const others = (
    [
      ['graphql-ws', live],
      ['graphql-sse', sse],
    ] as const
  ).map(([library, client]) => {
    const next = listener(library);
    return client.subscribe({ query: statuses, variables }, { next: ({ data }) => next(data), ...failing(next) });
  });
  const stop = (): void => {
    ofApollo.unsubscribe();
    ofUrql.unsubscribe();
    ofRelay.dispose();
    for (const end of others) end();
  };
  return { received, stop };
}
