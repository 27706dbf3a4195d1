/**
 * For stored data of 0.5.0. Where a path went on after a list, that release followed only the newest 100 entries. Now the older ones give their rights
 * too. This finds the longer lists, and the rules that go through them.
 */
import type { GraphPages, StoredEntity } from '#server/import-export/transfer/graph-pages.ts';
import { associationsFrom, declaredAssociation, type Declarations } from '#server/graph/declarations.ts';
import type { AssociationType, EntityType } from '#server/graph/identifiers.ts';
import type { Conditions } from '#server/graph/query/indexed-query.ts';
import { allRules, conditionsIn } from '#server/graph/rules/access-rules.ts';
import { leadsToClient, plainPathOf } from '#server/graph/rules/client-conditions.ts';
import { nestedConditions } from '#server/graph/rules/logic.ts';
import { associationName, entityTypeName } from '#server/graph/schema-names.ts';
import { listedEntitiesMax, type SchemaFinding } from './schema-finding.ts';
import { listsAt } from './stored-graph.ts';

const formerlyFollowed = 100;
/** How many entities the message names. */
const shownMax = 3;

interface FollowedList {
  /** Each with its line. */
  readonly grants: Set<string>;
  /** The entities whose list is longer than was followed. */
  readonly owners: string[];
}

export class WidenedRules {
  readonly #declarations: Declarations;
  readonly #graph: GraphPages;
  readonly #lists = new Map<AssociationType, FollowedList>();

  constructor(declarations: Declarations, graph: GraphPages) {
    this.#declarations = declarations;
    this.#graph = graph;
    const rules = declarations.rules === undefined ? [] : allRules(declarations.rules);
    for (const grant of rules.flatMap(({ grants }) => grants ?? []))
      for (const type of innerLists(conditionsIn(grant))) {
        const list = this.#lists.get(type) ?? { grants: new Set(), owners: [] };
        list.grants.add(`${grant.text} (${grant.location ?? 'schema'})`);
        this.#lists.set(type, list);
      }
  }

  async add(ofType: EntityType, entities: readonly StoredEntity[]): Promise<void> {
    for (const { type } of associationsFrom(this.#declarations, ofType)) {
      const owners = this.#lists.get(type)?.owners;
      if (owners === undefined) continue;
      const lengths = new Map<string, number>();
      for await (const { of, associations } of listsAt(this.#graph, entities, type))
        lengths.set(of.from, (lengths.get(of.from) ?? 0) + associations.length);
      for (const [id, length] of lengths) if (length > formerlyFollowed) owners.push(id);
    }
  }

  findings(): readonly SchemaFinding[] {
    return [...this.#lists].flatMap(([type, { grants, owners }]): SchemaFinding | [] => {
      if (owners.length === 0) return [];
      const list = declaredAssociation(this.#declarations, type);
      const shown = owners.slice(0, shownMax).join(', ') + (owners.length > shownMax ? '; --json lists more' : '');
      return {
        code: 'RULE_WIDENED',
        subject: `${entityTypeName(this.#declarations, list.fromType)}.${associationName(list)}`,
        message: `${owners.length} stored have more than ${formerlyFollowed} entries (${shown}). Since 0.6.0, the older entries count too for ${[...grants].join(', ')}`,
        advice: 'if you upgrade from an earlier release, remove the old entries that must give no right',
        entities: owners.slice(0, listedEntitiesMax),
      };
    });
  }
}

/** The lists after which a path goes on. A path that has conditions from there on is newer than 0.5.0. */
function innerLists(where: Conditions): readonly AssociationType[] {
  return nestedConditions(where.filter(leadsToClient)).flatMap((each) => {
    const goesOn = (plainPathOf(each)?.length ?? 0) > 1;
    return goesOn && each.kind === 'associated' && each.newest === undefined ? each.association : [];
  });
}
