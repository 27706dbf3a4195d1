import { newKey } from '#server/client/idempotency-key.ts';
import { keepsKey } from '../../connection/failure.ts';
import { ExternalStore } from '../../parts/observable.ts';
import { store, stored } from '../../parts/stored.ts';
import type { Outcome } from './perform.ts';

/** A picture that the nodes have already, and what it shows. */
export interface DraftPicture {
  /** The path of the picture. Drafts in the browser's storage have this name. */
  readonly address: string;
  readonly text: string;
}

/** A status that a person writes, until it is posted. */
export interface Draft {
  readonly text: string;
  readonly pictures?: readonly DraftPicture[];
  /** How many are being sent. The status waits for them. */
  readonly picturesOnTheWay?: number;
  readonly isSending: boolean;
  /** Why it was not posted; null if nothing is wrong. */
  readonly problem: string | null;
  /** The last one, unless it is certain that it had no effect. */
  readonly attempt?: Attempt | null;
}

/** The slot of a draft: a new status of a person, or their reply to another status. */
export interface DraftSlot {
  readonly author: string;
  /** The status to which it replies; null for a new status. */
  readonly inReplyTo: string | null;
}

/** An attempt to post. It may have taken effect, so the same content is sent again under the same idempotency key. */
interface Attempt {
  readonly text: string;
  readonly pictures?: readonly DraftPicture[];
  readonly key: string;
}

export type Post = DraftSlot & Attempt;

export interface PostsOptions {
  /** Keeps drafts for the life of the tab. */
  readonly storage: Pick<Storage, 'getItem' | 'setItem'>;
  readonly send: (post: Post) => Promise<Outcome<unknown>>;
}

const STORAGE_KEY = 'instaface.drafts';
/** The number of drafts that are kept. The oldest are forgotten first. */
const DRAFTS_MAX = 20;
const EMPTY: Draft = { text: '', isSending: false, problem: null };

/**
 * The drafts of each person: one for a new status, and one for each status to which they reply. Drafts do not depend on the page that shows
 * them. So a late answer still belongs to the person who posted, even if the reader has moved to another page or acts as another person.
 */
export class Posts extends ExternalStore {
  private readonly options: PostsOptions;
  /** By `draftKey`. */
  private readonly drafts: Map<string, Draft>;

  constructor(options: PostsOptions) {
    super();
    this.options = options;
    const kept = (stored(options.storage, STORAGE_KEY) ?? []) as readonly (Draft & { readonly author: string })[];
    this.drafts = new Map(kept.map(({ author, ...draft }) => [author, { ...EMPTY, attempt: null, ...draft }]));
  }

  get(slot: DraftSlot): Draft {
    return this.drafts.get(draftKey(slot)) ?? EMPTY;
  }

  write(slot: DraftSlot, text: string): void {
    this.change(slot, { ...this.get(slot), text, problem: null });
  }

  attach(slot: DraftSlot, change: Partial<Pick<Draft, 'pictures' | 'picturesOnTheWay' | 'problem'>>): void {
    this.change(slot, { ...this.get(slot), problem: null, ...change });
  }

  /** Posts what the person has written. Returns whether it was posted. */
  async post(slot: DraftSlot): Promise<boolean> {
    const draft = this.get(slot);
    const { pictures = [] } = draft;
    const text = draft.text.trim();
    if (!isComplete(draft) || draft.isSending) return false;
    const isRepeated = draft.attempt?.text === text && isSame(draft.attempt.pictures, pictures);
    const attempt = { text, pictures, key: (isRepeated && draft.attempt?.key) || newKey() };
    // The attempt is stored before it is sent, because the answer is lost if the page is reloaded.
    this.change(slot, { ...draft, isSending: true, problem: null, attempt });
    const outcome = await this.options.send({ ...slot, ...attempt });
    const { attempt: _, ...written } = this.get(slot);
    if ('failure' in outcome) {
      const { failure } = outcome;
      const refused = { ...written, isSending: false, problem: failure.text };
      this.change(slot, keepsKey(failure, isRepeated) ? { ...refused, attempt } : refused);
      return false;
    }
    // The person may have gone on writing.
    const isOther = written.text.trim() !== text || !isSame(written.pictures, pictures);
    this.change(slot, isOther ? { ...written, isSending: false } : EMPTY);
    return true;
  }

  /** The reader now acts as another person. Drafts that were never sent are moved to that person. */
  move(from: string, to: string): void {
    if (from === to) return;
    for (const [key, draft] of this.drafts) {
      const [author = '', inReplyTo = null] = key.split(' ');
      const slot = { author: to, inReplyTo };
      if (author !== from || draft.attempt || isEmpty(draft) || !isEmpty(this.get(slot))) continue;
      this.change({ author, inReplyTo }, EMPTY);
      this.change(slot, { ...draft, problem: null });
    }
  }

  private change(slot: DraftSlot, draft: Draft): void {
    const key = draftKey(slot);
    // Deleted and set again, so that the latest draft is the last in the map.
    this.drafts.delete(key);
    if (!isEmpty(draft) || draft.isSending || draft.attempt || draft.problem !== null) this.drafts.set(key, draft);
    for (const old of [...this.drafts.keys()].slice(0, -DRAFTS_MAX)) this.drafts.delete(old);
    const kept = [...this.drafts].map(([author, { text, pictures, attempt }]) => ({ author, text, pictures, attempt }));
    store(this.options.storage, STORAGE_KEY, kept);
    this.notify();
  }
}

/** Whether it can be posted. */
export function isComplete({ text, picturesOnTheWay = 0 }: Draft): boolean {
  return text.trim() !== '' && picturesOnTheWay === 0;
}

function isEmpty({ text, pictures = [], picturesOnTheWay = 0 }: Draft): boolean {
  return text === '' && pictures.length + picturesOnTheWay === 0;
}

function isSame(left: readonly DraftPicture[] = [], right: readonly DraftPicture[] = []): boolean {
  return JSON.stringify(left) === JSON.stringify(right);
}

/** Ids do not contain spaces. */
function draftKey({ author, inReplyTo }: DraftSlot): string {
  return inReplyTo === null ? author : `${author} ${inReplyTo}`;
}
