import type { StoredEntity } from '#server/import-export/transfer/graph-pages.ts';
import { combinedKey, listText, spaceName } from '#server/graph/combinations.ts';
import type { Combination, Declarations } from '#server/graph/declarations.ts';
import type { Properties } from '#server/graph/entity.ts';
import type { AssociationType } from '#server/graph/identifiers.ts';
import { entityTypeName } from '#server/graph/schema-names.ts';
import type { SchemaFinding } from './schema-finding.ts';
import { listsAt, type StoredGraph } from './stored-graph.ts';

/** Counts the stored entities that repeat a unique combination. */
export class CombinationComparison {
  readonly #combination: Combination;
  readonly #declarations: Declarations;
  readonly #graph: StoredGraph;
  readonly #seen = new Set<string>();
  #conflicts = 0;

  constructor(combination: Combination, declarations: Declarations, graph: StoredGraph) {
    this.#combination = combination;
    this.#declarations = declarations;
    this.#graph = graph;
  }

  async add(entities: readonly StoredEntity[]): Promise<void> {
    const { type, associations } = this.#combination;
    const declaration = this.#declarations.entities.get(type);
    const found = await Promise.all(associations.map((association) => this.#newestEnds(association, entities)));
    for (const { id, properties } of entities) {
      const ends = found.map((byStart) => byStart.get(id) ?? null);
      const key = combinedKey(this.#combination, declaration, { properties: properties as Properties, ends });
      if (key === null) continue;
      if (this.#seen.has(key)) this.#conflicts += 1;
      this.#seen.add(key);
    }
  }

  async #newestEnds(type: AssociationType, entities: readonly StoredEntity[]) {
    const ends = new Map<string, string | undefined>();
    for await (const { of, associations } of listsAt(this.#graph, entities, type))
      if (!ends.has(of.from)) ends.set(of.from, associations[0]?.node?.id);
    return ends;
  }

  findings(): readonly SchemaFinding[] {
    if (this.#conflicts === 0) return [];
    const type = entityTypeName(this.#declarations, this.#combination.type);
    return [
      {
        code: 'KEY_CONFLICTS',
        subject: spaceName(this.#declarations, this.#combination.space),
        message: `${this.#conflicts} have the same ${listText(this.#combination.fields)} as an older ${type}`,
        advice: 'change one of these fields, or delete them',
      },
    ];
  }
}
