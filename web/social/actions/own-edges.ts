import { ExternalStore } from '../../parts/observable.ts';
import { inBatches } from '../in-batches.ts';

/** The associations of the acting person that buttons show and change. */
export const OWN_EDGE_TYPES = ['friend', 'likes'] as const;
/** Only where friendships are asked for (`useAsksForFriends`). */
export const REQUEST_TYPES = ['asks', 'askedby', 'blocks', 'mutes'] as const;
const ALL_TYPES = [...OWN_EDGE_TYPES, ...REQUEST_TYPES];
export type OwnEdgeType = (typeof ALL_TYPES)[number];

export interface OwnEdge {
  /** Whether the acting person has this edge, as the reader sees it; null while that is not known. */
  readonly isPresent: boolean | null;
  /** A change of this edge has been sent and not answered yet. */
  readonly isPending: boolean;
}

export interface OwnEdgesOptions {
  /** Returns those of the ids in `to` to which the person `me` has an edge. */
  readonly load: (me: string, type: OwnEdgeType, to: readonly string[]) => Promise<readonly string[]>;
  readonly afterRender: (act: () => void) => void;
}

const UNKNOWN: OwnEdge = { isPresent: null, isPending: false };

interface State {
  readonly confirmed: boolean | null;
  readonly wanted: boolean | null;
  readonly edge: OwnEdge;
}

/**
 * Which people the acting person is a friend of, and which statuses they like. The edges for everything on a page are queried together,
 * with one query for each type. A change is shown at once (`begin`) and then either kept (`commit`) or reverted
 * (`rollBack`). Reports of the cluster in between (`report`) are stored separately, so that reverting shows the latest known state.
 */
export class OwnEdges extends ExternalStore {
  private readonly states = new Map<string, State>();
  private readonly load: Readonly<Record<OwnEdgeType, (to: string) => void>>;
  private me: string | null = null;

  constructor({ load, afterRender }: OwnEdgesOptions) {
    super();
    const read = async (type: OwnEdgeType, ids: readonly string[]): Promise<void> => {
      const { me } = this;
      if (me === null) return;
      const present = await load(me, type, ids);
      if (me === this.me) this.onLoaded(type, ids, present);
    };
    // After a failure the edges stay unknown, which is safe for the buttons. Those that are shown ask again when they are notified.
    const loadOf = (type: OwnEdgeType) =>
      inBatches(
        afterRender,
        (ids) => read(type, ids),
        () => this.notify(),
      );
    this.load = Object.fromEntries(ALL_TYPES.map((type) => [type, loadOf(type)])) as typeof this.load;
  }

  /** Components that show edges ask for those of the new person. */
  actAs(me: string | null): void {
    if (me === this.me) return;
    this.me = me;
    this.states.clear();
    this.notify();
  }

  /** The edge as currently known. An unknown edge is queried. */
  get(type: OwnEdgeType, to: string): OwnEdge {
    const state = this.states.get(edgeKey(type, to));
    if (state === undefined && this.me !== null) this.load[type](to);
    return state?.edge ?? UNKNOWN;
  }

  begin(type: OwnEdgeType, to: string, isPresent: boolean): void {
    this.change(edgeKey(type, to), { wanted: isPresent });
  }

  commit(type: OwnEdgeType, to: string, isPresent: boolean): void {
    this.change(edgeKey(type, to), { wanted: null, confirmed: isPresent });
  }

  rollBack(type: OwnEdgeType, to: string): void {
    this.change(edgeKey(type, to), { wanted: null });
  }

  /** The state of the edge as the cluster reports it. Reports arrive in the order of their commits. */
  report(type: OwnEdgeType, to: string, isPresent: boolean): void {
    this.change(edgeKey(type, to), { confirmed: isPresent });
  }

  private change(key: string, change: Partial<Pick<State, 'confirmed' | 'wanted'>>): void {
    const before = this.states.get(key);
    const confirmed = change.confirmed === undefined ? (before?.confirmed ?? null) : change.confirmed;
    const wanted = change.wanted === undefined ? (before?.wanted ?? null) : change.wanted;
    this.states.set(key, { confirmed, wanted, edge: { isPresent: wanted ?? confirmed, isPending: wanted !== null } });
    this.notify();
  }

  private onLoaded(type: OwnEdgeType, asked: readonly string[], present: readonly string[]): void {
    for (const id of asked) {
      const key = edgeKey(type, id);
      // A report that arrived after the query was sent is newer than its response.
      if (typeof this.states.get(key)?.confirmed !== 'boolean') this.change(key, { confirmed: present.includes(id) });
    }
  }
}

function edgeKey(type: OwnEdgeType, to: string): string {
  return `${type}|${to}`;
}
