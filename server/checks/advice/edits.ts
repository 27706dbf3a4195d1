/** The edits of rules that a warning can advise, and what each does to the definitions of an app. */
import { Kind, parse, print } from 'graphql';
import type { ConstDirectiveNode, DefinitionNode } from 'graphql';
import { directiveText, directiveValue, locatedAt, rightsIn } from '#server/declarations/type-nodes.ts';

export type Edit =
  /** Adds directives to a field. */
  | { readonly kind: 'protect'; readonly place: string; readonly directives: string }
  /** Puts other paths in the place of a grant. Without any, it removes the grant. */
  | { readonly kind: 'replace'; readonly grant: StatedGrant; readonly paths: readonly string[] }
  /** Gives a grant another condition, in a directive of its own. */
  | {
      readonly kind: 'limit';
      readonly grant: StatedGrant;
      readonly argument: 'where' | 'after';
      readonly condition: string;
    }
  /** Replaces the path of a grant, and removes the `where` of its directive. */
  | { readonly kind: 'inline-where'; readonly grant: StatedGrant; readonly path: string };

/** One path of an `@access` or a `@right`. */
export interface StatedGrant {
  /** The type or field, such as `Club.owner`. */
  readonly place: string;
  /** Such as `update`, or `the right editor`. */
  readonly right: string;
  readonly path: string;
  /** What follows the path in the text of its clause. Set only if the rule has this path twice. */
  readonly conditions?: string;
}

type Directives = readonly ConstDirectiveNode[];

/** Edits only object types. A rule that a type has from an interface stays, and so does its warning. */
export function withEdit(definition: DefinitionNode, edit: Edit): DefinitionNode {
  const [type, field = null] = (edit.kind === 'protect' ? edit : edit.grant).place.split('.');
  const isObject = definition.kind === Kind.OBJECT_TYPE_DEFINITION || definition.kind === Kind.OBJECT_TYPE_EXTENSION;
  if (!isObject || definition.name.value !== type) return definition;
  const atField = (directives: Directives = []): Directives =>
    edit.kind === 'protect'
      ? [...directives, ...parseDirectives(edit.directives, definition)]
      : directives.flatMap((each) => edited(each, edit));
  return {
    ...definition,
    directives: (definition.directives ?? []).flatMap((each) =>
      edit.kind !== 'protect' && directiveText(each, 'field') === field ? edited(each, edit) : each,
    ),
    fields: (definition.fields ?? []).map((each) =>
      each.name.value === field ? { ...each, directives: atField(each.directives) } : each,
    ),
  };
}

function edited(directive: ConstDirectiveNode, edit: Exclude<Edit, { kind: 'protect' }>): Directives {
  const { grant } = edit;
  const name = directive.name.value;
  const isNamed = name === 'right' && grant.right === `the right ${directiveText(directive, 'name')}`;
  if (!isNamed && name !== 'access') return [directive];
  const right = isNamed ? 'who' : grant.right;
  const lists = listsOf(directive, grant);
  const paths = lists.get(right);
  if (!paths?.includes(grant.path) || !hasConditionsOf(directive, grant)) return [directive];
  const others = new Map(directive.arguments?.map((each) => [each.name.value, print(each.value)]));
  for (const each of rightsIn(directive)) others.delete(each);
  if (edit.kind === 'inline-where') others.delete('where');
  const instead = edit.kind === 'replace' ? edit.paths : edit.kind === 'inline-where' ? [edit.path] : [];
  const left = paths.flatMap((path) => (path === grant.path ? instead : path));
  if (left.length > 0) lists.set(right, left);
  else lists.delete(right);
  const texts = lists.size > 0 ? [writtenDirective(name, lists, others)] : [];
  if (edit.kind === 'limit')
    texts.push(writtenDirective(name, new Map([[right, [grant.path]]]), others.set(edit.argument, edit.condition)));
  return parseDirectives(texts.join(' '), directive);
}

/** The paths of each right. If the grant is one of the three that `write` stands for at a type, these take its place. */
function listsOf(directive: ConstDirectiveNode, grant: StatedGrant): Map<string, readonly string[]> {
  const changes = ['create', 'update', 'delete'];
  const lists = new Map<string, readonly string[]>();
  for (const right of rightsIn(directive)) {
    const value = directiveValue(directive, right);
    if (value === undefined || value.kind === Kind.NULL) continue;
    const items = value.kind === Kind.LIST ? value.values : [value];
    const paths = items.flatMap((each) => (each.kind === Kind.STRING ? each.value : []));
    const isSplit = right === 'write' && changes.includes(grant.right) && paths.includes(grant.path);
    for (const each of isSplit ? changes : [right]) lists.set(each, [...(lists.get(each) ?? []), ...paths]);
  }
  return lists;
}

function hasConditionsOf(directive: ConstDirectiveNode, { conditions, right }: StatedGrant): boolean {
  const words = { where: 'where', caller: 'if the caller has', ...(right === 'update' && { after: 'after' }) };
  const texts = Object.entries(words).map(([argument, word]) => {
    const value = directiveValue(directive, argument);
    return value ? ` ${word} ${print(value)}` : '';
  });
  return conditions === undefined || conditions === texts.join('');
}

function writtenDirective(
  name: string,
  lists: ReadonlyMap<string, readonly string[]>,
  others: ReadonlyMap<string, string>,
): string {
  const texts = [
    ...[...lists].map(([right, paths]) => `${right}: ${JSON.stringify(paths)}`),
    ...[...others].flatMap(([key, text]) => (key === 'after' && !lists.has('update') ? [] : `${key}: ${text}`)),
  ];
  return `@${name}(${texts.join(', ')})`;
}

/** The directives get the location of `at`, so that they count as the app's. */
function parseDirectives(text: string, at: Pick<DefinitionNode, 'loc'>): Directives {
  const [scalar] = parse(`scalar Any ${text}`, { noLocation: true }).definitions;
  return scalar?.kind === Kind.SCALAR_TYPE_DEFINITION ? (locatedAt(at.loc, scalar).directives ?? []) : [];
}
