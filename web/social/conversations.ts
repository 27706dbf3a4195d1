import {
  ConversationsDocument,
  type ConversationFragment,
  type ConversationsQuery,
} from '../generated/later/graphql.ts';
import { ExternalStore } from '../parts/observable.ts';
import { willPass } from '../connection/failure.ts';
import { urqlClient } from '../connection/page-client.ts';
import { inBatches } from './in-batches.ts';

export interface ConversationsOptions {
  readonly load: (ids: readonly string[]) => Promise<readonly ConversationFragment[]>;
  readonly afterRender: (act: () => void) => void;
}

const KNOWN_MAX = 2_000;

/** For each status on a page, the status to which it replies and the number of its replies. */
export class Conversations extends ExternalStore {
  /** Reads a status, also if it is known already. */
  readonly read: (id: string) => void;
  private readonly known = new Map<string, ConversationFragment>();
  /** While components are notified of a failure: the statuses that could not be read. */
  private unread: ReadonlySet<string> = new Set();

  constructor({ load, afterRender }: ConversationsOptions) {
    super();
    const read = async (ids: readonly string[]): Promise<void> => this.onLoaded(await load(ids));
    this.read = inBatches(afterRender, read, (ids) => this.askAgain(ids));
  }

  /** As it was last read; null before that. */
  get(id: string): ConversationFragment | null {
    if (this.unread.has(id)) this.read(id);
    return this.known.get(id) ?? null;
  }

  /** Only the statuses that are still shown are read again. Until then, the data from earlier queries stays. */
  askAgain(ids: Iterable<string> = this.known.keys()): void {
    this.unread = new Set(ids);
    this.notify();
    this.unread = new Set();
  }

  private onLoaded(found: readonly ConversationFragment[]): void {
    for (const conversation of found) {
      this.known.delete(conversation.id);
      this.known.set(conversation.id, conversation);
    }
    for (const id of [...this.known.keys()].slice(0, -KNOWN_MAX)) this.known.delete(id);
    this.notify();
  }
}

export const conversations = new Conversations({
  load: async (ids) => {
    const { data, error } = await urqlClient.query(
      ConversationsDocument,
      { ids: [...ids] },
      { requestPolicy: 'network-only' },
    );
    if (data === undefined || (error !== undefined && willPass(error)))
      throw error ?? new Error('the conversations were not answered');
    return data.nodes.filter(isConversation);
  },
  afterRender: (act) => {
    setTimeout(act, 0);
  },
});

function isConversation(node: ConversationsQuery['nodes'][number]): node is ConversationFragment {
  return node !== null && 'replies' in node;
}
