import { graph } from '../connection/page-client.ts';
import { listedOf, type Property } from '../data/entity-types.ts';
import { isOwnType } from '../social/use-declared.ts';

interface Example {
  readonly query: string;
  readonly variables?: string;
}

/** Stands for the id of a person in the variables of the last example, if the graph does not contain people yet. */
const nobody = 'the id of a person';
/** Time limit for finding the types, and for finding a person. The editors open only afterwards, but without these the examples do not work. */
const foundWithinMs = 5_000;

// The lines of the examples have at most 36 characters. So many fit on a phone, and beside the open documentation.
const aboutReads = `# Ctrl+Enter runs it.
# Any node answers.`;

const aboutWrites = `# The answer names the commit.
# Sent again with the same key,
# it takes effect once.`;

const commit = `commit {
      index term leader replayed
    }`;

const read = `${aboutReads}
query Read {
  mostConnected(first: 3) {
    name
    friends(first: 5) {
      totalCount
      nodes { handle name }
    }
    timeline(first: 5) {
      edges {
        node {
          kind
          time
          status {
            text
            author { name }
            likedBy { totalCount }
          }
        }
      }
    }
  }
}
`;

const write = `${aboutWrites}
mutation Write {
  createUser(input: {
    handle: "ada"
    name: "Ada Lovelace"
    idempotencyKey: "playground-ada"
  }) {
    user { id name version }
    ${commit}
  }
}
`;

const watchCluster = `# Who leads, and how far
# each node is.
subscription WatchCluster {
  cluster {
    term
    leader { id }
    nodes {
      id role appliedIndex
      plugged reachable
      cache { hitRate }
    }
  }
}
`;

const follow = `# New friends, posts and likes
# of a person, with their commits.
subscription Follow($person: ID!) {
  associationsChanged(
    from: [$person]
  ) {
    kind
    type
    to
    association {
      to {
        ... on User { name }
        ... on Status { text }
      }
    }
    totalCount
    commit { index leader }
  }
}
`;

/** The examples of an app without types of its own, apart from the variables. */
export const socialExamples = [read, write, watchCluster, follow] as const;

/** The operations in the tabs on a first visit. The last one follows a person of this graph. */
export async function examples(): Promise<readonly Example[]> {
  const own = await ownTypeExamples();
  if (own !== null) return [...own, { query: watchCluster }];
  return [
    ...[read, write, watchCluster].map((query) => ({ query })),
    { query: follow, variables: JSON.stringify({ person: (await somebody()) ?? nobody }, null, 2) },
  ];
}

/** Null if the cluster has only the built-in users and statuses, or does not answer in time. */
async function ownTypeExamples(): Promise<readonly Example[] | null> {
  try {
    const signal = AbortSignal.timeout(foundWithinMs);
    const { declared } = await graph.query<{ readonly declared: DeclaredTypes }>(declaredTypes, {}, signal);
    const first = declared.entityTypes.find((type) => !declared.social || isOwnType(type));
    if (first === undefined) return null;
    const name = `Create${first.type}Input`;
    const input = await graph.query<{ readonly __type: CreateInput | null }>(createInput, { name }, signal);
    return examplesOfType(first, input.__type);
  } catch {
    return null;
  }
}

async function somebody(): Promise<string | null> {
  try {
    const signal = AbortSignal.timeout(foundWithinMs);
    const query = '{ mostConnected(first: 1) { id } }';
    const { mostConnected } = await graph.query<{ readonly mostConnected: readonly { readonly id: string }[] }>(
      query,
      {},
      signal,
    );
    return mostConnected[0]?.id ?? null;
  } catch {
    return null;
  }
}

/** Examples for an app: its first type is listed, created and followed. */
interface DeclaredType {
  readonly type: string;
  readonly singular: string;
  readonly plural: string;
  readonly properties: readonly Pick<Property, 'name' | 'maxLength'>[];
}

interface DeclaredTypes {
  readonly social: boolean;
  readonly entityTypes: readonly DeclaredType[];
}

/** The input of a type's create mutation, by introspection. */
interface CreateInput {
  readonly inputFields: readonly {
    readonly name: string;
    readonly type: { readonly kind: string; readonly ofType: LeafType | null };
  }[];
}

interface LeafType {
  readonly name: string | null;
  readonly enumValues: readonly { readonly name: string }[] | null;
}

const declaredTypes = '{ declared { social entityTypes { type singular plural properties { name maxLength } } } }';
const createInput = `query ($name: String!) {
  __type(name: $name) { inputFields { name type { kind ofType { name enumValues { name } } } } }
}`;

export function examplesOfType(
  { type, singular, plural, properties }: DeclaredType,
  input: CreateInput | null,
): readonly { readonly query: string }[] {
  const required = (input?.inputFields ?? []).filter((field) => field.type.kind === 'NON_NULL');
  const shown = listedOf({ properties }).slice(0, PROPERTIES_MAX);
  const fields = ['id', ...shown.map(({ name }) => name)].join('\n      ');
  const given = required.map((field) => `${field.name}: ${literalOf(field.type.ofType)}`);
  return [
    {
      query: `${aboutReads}
query Read {
  ${plural}(first: 10) {
    totalCount
    nodes {
      ${fields}
    }
  }
}
`,
    },
    {
      query: `${aboutWrites}
mutation Write {
  create${type.charAt(0).toUpperCase()}${type.slice(1)}(input: {
    ${[...given, `idempotencyKey: "${singular}-1"`].join('\n    ')}
  }) {
    ${singular} {
      ${fields}
      version
    }
    ${commit}
  }
}
`,
    },
    {
      query: `# Each change of an entity
# of the type, with its commit.
subscription Follow {
  entitiesChanged(
    types: ["${type}"]
  ) {
    kind
    entity { id properties }
    commit { index leader }
  }
}
`,
    },
  ];
}

/** An example shows only the first properties, so that it needs no scrolling. */
const PROPERTIES_MAX = 5;

const literals: Readonly<Record<string, string>> = {
  Int: '1',
  Float: '1.5',
  Boolean: 'true',
  DateTime: '"2026-01-01T00:00:00Z"',
  ID: '"an id"',
  JSON: '{}',
};

/** Lists have no name here. */
function literalOf(type: LeafType | null): string {
  if (type === null || type.name === null) return '[]';
  return type.enumValues?.[0]?.name ?? literals[type.name] ?? '"example"';
}
