import type { DeletionScope } from '../deletion/doomed.ts';
import { RemainingGraph } from '../deletion/remaining-graph.ts';
import type { Effect } from '../payload/log-payload.ts';
import { GraphDraft, type Deletion } from './graph-draft.ts';
import type { GraphView } from './graph-view.ts';

interface Change {
  readonly effects: readonly Effect[];
  readonly deletions: readonly Deletion[];
}

/** The changes that triggers make to the draft of a command, so that the graph between any two of them can be read later. */
export class DraftHistory {
  readonly #scope: DeletionScope;
  readonly #view: GraphView;
  /** The first is the command itself. It is copied only when a second one comes. */
  readonly #changes: Change[] = [];
  /** The graph that was asked for last. The next one is mostly the same, or a later one. */
  #past: { readonly graph: RemainingGraph; moment: number } | null = null;

  /** `view`: the graph before the command. */
  constructor(scope: DeletionScope, view: GraphView) {
    this.#scope = scope;
    this.#view = view;
  }

  /** How many changes the draft has had. */
  get moment(): number {
    return Math.max(1, this.#changes.length);
  }

  /** Call it before the draft takes over the step. */
  add(step: GraphDraft): void {
    const { draft } = this.#scope;
    const effects = step.takeEffects();
    if (effects.length === 0) return;
    if (this.#changes.length === 0) this.#changes.push({ effects: [...draft.effects], deletions: draft.deletions });
    this.#changes.push({ effects, deletions: step.deletions });
  }

  effectsSince(moment: number): readonly Effect[] {
    return this.#changes.slice(moment).flatMap(({ effects }) => effects);
  }

  /** The graph at a moment that has passed. It is valid until the next call. */
  graphAt(moment: number): RemainingGraph {
    if (this.#past === null || this.#past.moment > moment) {
      const { declarations, index, isDeleting, now } = this.#scope.draft;
      const draft = new GraphDraft({ view: this.#view, declarations, index, isDeleting, now });
      this.#past = { graph: new RemainingGraph({ draft, progress: this.#scope.progress }), moment: 0 };
    }
    const { graph } = this.#past;
    for (const { effects, deletions } of this.#changes.slice(this.#past.moment, moment))
      graph.draft.takeOver(effects, deletions);
    this.#past.moment = moment;
    return graph;
  }
}
