import type { NodeService } from '#server/cluster/node-service.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import { GraphError } from '#server/graph/errors.ts';
import { jsonEqual } from '#server/graph/json.ts';
import { ruleWithout } from '#server/graph/late-inverses.ts';
import type { Rule } from '#server/graph/rules/access-rules.ts';
import { restrictionsOf, withRestrictions, type Restrictions, type StoredSchema } from '#server/graph/stored-schema.ts';

interface RulesInForceOptions {
  readonly service: Pick<NodeService, 'storedSchema' | 'askForStoredSchema'>;
  readonly declarations: Declarations;
  /** The rules have changed, so answers that were made before are outdated. */
  readonly onChange: () => void;
}

/** The rules by which clients read: those of the schema, and those that follow from the cluster's record of its schemas. */
export class RulesInForce {
  readonly #options: RulesInForceOptions;
  #stored: StoredSchema | null = null;
  #restrictions: Restrictions = { guards: [], inverses: [], keyed: [] };
  #declarations: Declarations;

  constructor(options: RulesInForceOptions) {
    this.#options = options;
    this.#declarations = options.declarations;
  }

  /** The declarations with these rules. They stay the same object until the rules change. */
  now(): Declarations {
    const { service, declarations, onChange } = this.#options;
    const stored = service.storedSchema();
    if (stored === null || stored === this.#stored) return this.#declarations;
    this.#stored = stored;
    const restrictions = restrictionsOf(declarations, stored);
    if (!jsonEqual(restrictions, this.#restrictions)) {
      this.#restrictions = restrictions;
      this.#declarations = withRestrictions(declarations, restrictions, stored);
      onChange();
    }
    return this.#declarations;
  }

  /** One rule of the schema, as it is in force. */
  of(rule: Rule): Rule {
    return this.isWaiting ? ruleWithout(rule, this.#restrictions.inverses) : rule;
  }

  /** Whether a rule allows nobody until an inverse is backfilled. */
  get isWaiting(): boolean {
    return this.#restrictions.inverses.length > 0;
  }

  /** Whether the record has been read. Before that, only operators may read the graph. */
  isKnown(): boolean {
    this.now();
    return this.#stored !== null;
  }

  /** Waits for the record. Resolves to an error if it cannot be read now. */
  async load(): Promise<GraphError | null> {
    await this.#options.service.askForStoredSchema();
    if (this.isKnown()) return null;
    return new GraphError(
      'DATABASE_UNAVAILABLE',
      'this node has not read yet which stored data is protected: try again',
    );
  }
}
