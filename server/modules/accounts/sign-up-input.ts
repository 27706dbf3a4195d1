import { Kind, print } from 'graphql';
import type { LinkDescription } from '#schema/account-links.ts';
import type { KnownDefinitions } from '#server/declarations/typed/known-definitions.ts';

/** What a form must ask a new person. `email`: their email address, if that is the value of the field `subject`. */
export function signUpInput(
  known: KnownDefinitions,
  { email, subject, type }: { readonly type: string; readonly subject: string; readonly email: string | null },
): NonNullable<LinkDescription['input']> {
  const fields = (known.input(type)?.fields ?? [])
    .filter((field) =>
      field.name.value === subject ? email === null : field.type.kind === Kind.NON_NULL_TYPE && !field.defaultValue,
    )
    .map((field) => {
      const kind = print(field.type).replace(/!$/, '');
      const values = known.valuesOf(kind);
      return { name: field.name.value, type: kind, ...(values && { values }) };
    });
  return { type, known: email === null ? {} : { [subject]: email }, fields };
}
