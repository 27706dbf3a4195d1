/** Splits texts into the words by which entities are found: those of an entity for the index, and those of a query. */
import { textParts, tagsIn, tagsVersion } from '../posts/post-text.ts';
import { apostrophe, foldingVersion, foldLetters, foldOtherSpelling, foldSearchVariants } from './fold-letters.ts';
import { abbreviationsIn, signedNamesIn, withoutArticle, withoutPrefixes, withoutSignedNames } from './word-forms.ts';

/** Raise it if any text gets other words: the indexes are then built again. */
export const wordsVersion = 3;
/** Two releases in which these are equal give each text the same words. */
export const splittingVersions = [wordsVersion, foldingVersion, tagsVersion];

/** The most words of a query that count; the longest ones. The size of its SQL grows with the square of their number. */
const queryWordsMax = 16;
/** The letters in which a typing error is looked for. Each takes some fifty look-ups in the index. */
export const mistypedLettersMax = { ofWord: 24, ofQuery: 120 };
const wordCharactersMax = 64;
const queryCharactersMax = 1_000;

/**
 * Letters of scripts that put no spaces between words, and of Korean, which puts none between parts of a name. Where their words begin is known
 * only from dictionaries, which change. So each letter may begin a word.
 */
const scripts = ['Han', 'Hira', 'Kana', 'Hang', 'Thai', 'Laoo', 'Khmr', 'Mymr']
  .map((name) => `\\p{scx=${name}}`)
  .join('');
const unspaced = `[[[\\p{L}\\p{M}\\p{N}]&&[${scripts}]]--[${apostrophe}]]`;
const word = new RegExp(`${unspaced}+|[[\\p{L}\\p{M}\\p{N}]--${unspaced}]+`, 'gv');
const ascii = /^[\n -~]*$/;
const hasUnspaced = new RegExp(unspaced, 'v');
/** No letter of these scripts comes before those of Thai. */
const firstUnspaced = 0x0e00;
/** Between the parts of a name in these scripts, which many people write without it. */
const gap = new RegExp(`(?<=${unspaced})[\\s·・‧]+(?=${unspaced})`, 'gv');
/** A letter with its marks; in Korean a syllable, which is folded to the letters of which it consists. */
const syllable = /[\u1100-\u115f][\u1160-\u11ff]*|\P{M}\p{M}*/gu;
/** Where a word may begin anywhere, the index holds this many letters from each position on. */
const syllablesMax = 8;

export interface QueryWord {
  readonly text: string;
  /** The same word in the other spelling of its letters, or without its article; null if there is none. */
  readonly otherSpelling: string | null;
  /** Whether it belongs to a script without spaces. */
  readonly isUnspaced: boolean;
  /** No typing error is looked for in it, since the query is too long. */
  readonly isExact?: true;
}

/** The sign is also put at the end, so that `#boat` does not find `#boathouse`. */
function tagWord(tag: string): string {
  const folded = foldLetters(tag);
  return shortened(folded, wordCharactersMax - 1) + folded.charAt(0);
}

export interface WordOptions {
  /** See `SearchedType`. */
  readonly ofPosts?: boolean | undefined;
}

/** The words in the index for these texts. A query finds them by their beginnings. The size of an entity bounds them. */
export function indexWords(texts: readonly string[], { ofPosts = false }: WordOptions = {}): readonly string[] {
  const text = texts.join('\n');
  const folded = foldLetters(text);
  const words = writtenWords(ofPosts ? tagsIn(text) : [], [folded, foldOtherSpelling(text)]);
  const more = [...signedNamesIn(folded), ...variantsOf(words, folded)];
  return more.length === 0 ? words : [...new Set([...words, ...more])];
}

function writtenWords(tags: readonly string[], spellings: readonly (string | null)[]): readonly string[] {
  const found = new Set(tags.map(tagWord));
  for (const spelling of spellings) {
    if (spelling === null) continue;
    for (const each of wordsIn(spelling, { isJoined: true }))
      for (const part of formsOf(each)) found.add(shortened(part));
  }
  return [...found];
}

