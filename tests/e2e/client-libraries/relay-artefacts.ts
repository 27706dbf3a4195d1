import { execFileSync } from 'node:child_process';
import { globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { GraphQLTaggedNode } from 'relay-runtime';

const schema = resolve(import.meta.dirname, '../../../schema/generated/schema.graphql');
/** The compiler must have the version of the runtime. It takes 118 MB, so this test downloads it instead of depending on it. */
const { version } = JSON.parse(
  readFileSync(fileURLToPath(import.meta.resolve('relay-runtime/package.json')), 'utf8'),
) as {
  readonly version: string;
};

/** Relay only runs documents that its compiler has found in source files. Their names must begin with the name of the file. */
const sources = `
import { graphql } from 'relay-runtime';

graphql\`
  query pageUserQuery($id: ID!) {
    user(id: $id) {
      ...page_friends
    }
  }
\`;
graphql\`
  fragment page_friends on User
  @argumentDefinitions(first: { type: "Int", defaultValue: 2 }, after: { type: "String" })
  @refetchable(queryName: "pageFriendsQuery") {
    friends(first: $first, after: $after) @connection(key: "page_friends") {
      edges {
        node {
          name
        }
      }
    }
  }
\`;
graphql\`
  query pageDeferredQuery($id: ID!) {
    user(id: $id) {
      handle
      ...page_name @defer
    }
  }
\`;
graphql\`
  fragment page_name on User {
    name
  }
\`;
graphql\`
  mutation pagePostMutation($input: PostStatusInput!) {
    postStatus(input: $input) {
      status {
        text
      }
    }
  }
\`;
graphql\`
  subscription pageStatusesSubscription($authors: [ID!]!, $fromCommit: LogIndex) {
    associationsChanged(from: $authors, types: ["posted"], fromCommit: $fromCommit) {
      association {
        to {
          ... on Status {
            text
          }
        }
      }
      commit {
        index
      }
    }
  }
\`;
`;

/** Compiles these documents into a folder. Returns a function that loads one of them. With `persisted`, their texts go into this file. */
export function compileForRelay(folder: string, persisted?: string): (name: string) => Promise<GraphQLTaggedNode> {
  const [src, artifactDirectory, config] = ['src', 'artefacts', 'relay.config.json'];
  for (const each of [src, artifactDirectory]) mkdirSync(join(folder, each), { recursive: true });
  writeFileSync(join(folder, src, 'page.js'), sources);
  const settings = { src, artifactDirectory, schema, language: 'javascript', eagerEsModules: true };
  const persistConfig = persisted === undefined ? {} : { persistConfig: { file: persisted, algorithm: 'SHA256' } };
  writeFileSync(join(folder, config), JSON.stringify({ ...settings, ...persistConfig }));
  execFileSync('npx', ['--yes', `relay-compiler@${version}`, config], { cwd: folder, stdio: 'pipe' });
  // The artefacts import each other as for a bundler, without the `.js` that Node needs.
  for (const file of globSync(join(folder, artifactDirectory, '*.js')))
    writeFileSync(file, readFileSync(file, 'utf8').replaceAll(/(from '[^']+\.graphql)'/g, "$1.js'"));
  return async (name) => {
    const file = pathToFileURL(join(folder, artifactDirectory, `${name}.graphql.js`)).href;
    return ((await import(file)) as { readonly default: GraphQLTaggedNode }).default;
  };
}
