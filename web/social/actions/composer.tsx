import { useSyncExternalStore, type FormEvent, type ReactNode } from 'react';
import { Problem } from '../../parts/states.tsx';
import { MentionBox } from '../people/mention-box.tsx';
import { Avatar } from '../people/person-line.tsx';
import { usePerson } from '../people/use-person.ts';
import { DraftPictures } from '../pictures/draft-pictures.tsx';
import type { ActingPerson } from './acting-person.ts';
import { posts } from './own-posts.ts';
import { isComplete } from './posts.ts';

export interface ComposerProps {
  readonly me: ActingPerson;
  /** The status to which the reader replies. */
  readonly inReplyTo?: string;
  readonly onPosted: () => void;
}

/** The form in which the acting person writes a status. A text that is not posted yet is kept for all pages of this tab. */
export function Composer({ me, inReplyTo, onPosted }: ComposerProps): ReactNode {
  const slot = { author: me.id, inReplyTo: inReplyTo ?? null };
  const person = usePerson(me) ?? null;
  const act = inReplyTo === undefined ? 'Post' : 'Reply';
  const draft = useSyncExternalStore(posts.subscribe, () => posts.get(slot));
  const { text, isSending, problem } = draft;
  const send = async (event: FormEvent): Promise<void> => {
    event.preventDefault();
    if (await posts.post(slot)) onPosted();
  };
  return (
    <form className="composer" onSubmit={(event) => void send(event)}>
      <Avatar of={person} />
      <div className="composer-box">
        <MentionBox
          dir="auto"
          rows={text.includes('\n') || text.length > 80 ? 3 : 1}
          value={text}
          aria-label={person === null ? act : `${act} as ${person.name}`}
          placeholder={inReplyTo === undefined ? 'What’s new?' : 'Write a reply'}
          aria-invalid={problem !== null}
          onWrite={(written) => posts.write(slot, written)}
        />
        <Problem text={problem} />
      </div>
      <DraftPictures slot={slot} />
      <button type="submit" className="button button-primary" aria-disabled={isSending || !isComplete(draft)}>
        {isSending ? 'Posting' : act}
      </button>
    </form>
  );
}
