import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';
import { handleIn, textParts, type TextPart } from '#server/graph/posts/post-text.ts';

interface LinkedTextProps {
  readonly text: string;
  /** False: `#` and `@` mean nothing in this text, so only URLs are links. */
  readonly isPost?: boolean;
  /** Renders the text between the links, for example as a link to a page about it. */
  readonly between?: (text: string) => ReactNode;
}

/**
 * A text written by a user, with links: to URLs, people who are mentioned, and statuses with a hashtag. URLs open in a new tab,
 * which cannot access this one (`noopener`).
 */
export function LinkedText({ text, isPost = true, between = (plain) => plain }: LinkedTextProps): ReactNode {
  return textParts(text).map((part, index) => (
    // The position of a part in the text is its only identity.
    <span key={index}>
      {part.kind === 'address' || (isPost && part.kind !== 'plain') ? linkTo(part) : between(part.text)}
    </span>
  ));
}

function linkTo({ kind, text }: TextPart): ReactNode {
  if (kind === 'address')
    return (
      <a href={text} target="_blank" rel="noopener nofollow" className="address" dir="ltr">
        {text}
      </a>
    );
  const handle = handleIn(text);
  const to =
    handle !== null
      ? ({ to: '/u/$id', params: { id: `@${handle}` } } as const)
      : ({ to: '/search', search: { q: text } } as const);
  return (
    <Link {...to} className="address">
      {text}
    </Link>
  );
}
