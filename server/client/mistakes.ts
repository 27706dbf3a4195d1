/** Finds the mistakes of a program that no node can see, since JSON leaves out what is `undefined`, and options are not sent. */
import { Kind, valueFromASTUntyped, type FieldNode, type SelectionSetNode } from '@0no-co/graphql.web';
import { definitionsOf } from './operation-kind.ts';
import type { AnyVariables } from './operations.ts';

/** Throws a TypeError for an option with another name, which would be ignored. */
export function checkOptionNames(call: string, options: object, names: readonly string[]): void {
  const name = Object.keys(options).find((each) => !names.includes(each));
  if (name !== undefined) throw new TypeError(`${call} has no option ${name}; there are ${names.join(', ')}`);
}

/** The name of the first member at any depth that is `undefined`, or null if there is none. */
export function undefinedMember(value: unknown): string | null {
  let found: string | null = null;
  JSON.stringify(value, (name, member: unknown) => {
    // TypeScript lets nobody leave out a field such as `constructor`, which every object has.
    if (member === undefined && !(name in Object.prototype)) found ??= name;
    return member;
  });
  return found;
}

/**
 * Why a mutation of many entities must not be sent, or null if it may. `{ id: undefined, isDone: { eq: true } }` would arrive
 * without its first condition, and change all that are done.
 */
export function lostCondition(query: string, variables: object | null | undefined): string | null {
  const given = Object.entries(variables ?? {});
  // Most operations need not be parsed.
  if (!/\b(update|delete)/.test(query) || !(query.includes('where') || given.some(([, each]) => each?.where)))
    return null;
  // The node decides about a variable without a value, which may have a default.
  const values = new Proxy(Object.fromEntries(given), { get: (all, name: string) => all[name] ?? null });
  for (const field of definitionsOf(query).flatMap(fieldsOf)) {
    const argument = field.arguments?.find(({ name }) => name.value === 'input');
    if (!argument || !/^(update|delete)/.test(field.name.value)) continue;
    const input = valueFromASTUntyped(argument.value, values) as AnyVariables | null;
    // The update of one entity has an id, and may have a property `where`.
    const name = input?.['id'] === undefined ? undefinedMember(input?.['where'] ?? null) : null;
    if (name !== null) return `${name} in where is undefined, so nothing was changed: give it a value, or leave it out`;
  }
  return null;
}

function fieldsOf({ selectionSet }: { readonly selectionSet: SelectionSetNode }): readonly FieldNode[] {
  return selectionSet.selections.flatMap((each) =>
    each.kind === Kind.INLINE_FRAGMENT ? fieldsOf(each) : each.kind === Kind.FIELD ? each : [],
  );
}
