/** How accounts are found by their confirmed address, and how an address relates to the name of an account. */
import { hash } from 'node:crypto';
import type { Declarations } from '#server/graph/declarations.ts';
import { foldedEmail, isEmail } from '#server/graph/email.ts';
import { GraphError } from '#server/graph/errors.ts';

/** The keys that find a person by their confirmed address. A key may outlive the address, so whoever finds a person by it compares theirs. */
export const emails = '__Email';

export function emailKey(email: string): string {
  return hash('sha256', foldedEmail(email), 'base64url');
}

/** The address as it is stored and mailed to. Throws BAD_INPUT. */
export function checkedEmail(text: string): string {
  if (isEmail(text)) return text.normalize('NFC');
  throw new GraphError('BAD_INPUT', 'email must be one address, such as ada@example.org', { field: 'email' });
}

/**
 * Whether the names of accounts are their addresses: the `@subject` property has a name such as `email`. The values cannot tell that, since a public
 * handle such as `ada@social.example` must never be replaced by a private address.
 */
export function isNamedByEmail({ entities, rules }: Declarations): boolean {
  if (!rules?.subject) return false;
  const { property, type } = rules.subject;
  return /mail/i.test(entities.get(type)?.properties.get(property)?.renamed ?? property);
}
