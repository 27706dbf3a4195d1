import { indented, linesOf, type ExplainedClause } from './explain-clause.ts';

export interface Verdict {
  readonly isAllowed: boolean;
  readonly reason: string;
  readonly rules: readonly ExplainedClause[];
}

export interface ExplainedRight extends Verdict {
  readonly right: string;
  /** A `@right` states it. */
  readonly isNamed?: true;
  /** The property that the right is to. Absent if the right is not to a property. */
  readonly property?: string;
  /** The right with its object, such as `read Club "chess"`. */
  readonly what: string;
  /** The rights that a change needs. */
  readonly needs?: readonly ExplainedRight[];
}

export interface Answer extends ExplainedRight {
  readonly text: string;
  readonly needs: readonly Answer[];
}

/** `who`: the name of the client. */
export function withText(right: ExplainedRight, who: string): Answer {
  const { isAllowed, isNamed, what, reason, rules } = right;
  const needs = right.needs?.map((each) => withText(each, 'They')) ?? [];
  const lines = [...rules.flatMap(linesOf), ...needs.flatMap(({ text }) => text.split('\n'))];
  const [allowed, refused] = isNamed ? ['has', 'lacks'] : ['may', 'may not'];
  const heading = `${who} ${isAllowed ? allowed : refused} ${what}. ${reason}`;
  return { ...right, needs, text: [heading, ...indented(lines)].join('\n') };
}