/**
 * The other forms of the words of a folded text: with plain letters and digits, and without prefixes. The words stay in
 * the index beside them.
 */
function variantsOf(words: readonly string[], folded: string): readonly string[] {
  if (ascii.test(folded)) return [];
  const abbreviations = abbreviationsIn(folded).map((each) => shortened(each));
  const variants = [...words, ...abbreviations].flatMap((each) => {
    const plain = foldSearchVariants(each);
    const stems = withoutPrefixes(plain);
    if (plain === each && stems.length === 0) return [];
    const forms = new Set([plain, ...stems]);
    return [...forms].filter((form) => form !== each && form !== '').map((form) => shortened(form));
  });
  return [...abbreviations, ...variants];
}

/**
 * As `indexWords`, but each as often as it occurs. `length`: the number of words, without their
 * other forms. `uncounted`: occurrences among `words` that add nothing to the relevance, as the C of C++.
 */
export function occurrencesIn(text: string, { ofPosts = false }: WordOptions) {
  const words = ofPosts ? tagsIn(text).map(tagWord) : [];
  const others = wordsIn(foldOtherSpelling(text) ?? '', { isJoined: true });
  const folded = foldLetters(text);
  let length = 0;
  for (const [position, each] of wordsIn(folded, { isJoined: true }).entries()) {
    const [forms, other] = [formsOf(each), others[position] ?? each];
    length += isUnspaced(each) ? forms.length : 1;
    for (const form of other === each ? forms : new Set([...forms, ...formsOf(other)])) words.push(shortened(form));
  }
  const names = signedNamesIn(folded);
  const uncounted = names.flatMap((name) => /^[a-z]+/.exec(name) ?? []);
  return { words: words.concat(names, variantsOf(words, folded)), uncounted, length };
}

/** A space after a letter of a script without spaces is a `gap`, and does not end a word. */
const separator = new RegExp(`(?<=[\\S--${unspaced}])\\s|[。、，]`, 'v');

/** A position at which the text can be cut between two words, if possible not within a URL. Null: there is none. */
export function wordEnd(text: string): number | null {
  return (separator.exec(text) ?? /[,;]/.exec(text))?.index ?? null;
}

function formsOf(each: string): readonly string[] {
  return isUnspaced(each) ? endings(each) : apostropheParts(each);
}

/** The parts of words have a range of their own in the index: all begin with this sign. No word does, and it sorts before all letters and digits. */
export const partSign = '+';
const compoundLettersMin = 7;
/** Letters before a part, and of a part. */
const partLettersMin = 3;

/**
 * The rows for the parts of compound words: `Kreissäge` is also found as `säge`. Only dictionaries know where the parts begin, so each letter of a
 * long word may begin one. Posts have none: they are written often, and
 * their long texts would need hundreds of rows.
 */
export function indexParts(words: readonly string[], { ofPosts = false }: WordOptions = {}): readonly string[] {
  if (ofPosts) return [];
  const parts = new Set<string>();
  for (const each of words) {
    if (each.length < compoundLettersMin || !/^\p{L}+$/u.test(each) || isUnspaced(each)) continue;
    for (let position = partLettersMin; position <= each.length - partLettersMin; position += 1) {
      parts.add(partSign + each.slice(position));
    }
  }
  return [...parts];
}

/** How the parts begin by which a word is found. Null: it is too short, or of a script where each letter begins a word anyway. */
export function partBeginning({ text, isUnspaced: isPart }: QueryWord): string | null {
  return isPart || text.length < partLettersMin ? null : partSign + text;
}

/** The words that count, the longest first. */
export function queryWords(text: string, options: WordOptions = {}): readonly QueryWord[] {
  let letters = 0;
  return allQueryWords(text, options)
    .slice(0, queryWordsMax)
    .map((each) => {
      letters += Math.min(each.text.length, mistypedLettersMax.ofWord);
      return letters > mistypedLettersMax.ofQuery ? { ...each, isExact: true } : each;
    });
}

/** Whether a search ignores a part of this text, and so may find too much. */
export function isQueryCut(text: string, options: WordOptions): boolean {
  if (text.length <= queryWordsMax) return false;
  return text.length > queryCharactersMax || allQueryWords(text, options).length > queryWordsMax;
}

