import { graph } from '../connection/page-client.ts';
import { ownRole } from '../connection/token.ts';
import { viewedPerson } from '../connection/viewed-person.ts';
import { entitiesIn, findDocument } from '../data/entity-documents.ts';
import { listedOf, type EntityType, type Property } from '../data/entity-types.ts';
import { AppDocument, EntityTypesDocument, type AppQuery } from '../generated/later/graphql.ts';
import { isOwnType } from '../social/use-declared.ts';

/** Time limit for reading the types, and the entities to which an example refers. The editors open only afterwards. */
const foundWithinMs = 5_000;

// The lines of the examples have at most 36 characters. So many fit on a phone, and beside the open documentation.
const aboutReads = `# Ctrl+Enter runs it.
# Any node answers.`;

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

const follow = `# Each new status, with its commit.
subscription Follow {
  statusPosted {
    entity {
      ... on Status {
        text
        author { name }
      }
    }
    commit { index leader }
  }
}
`;

/** The examples that do not depend on the types of an app. */
export const fixedExamples = [read, watchCluster, follow] as const;

/** The operations in the tabs. Each works as it is, so there is no mutation for a reader who may create nothing. */
export async function examples(): Promise<readonly { readonly query: string }[]> {
  // If no node answers, only the cluster is sure to be there.
  const queries = await examplesOfGraph(AbortSignal.timeout(foundWithinMs)).catch(() => []);
  return [...queries, watchCluster].map((query) => ({ query }));
}

async function examplesOfGraph(signal: AbortSignal): Promise<readonly string[]> {
  const { entityTypes } = (await graph.query(EntityTypesDocument, {}, signal)).declared;
  const { social, subject, jobType } = await readApp(signal);
  const types = entityTypes.filter(({ type }) => type !== jobType);
  const own = social ? types.filter(isOwnType) : types;
  const me = (viewedPerson ?? graph.session?.person)?.id;
  const idAmong = async (names: readonly string[]): Promise<string | undefined> => {
    if (me !== undefined && subject !== null && names.includes(subject.type)) return me;
    const found = types.filter(({ type }) => names.includes(type));
    const data = await graph.query(findDocument(found, types, false), { text: '', first: 1 }, signal).catch(() => ({}));
    return entitiesIn(data, '')[0]?.id;
  };
  let write: string | null = null;
  if (ownRole.get() !== 'read')
    for (const type of new Set([...own, ...types])) write ??= await writeExample(type, idAmong);
  const [first] = own;
  const all = first ? [readExample(first), write, followExample(first)] : social ? [read, write, follow] : [];
  return all.filter((query) => query !== null);
}

/** Asks over the socket, which first tells the role of the reader. */
async function readApp(signal: AbortSignal): Promise<AppQuery['declared']> {
  for await (const { declared } of graph.live(AppDocument, {}, signal)) return declared;
  throw new Error('no node has answered in time');
}

/** An example shows only the first properties, so that it needs no scrolling. */
const PROPERTIES_MAX = 5;

function fieldsOf(type: EntityType): string {
  return [
    'id',
    ...listedOf(type)
      .slice(0, PROPERTIES_MAX)
      .map(({ name }) => name),
  ].join('\n      ');
}

export function readExample(type: EntityType): string {
  return `${aboutReads}
query Read {
  ${type.plural}(first: 10) {
    totalCount
    nodes {
      ${fieldsOf(type)}
    }
  }
}
`;
}

export function followExample({ type }: EntityType): string {
  return `# Each change of an entity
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
`;
}

/** Creates an entity. Null if the reader may not, or if it needs a file or an entity that is not there. `idAmong` finds an entity of some types. */
export async function writeExample(
  type: EntityType,
  idAmong: (types: readonly string[]) => Promise<string | undefined>,
): Promise<string | null> {
  if (!type.mayCreate) return null;
  // Unique values and the key differ from those of other visits.
  const number = 1_000 + Math.floor(Math.random() * 9_000);
  const needed = type.properties.filter((each) => each.isRequired && !each.isComputed && each.defaultValue === null);
  const given = needed.map((property) => [property.input, literalOf(property, number)]);
  // Rules often ask for an optional association too, such as the author of a status.
  for (const { input, isRequired, properties, to } of type.associations.filter(({ isList }) => !isList)) {
    const id = properties.length === 0 && (isRequired || !to.includes(type.type)) && (await idAmong(to));
    if (id || isRequired) given.push([input, id ? `"${id}"` : null]);
  }
  if (given.some(([, value]) => value === null)) return null;
  return `# The answer names the commit.
# Sent again with the same key,
# it takes effect once.
mutation Write {
  ${type.create}(input: {
    ${[...given, ['idempotencyKey', `"key-${number}"`]].map((pair) => pair.join(': ')).join('\n    ')}
  }) {
    ${type.singular} {
      ${fieldsOf(type)}
      version
    }
    commit {
      index term leader replayed
    }
  }
}
`;
}

const literals: Readonly<Record<string, string>> = { Boolean: 'true', DateTime: '"2026-01-01T00:00:00Z"', JSON: '{}' };

/** A value that meets the constraint of a property. Null: none can be made up, as for a picture. */
function literalOf(property: Property, number: number): string | null {
  const { type, values, isList, isUnique, min, max, minLength, maxLength } = property;
  if (isList) return '[]';
  if (type === 'Int' || type === 'Float')
    return `${Math.min(Math.max(isUnique ? number : 1, min ?? -Infinity), max ?? Infinity)}`;
  if (type !== 'String' && type !== 'ID') return values?.[0] ?? literals[type] ?? null;
  const text = `example${isUnique ? number : ''}`.padEnd(minLength ?? 0, 'x');
  return `"${text.slice(-(maxLength ?? text.length))}"`;
}
