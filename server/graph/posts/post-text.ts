/**
 * Finds the URLs, mentions and hashtags in a text. The page links them, and the search finds posts by their mentions and hashtags,
 * so both use this file. If it finds other tags in any text, raise `tagsVersion` and `wordsVersion`: the stored
 * tags are then written again.
 */
export const tagsVersion = 1;

export interface TextPart {
  readonly text: string;
  /** `tag`: a mention such as `@ada`, or a hashtag such as `#boat`. */
  readonly kind: 'plain' | 'address' | 'tag';
}

const letter = String.raw`[\p{L}\p{M}\p{N}_]`;
/** Invisible characters that words have inside: the soft hyphen, and those that join or separate letters in Persian, Indic scripts and Mongolian. */
const joiner = String.raw`[\u00ad\u180e\u200c\u200d\u2060]`;
const word = `${letter}+(?:${joiner}+${letter}+)*`;
/** A hashtag has a letter: `#1` is a number. Japanese keyboards write the signs in full width. An apostrophe ends a tag: `@ada’s`. */
const tag = new RegExp(
  String.raw`(?<![\p{L}\p{M}\p{N}_&/#@＃＠])(?:[#＃](?=[\p{N}_]*\p{L})${word}|[@＠]${word}(?:[.-]${word})*)`,
  'gu',
);

/** Invisible characters end a URL: they could make it look like another one. */
const address = /(?<![a-z0-9])https?:\/\/[^\s\p{C}<>"“”«»]+/giu;
/** Punctuation that belongs to the sentence, not to the URL before it. */
const afterwards = /[.,;:!?'’…*。、，！？」』】\])}）]$/u;
const brackets: Readonly<Record<string, string>> = { ')': '(', ']': '[', '}': '{' };

/** Splits a text into links and the text between them. The parts together are the whole text. URLs are only those of http and https. */
export function textParts(text: string): readonly TextPart[] {
  const addresses = split(text, 'address', address, (found) => {
    const link = withoutEnd(found);
    return isAddress(link) ? link : '';
  });
  return addresses.flatMap((part) => (part.kind === 'plain' ? split(part.text, 'tag', tag, (found) => found) : part));
}

/** The mentions and hashtags of a text, as they are written. */
export function tagsIn(text: string): readonly string[] {
  // Most posts have none, and every write asks.
  if (!/[#@＃＠]/.test(text)) return [];
  return textParts(text).flatMap((part) => (part.kind === 'tag' ? part.text : []));
}

/** The handle that a tag mentions. Null: it is a hashtag. */
export function handleIn(tagText: string): string | null {
  return /^[@＠]/.test(tagText) ? tagText.slice(1) : null;
}

/** `linkIn`: the beginning of what was found that is the link; empty: it is none. */
function split(text: string, kind: TextPart['kind'], wanted: RegExp, linkIn: (found: string) => string): TextPart[] {
  const parts: TextPart[] = [];
  let done = 0;
  for (const found of text.matchAll(wanted)) {
    const link = linkIn(found[0]);
    if (link === '') continue;
    if (found.index > done) parts.push({ text: text.slice(done, found.index), kind: 'plain' });
    parts.push({ text: link, kind });
    done = found.index + link.length;
  }
  if (done < text.length) parts.push({ text: text.slice(done), kind: 'plain' });
  return parts;
}

/** Removes the punctuation at the end. A bracket that the URL opens itself belongs to it: `/wiki/Graph_(abstract)`. */
function withoutEnd(found: string): string {
  const unopened = new Map(
    Object.entries(brackets).map(([closing, opening]) => [
      closing,
      found.split(closing).length - found.split(opening).length,
    ]),
  );
  let end = found.length;
  for (; afterwards.test(found.charAt(end - 1)); end--) {
    const last = found.charAt(end - 1);
    const count = unopened.get(last);
    if (count === undefined) continue;
    if (count <= 0) break;
    unopened.set(last, count - 1);
  }
  return found.slice(0, end);
}

/** Safari 16 has no `URL.canParse`. */
function isAddress(text: string): boolean {
  try {
    return new URL(text).host !== '';
  } catch {
    return false;
  }
}
