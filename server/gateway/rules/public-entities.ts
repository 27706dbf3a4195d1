import type { EntityId, EntityType } from '#server/graph/identifiers.ts';
import type { Conditions } from '#server/graph/query/indexed-query.ts';
import { noCallers } from '#server/graph/rules/callers.ts';
import { isNever } from '#server/graph/rules/logic.ts';
import { rightsOf } from '#server/graph/rules/read-rights.ts';
import { RuleConditions } from '#server/graph/rules/rule-conditions.ts';
import type { AuthorizerOptions } from './read-authorizer.ts';
import { ScannedReader } from './scanned-reader.ts';

type Options = Omit<AuthorizerOptions, 'actor'>;

/** The entities that a rule grants to everybody, whatever it denies. That depends on no client, so a cached answer can keep it for all of them. */
export class PublicEntities {
  readonly #options: Options;
  readonly #scanned: ScannedReader;
  readonly #byType = new Map<EntityType, Conditions>();

  constructor(options: Options) {
    this.#options = options;
    this.#scanned = new ScannedReader(options.reader, options.declarations);
  }

  /** False also if the entity has another type, or if the check has to wait. */
  has(id: EntityId, type: EntityType): boolean {
    let where = this.#byType.get(type);
    if (where === undefined) this.#byType.set(type, (where = this.#conditionsOf(type)));
    return !isNever(where) && this.#scanned.holdsFor(id, where) === true;
  }

  #conditionsOf(type: EntityType): Conditions {
    const { declarations, history } = this.#options;
    const { grants } = rightsOf(declarations).ruleOf(type);
    const ofVisitor = new RuleConditions(declarations, {
      subject: null,
      callers: noCallers,
      isDeleting: false,
      isPaired: (association) => history.isPaired(association),
    });
    return [{ kind: 'type', type }, ...ofVisitor.ofRule({ grants, denials: [] })];
  }
}
