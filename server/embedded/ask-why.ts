import { dataOf, type Answer } from '#server/client/operations.ts';
import type { Explanation, RightQuestion } from './start.ts';

const document = `query Why($id: ID!, $subject: String) {
  declared { why(id: $id, subject: $subject) { right property isAllowed text } }
}`;

interface Data {
  readonly declared: {
    readonly why: readonly (Explanation & { readonly right: string; readonly property: string | null })[];
  };
}

/** `query`: that of an operator. */
export async function askWhy(query: Answer, { subject, right, id, property }: RightQuestion): Promise<Explanation> {
  const { declared } = await query<Data>(document, { id, subject });
  const found = declared.why.find((each) => each.right === right && each.property === (property ?? null));
  if (found !== undefined) return { isAllowed: found.isAllowed, text: found.text };
  const known = declared.why.map((each) => `${each.right} ${each.property ?? ''}`.trim());
  const message = `this entity has rules only for these rights: ${known.join(', ')}`;
  return dataOf({ errors: [{ message, extensions: { code: 'BAD_INPUT' } }] });
}
