/** What a client is told, as single facts: an entity exists, it has a secret value, or an association joins two entities. */
import { fail } from 'node:assert/strict';
import type { GraphResult } from '#server/client/client.ts';
import { reportOf } from '#server/client/connection.ts';
import { hasSecret, readFieldsOf, type App } from '../model/app.ts';
import { isGuarded } from '../model/inheritance.ts';
import type { Actor, Graph } from '../model/graph.ts';
import { idOf, View } from '../model/reads.ts';
import { associationType, plural, uncapitalized } from '../site/names.ts';
import type { Site } from '../site/site.ts';
import type { History } from './history.ts';

export interface Told {
  readonly commit: number;
  readonly facts: readonly string[];
  readonly source: 'a query' | ChangeEvent['kind'];
}

export type ChangeEvent = {
  readonly kind: 'ADDED' | 'CHANGED' | 'REMOVED';
  readonly commit: { readonly index: string };
} & ({ readonly entityId: string } | { readonly from: string; readonly type: string; readonly to: string });

export function entitiesSubscription(app: App, fromCommit: number): string {
  const types = JSON.stringify(app.types.map(({ name }) => name));
  return `subscription { it: entitiesChanged(types: ${types}, fromCommit: "${fromCommit}") { kind entityId commit { index } } }`;
}

export function associationsSubscription(ids: readonly string[], fromCommit: number): string {
  return `subscription { it: associationsChanged(from: ${JSON.stringify(ids)}, fromCommit: "${fromCommit}") { kind from type to commit { index } } }`;
}

const dotInAlias = '__';

/** Asks for all entities with their secrets, and for the associations that rules may hide. */
export function overviewQuery(app: App): string {
  const id = '{ ... on Entity { id } }';
  const lists = app.types.map(({ name: type }) => {
    const fields = readFieldsOf(app, type)
      .filter((field) => isGuarded(app, field))
      .map((field) => {
        const alias = associationType(app, field).replace('.', dotInAlias);
        return `${alias}: ${field.name}${field.isSingle ? id : `(first: 300) { nodes ${id} }`}`;
      });
    const secret = hasSecret(app, type) ? 'secret' : '';
    return `${uncapitalized(plural(type))}(first: 300) { nodes { id ${secret} ${fields.join(' ')} } }`;
  });
  return `{ ${lists.join(' ')} }`;
}

export function toldByEvent(event: ChangeEvent): Told {
  const fact = 'entityId' in event ? event.entityId : `${event.from} ${event.type} ${event.to}`;
  return { commit: Number(event.commit.index), facts: [fact], source: event.kind };
}

type Listed = { readonly id: string };
type Member = number | Listed | { readonly nodes: readonly Listed[] } | null;

export function toldByOverview(result: GraphResult): Told {
  const lists = Object.values(result.data as Record<string, { readonly nodes: readonly Listed[] }>);
  const valuesOf = (member: Member): readonly (string | number)[] => {
    if (member === null) return [];
    if (typeof member === 'number') return [member];
    return 'id' in member ? [member.id] : member.nodes.map(({ id }) => id);
  };
  const facts = lists
    .flatMap(({ nodes }) => nodes)
    .flatMap(({ id, ...members }) => [
      id,
      ...Object.entries<Member>(members).flatMap(([name, member]) =>
        valuesOf(member).map((value) => `${id} ${name.replace(dotInAlias, '.')} ${value}`),
      ),
    ]);
  return { commit: Number(reportOf(result).index), facts, source: 'a query' };
}

/** What one actor may know of the graphs of a run. */
export class Knowledge {
  readonly #site: Site;
  readonly #actor: Actor;
  readonly #facts = new WeakMap<Graph, ReadonlySet<string>>();

  constructor(site: Site, actor: Actor) {
    this.#site = site;
    this.#actor = actor;
  }

  /** Each fact must be visible before or after the change of its commit. So a half finished change shows nothing of its own. */
  check(history: History, { commit, facts, source }: Told): void {
    // An event about something that is still there may also be judged by a later graph, as a query would be.
    const graphs = source === 'ADDED' || source === 'CHANGED' ? history.since(commit) : history.around(commit);
    const isAllowed = (fact: string): boolean =>
      graphs.some((graph) => this.of(graph).has(fact)) ||
      (source !== 'a query' &&
        graphs.some((graph) => this.#ofLaterHolders(graph, history.since(commit)).includes(fact)));
    const hidden = facts.filter((fact) => !isAllowed(fact));
    if (hidden.length === 0) return;
    const tags = new Map([...this.#site.ids].map(([tag, id]) => [id, tag]));
    const named = hidden.join(', ').replace(/[^ ,]+/g, (word) => tags.get(word) ?? word);
    fail(`${source} at commit ${commit} tells ${JSON.stringify(this.#actor)} what is hidden: ${named}`);
  }

  of(graph: Graph): ReadonlySet<string> {
    const facts = this.#facts.get(graph) ?? new Set(this.#site.translated([...factsIn(graph, this.#actor)]));
    this.#facts.set(graph, facts);
    return facts;
  }

  /** A subscriber is whoever has its handle when an event is sent. That person may have had another one in the graph of the event. */
  #ofLaterHolders(graph: Graph, later: readonly Graph[]): string[] {
    return [...new Set(later.map((each) => each.personOf(this.#actor)?.tag))].flatMap((tag = '') => {
      const handle = graph.entities.get(tag)?.values['handle']?.toString() ?? null;
      return this.#site.translated([...factsIn(graph, { handle })]);
    });
  }
}

function* factsIn(graph: Graph, actor: Actor): Iterable<string> {
  const view = new View(graph, actor);
  const visible = new Set(graph.all().filter((entity) => view.sees(entity)));
  for (const from of visible) {
    const id = idOf(from.tag);
    yield id;
    if (view.secretOf(from) !== null) yield `${id} secret ${view.secretOf(from)}`;
    for (const field of graph.app.fields)
      for (const tag of from.ends[field.name] ?? []) {
        const to = graph.entities.get(tag);
        // An association without an inverse may lead to a deleted entity.
        if (to === undefined || (visible.has(to) && graph.shows(actor, from, field.name, to)))
          yield `${id} ${associationType(graph.app, field)} ${idOf(tag)}`;
      }
  }
}
