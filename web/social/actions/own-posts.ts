import { PostStatusDocument } from '../../generated/later/graphql.ts';
import { actingPerson } from './acting-person.ts';
import { perform, type Outcome } from './perform.ts';
import { Posts, type Post } from './posts.ts';
import { tabStorage } from '../../parts/stored.ts';

const WRONG_TEXT = 'A status needs a text of at most 5,000 characters.';
export const STATUS_MISTAKES = { BAD_INPUT: WRONG_TEXT, TOO_LARGE: WRONG_TEXT };

export function postStatus({ author, inReplyTo, text, pictures = [], key }: Post): Promise<Outcome<unknown>> {
  return perform({
    document: PostStatusDocument,
    // Where an app has declared something else under the names of replies and pictures, the input lacks these fields.
    input: {
      author,
      text,
      ...(inReplyTo === null ? {} : { inReplyTo }),
      ...(pictures.length === 0
        ? {}
        : { pictures: pictures.map((each) => each.address), pictureTexts: pictures.map((each) => each.text.trim()) }),
    },
    done: 'Posted',
    key,
    mistakes: STATUS_MISTAKES,
  });
}

/** The drafts of this tab, separate for each person as whom the reader acts. */
export const posts = new Posts({ storage: tabStorage, send: postStatus });
let lastPerson = actingPerson.get();
actingPerson.subscribe(() => {
  const me = actingPerson.get();
  if (me === null) return;
  if (lastPerson !== null) posts.move(lastPerson.id, me.id);
  lastPerson = me;
});
