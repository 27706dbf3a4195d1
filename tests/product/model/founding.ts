/** A change cannot give the right to make it, as «Changes» in `docs/reference/rules.md` describes it. */
import { Graph, type Actor, type Entity } from './graph.ts';

/** What the changes of a commit need in the graph after it. A change is named by the tag of its entity, or by its association. */
export interface Claims {
  readonly rights: { readonly change: string; readonly holdsIn: (graph: Graph) => boolean }[];
  /** An association that is added or removed counts once all the changes that it `needs` are accepted. */
  readonly links: {
    readonly from: string;
    readonly field: string;
    readonly to: string;
    readonly needs: readonly string[];
  }[];
}

interface Commit {
  readonly before: Graph;
  readonly after: Graph;
  readonly claims: Claims;
}

/** Changes are accepted in rounds. Those of one round may rest on each other only along new entities. */
export function isFounded(commit: Commit): boolean {
  const { rights } = commit.claims;
  for (let waiting = new Set(rights.map(({ change }) => change)); waiting.size > 0;) {
    const accepted = without(commit, waiting);
    const failed = new Set<string>();
    for (let known = -1; known < failed.size;) {
      known = failed.size;
      const walk = new Walk(commit, { accepted, proposed: without(commit, failed) });
      for (const { change, holdsIn } of rights) if (waiting.has(change) && !holdsIn(walk)) failed.add(change);
    }
    if (failed.size === waiting.size) return false;
    waiting = failed;
  }
  return true;
}

/** The graph after a commit, as if these changes had not been made. */
function without({ before, after, claims }: Commit, changes: ReadonlySet<string>): Graph {
  const graph = new Graph(after.app, after.entities);
  for (const { from, field, to, needs } of claims.links) {
    const [start, end] = [graph.entities.get(from), graph.entities.get(to)];
    if (!start || !end || !needs.some((change) => changes.has(change))) continue;
    if (before.entities.get(from)?.ends[field]?.includes(to)) graph.link(start, field, end, null);
    else graph.unlink(start, field, end);
  }
  for (const entity of graph.all().filter(({ tag }) => changes.has(tag))) {
    const old = before.entities.get(entity.tag);
    if (old === undefined) graph.entities.delete(entity.tag);
    else graph.entities.set(entity.tag, { ...entity, values: old.values });
  }
  return graph;
}

/** A rule starts in the proposed graph. From the first entity that existed before, it stays in the accepted one. */
class Walk extends Graph {
  readonly #commit: Commit;
  readonly #accepted: Graph;

  constructor(commit: Commit, { accepted, proposed }: Readonly<Record<'accepted' | 'proposed', Graph>>) {
    super(proposed.app, proposed.entities);
    this.before = commit.before;
    this.#commit = commit;
    this.#accepted = accepted;
  }

  override arriveAt(tag: string): Entity | undefined {
    return (this.before.entities.has(tag) ? this.#accepted : this).entities.get(tag);
  }

  override storedEnds(entity: Entity, field: string, newest?: number): Entity[] {
    const isAccepted = this.#accepted.entities.get(entity.tag) === entity;
    return isAccepted ? this.#accepted.storedEnds(entity, field, newest) : super.storedEnds(entity, field, newest);
  }

  override personOf(actor: Actor): Entity | undefined {
    return this.#commit.after.personOf(actor);
  }
}
