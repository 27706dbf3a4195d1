import type { Answer } from '#server/client/operations.ts';
import type { ChangeQuestion, Explanation, RightQuestion } from './start.ts';

const document = `query Why(
  $subject: String, $right: String!, $id: ID, $property: String, $type: String, $input: JSON, $association: String, $target: ID
) {
  declared {
    why(
      subject: $subject, right: $right, id: $id, property: $property, type: $type, input: $input, association: $association, target: $target
    ) { isAllowed text }
  }
}`;

/** `query`: that of an operator. */
export async function askWhy(query: Answer, question: RightQuestion | ChangeQuestion): Promise<Explanation> {
  const { declared } = await query<{ declared: { why: readonly [Explanation] } }>(document, { ...question });
  return { ...declared.why[0] };
}
