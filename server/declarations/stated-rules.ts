import type { ASTNode } from 'graphql';
import type { Clause, EntityRight } from '#server/graph/rules/access-rules.ts';
import type { StatedPath } from './rule-paths.ts';

/** One text in a list of `@access`, `@deny` or `@right`. */
export interface StatedClause {
  readonly node: ASTNode;
  /** If it has `parts`, this has only the conditions of its directive. */
  readonly clause: Clause;
  /** What the text joins with `and`, or the one right that it inherits. Undefined if it is just a path. */
  readonly parts: readonly StatedPath[] | undefined;
}

/** A rule before its short forms are expanded. */
export interface StatedRule {
  /** The stated grants. Null if none is stated, not even an empty list. */
  readonly grants: readonly StatedClause[] | null;
  readonly denials: readonly StatedClause[];
}

/** The grants and denials of one type, property, association or named right, by the arguments that state them. */
export class Stated {
  readonly grants = new Map<string, readonly StatedClause[]>();
  readonly denials = new Map<string, readonly StatedClause[]>();
  /** The last list of each argument of `@access`. */
  readonly lists = new Map<string, ASTNode>();

  rule(right: string): StatedRule {
    return {
      grants: this.grants.get(right) ?? null,
      denials: this.denials.get(right) ?? [],
    };
  }

  /** At a type, `write` stands for the three rights to change it. Their own grants add to it. */
  ruleOfType(right: EntityRight): StatedRule {
    if (right === 'read') return this.rule(right);
    const [own, write] = [this.rule(right), this.rule('write')];
    return {
      grants: own.grants && write.grants ? [...write.grants, ...own.grants] : (own.grants ?? write.grants),
      denials: [...own.denials, ...write.denials],
    };
  }
}
