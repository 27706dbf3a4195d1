import { CommitSize, isTooHeavy } from '#schema/commit-size.ts';
import { GraphError, type Client } from '#server/client/client.ts';
import { connectCommand } from '#server/client/command-token.ts';
import { UsageError } from '#server/config/usage-error.ts';
import { isInverseName } from '#server/graph/derived-names.ts';
import type { ClusterTarget } from './cluster-commands.ts';
import { confirmByTyping } from './database-commands.ts';

const pageLengthMax = 256;

/** Deletes the next page, of at most this length. */
type NextPage = (first: number) => Promise<{ readonly count: number; readonly isLast: boolean }>;

/** Deletes all stored data of a removed type, or of an undeclared property such as `Person.email`. Returns the text to print. */
export async function purgeCommand(
  name: string,
  { urls, json, yes }: ClusterTarget & { readonly yes: boolean },
): Promise<string> {
  if (!yes) {
    const loss = `All stored data of ${name} will be deleted.`;
    if (!process.stdin.isTTY) throw new UsageError(`${loss} To confirm that, add --yes.`);
    process.stderr.write(`${loss}\n`);
    if (!(await confirmByTyping('purge'))) return 'Nothing was changed.';
  }
  const client = connectCommand(urls);
  const { type, property } = await meaningOf(client, name);
  const nextPage = property === undefined ? pagesOfType(client, type) : pagesOfProperty(client, { type, property });
  let deleted = 0;
  for (const size = new CommitSize(); ;) {
    const first = Math.min(size.length, pageLengthMax);
    try {
      const { count, isLast } = await nextPage(first);
      deleted += count;
      if (isLast)
        return json ? JSON.stringify({ type, property, deleted }) : `${name}: ${deleted} deleted, none is left`;
      size.onCommitted();
    } catch (error) {
      if (!(error instanceof GraphError) || first === 1) throw error;
      // The node chooses the operations, so none of them is to blame.
      if (!isTooHeavy({ code: error.code, reason: error.reason })) throw error;
      size.onTooHeavy(first);
    }
  }
}

interface AssociationNames {
  readonly type: string;
  readonly declaredAs: string | null;
  readonly isUsed: boolean;
}

/** Derived names have dots too. So `Note.author` may be a removed association, and `Club.members.role` a property of one. */
async function meaningOf(client: Client, name: string): Promise<{ readonly type: string; readonly property?: string }> {
  const [entity = '', property] = name.split(/\.(.*)/s);
  if (property === undefined) return { type: name };
  const { undeclared } = await client.query<{ undeclared: { associationTypes: readonly AssociationNames[] } }>(
    'query AssociationNames { undeclared(all: true) { associationTypes { type declaredAs isUsed } } }',
  );
  const same = undeclared.associationTypes.find(({ type }) => type === name);
  if (same !== undefined && (isInverseName(name) || (same.declaredAs === null && same.isUsed))) return { type: name };
  const [owner] = undeclared.associationTypes
    .flatMap(({ type, declaredAs }) => (declaredAs === null ? [] : [type, declaredAs]))
    .filter((each) => name.startsWith(`${each}.`))
    .toSorted((one, other) => other.length - one.length);
  return owner === undefined ? { type: entity, property } : { type: owner, property: name.slice(owner.length + 1) };
}

/** They end, since nobody can add to a removed type. */
function pagesOfType(client: Client, type: string): NextPage {
  const document = 'mutation Purge($type: String!, $first: Int!) { purgeType(type: $type, first: $first) { count } }';
  return async (first) => {
    const { count } = (await client.mutate<{ purgeType: { count: number } }>(document, { type, first })).purgeType;
    return { count, isLast: count === 0 };
  };
}

function pagesOfProperty(client: Client, names: { readonly type: string; readonly property: string }): NextPage {
  const document = `mutation Purge($type: String!, $property: String!, $first: Int!, $after: String) {
    page: purgeProperty(type: $type, property: $property, first: $first, after: $after) { count next } }`;
  let after: string | null = null;
  return async (first) => {
    const { page } = await client.mutate<{ page: { count: number; next: string | null } }>(document, {
      ...names,
      first,
      after,
    });
    after = page.next;
    return { count: page.count, isLast: after === null };
  };
}