/** Each stage of a search asks for its words again, so the last ones are kept. */
let lastQuery: WordOptions & { readonly text: string; readonly words: readonly QueryWord[] } = { text: '', words: [] };

function allQueryWords(text: string, { ofPosts = false }: WordOptions): readonly QueryWord[] {
  if (lastQuery.text !== text || lastQuery.ofPosts !== ofPosts)
    lastQuery = { text, ofPosts, words: splitQuery(text, { ofPosts }) };
  return lastQuery.words;
}

function splitQuery(text: string, { ofPosts = false }: WordOptions): readonly QueryWord[] {
  const whole = text.slice(0, queryCharactersMax);
  const tags = ofPosts ? tagsIn(whole) : [];
  const asked = tags.length === 0 ? whole : withoutTags(whole);
  const plain = (each: string): string => shortened(foldSearchVariants(each));
  const split = (folded: string) => wordsIn(withoutSignedNames(folded), { isJoined: false });
  const folded = foldLetters(asked);
  const others = split(foldOtherSpelling(asked) ?? '');
  const words = split(folded).flatMap((each, position): readonly QueryWord[] => {
    if (isUnspaced(each))
      return piecesOf(each).map((piece) => ({ text: plain(shortened(piece)), otherSpelling: null, isUnspaced: true }));
    const text = plain(shortened(joined(each)));
    if (text === '') return [];
    const spelled = plain(shortened(joined(others[position] ?? each)));
    const other = withoutArticle(spelled);
    return [{ text, otherSpelling: other === text ? null : other, isUnspaced: false }];
  });
  // As in a script without spaces, tags and names such as C++ are found neither as parts nor with a typing error.
  const signed = [...tags.map(tagWord), ...signedNamesIn(folded)].map((each) => ({
    text: plain(each),
    otherSpelling: null,
    isUnspaced: true,
  }));
  const distinct = new Map([...signed, ...words].map((each) => [each.text, each]));
  return [...distinct.values()].sort((a, b) => b.text.length - a.text.length);
}

function withoutTags(text: string): string {
  return textParts(text)
    .map((part) => (part.kind === 'tag' ? ' ' : part.text))
    .join('');
}

/** `isJoined`: the parts of a name in a script without spaces are one word. */
function wordsIn(folded: string, { isJoined }: { readonly isJoined: boolean }): readonly string[] {
  // The same for most names, in a tenth of the time.
  if (ascii.test(folded)) return folded.match(/[a-z0-9]+/g) ?? [];
  return (isJoined ? folded.replaceAll(gap, '') : folded).match(word) ?? [];
}

/** A word has either only letters of such scripts or none. */
function isUnspaced(each: string): boolean {
  return each.charCodeAt(0) >= firstUnspaced && hasUnspaced.test(each);
}

/** `山田太郎` is found by its beginning, `田太郎`, `太郎` and `郎`. */
function endings(run: string): readonly string[] {
  const syllables = run.match(syllable) ?? [];
  return syllables.map((_, position) => syllables.slice(position, position + syllablesMax).join(''));
}

/** The index holds no more letters in a row, so a longer text is searched for in pieces. */
function piecesOf(run: string): readonly string[] {
  const syllables = run.match(syllable) ?? [];
  const count = Math.ceil(syllables.length / syllablesMax);
  return Array.from({ length: count }, (_, nth) => {
    const start = Math.max(0, Math.min(nth * syllablesMax, syllables.length - syllablesMax));
    return syllables.slice(start, start + syllablesMax).join('');
  });
}

/** `O’Brien` is `obrien`, and `L’Hôpital` is also found as `hopital`. */
function apostropheParts(each: string): readonly string[] {
  return each.includes(apostrophe) ? [joined(each), ...each.split(apostrophe).slice(1)].filter(Boolean) : [each];
}

function joined(each: string): string {
  return each.replaceAll(apostrophe, '');
}

function shortened(each: string, charactersMax = wordCharactersMax): string {
  return each.length <= charactersMax ? each : Array.from(each).slice(0, charactersMax).join('');
}
