import { GraphError } from '#server/graph/errors.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { oncePer } from '#server/graph/once-per.ts';
import type { Conditions } from '#server/graph/query/indexed-query.ts';
import type { Rule } from '#server/graph/rules/access-rules.ts';
import { noCallers } from '#server/graph/rules/callers.ts';
import { excludesSomebody } from '#server/graph/rules/compiled-rules.ts';
import { RuleConditions } from '#server/graph/rules/rule-conditions.ts';
import { orElse, type MaybePromise } from '../context/maybe-promise.ts';
import type { AuthorizerOptions } from './read-authorizer.ts';
import { ScannedReader } from './scanned-reader.ts';

/**
 * An entity is _public_ if its rule grants it to everybody, whatever the rule denies. That depends on no client. So a shared answer depends on it
 * like on its data, and only clients whom a denial concerns must check such an entity (`VisibleGraph.isPublicVisible`).
 */
export class PublicEntities {
  readonly #scanned: ScannedReader;
  readonly #conditionsOf: (rule: Rule) => Conditions;

  constructor({ declarations, history, reader }: Omit<AuthorizerOptions, 'actor'>) {
    const ofVisitor = new RuleConditions(declarations, {
      subject: null,
      callers: noCallers,
      isPaired: (type) => history.isPaired(type),
    });
    this.#scanned = new ScannedReader(reader, declarations);
    this.#conditionsOf = oncePer(({ grants }: Rule) =>
      grants === null ? [] : ofVisitor.ofAny(grants.filter((grant) => !excludesSomebody(grant))),
    );
  }

  /** False also if that cannot be decided. The client's own check may still succeed, by another grant. */
  has(rule: Rule, id: EntityId): MaybePromise<boolean> {
    return orElse(() => this.#scanned.holdsFor(id, this.#conditionsOf(rule)), falseIfFailed);
  }
}

function falseIfFailed(error: unknown): false {
  if (error instanceof GraphError) return false;
  throw error;
}
