/** The SQL of each operator in `server/graph/query/operators.ts`. */
import { sql, type RawBuilder } from 'kysely';
import type { IndexOperator, WholeTextOperator } from '#server/graph/query/operators.ts';
import { lettersEnd } from '#server/graph/query/sorted-text.ts';

type Expression = RawBuilder<unknown>;

interface OfValue {
  /** Tests the row of an index. That row has only the beginning of a long text, so its end may not be that of the text. */
  readonly ofValue: (value: Expression, given: readonly string[]) => Expression;
}

/** The rest of a long text is stored in pieces. The text meets a condition if its beginning or any piece does. */
interface OfPiece {
  /** Tests a piece. `next` is the following one, or SQL's null at the end of the text. */
  readonly ofPiece: (letters: Readonly<Record<'piece' | 'next', Expression>>, given: readonly string[]) => Expression;
}

export const sqlOfOperators: {
  readonly [Name in IndexOperator]: Name extends WholeTextOperator ? OfValue & OfPiece : OfValue;
} = {
  '=': { ofValue: (value, given) => sql`${value} in (${sql.join(given)})` },
  '<': comparing(sql`<`),
  '<=': comparing(sql`<=`),
  '>': comparing(sql`>`),
  '>=': comparing(sql`>=`),
  contains: {
    // Only the letters of a value are searched. Its first character marks it as present, and the rest after `lettersEnd` has another encoding.
    ofValue: (value, [part = '']) =>
      sql`instr(substr(${value}, 2), ${part}) between 1 and instr(concat(${value}, ${lettersEnd}), ${lettersEnd}) - 1`,
    // The part may begin in one piece and end in the next.
    ofPiece: ({ piece, next }, [part = '']) => sql`instr(concat(${piece}, coalesce(${next}, '')), ${part}) > 0`,
  },
};

function comparing(operator: Expression): OfValue {
  return { ofValue: (value, [limit = '']) => sql`${value} ${operator} ${limit}` };
}
