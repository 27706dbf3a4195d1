/** The text of a unique key, such as a handle: which characters it may have, and which texts count as the same key. */
import { keyBytesMax } from './limits.ts';

const zeroWidthNonJoiner = '\u200c';
/** A letter with its marks, a joiner or non-joiner, and the text that follows. */
const joined = /(\p{L}\p{M}*)([\u200c\u200d])(?=(\p{M}*\p{L}?))/gu;
/**
 * Characters that the words of a key must not have. Other kinds of spaces and invisible
 * characters (control characters, and those that a renderer may ignore, such as fillers and selectors) would make different keys look the
 * same.
 */
const unseen = /[\s\p{C}\p{Z}\p{Default_Ignorable_Code_Point}\u2800]/u;

/** Whether a text has nothing that can be seen. Characters that this version of Unicode does not know yet count as visible. */
export function isBlank(text: string): boolean {
  return !/[^\s\p{Cc}\p{Cf}\p{Z}\p{Default_Ignorable_Code_Point}\u2800]/u.test(text);
}

/** Whether a text has only visible characters, and single spaces between them. Joiners are allowed where Unicode allows them. */
export function isKeyText(text: string): boolean {
  return text.split(' ').every(isKeyWord);
}

function isKeyWord(text: string): boolean {
  if (text === '') return false;
  if (!unseen.test(text)) return true;
  // An emoji that is composed with joiners, selectors or tags counts as one visible character.
  const plain = text.replaceAll(/\p{RGI_Emoji}/gv, 'x').replaceAll(joined, withoutUsefulJoiner);
  return !unseen.test(plain);
}

/**
 * Removes a joiner that Unicode allows in identifiers: where it breaks a cursive connection (Persian), and in conjuncts (Indic scripts).
 * See UTS 39, 3.1.1, contexts A1, A2 and B. RFC 5892, A.1 and A.2, has the same rules for domain names, so the URL parser can check them.
 */
function withoutUsefulJoiner(whole: string, before: string, joiner: string, after: string): string {
  const isUseful =
    joiner === zeroWidthNonJoiner
      ? /\p{L}$/u.test(after) && URL.canParse(`http://${before}${joiner}${after}`)
      : !/^\p{M}/u.test(after) && URL.canParse(`http://${before}${joiner}`);
  return isUseful ? before : whole;
}

/** Marks, and the two letters that decompose into some. */
const manyMarks = /[\p{M}\uff9e\uff9f]{32}/gu;

/**
 * Like `text.normalize(form)`, whose time grows with the square of the number of marks on one letter. No language has more than 30 (UAX 15,
 * Stream-Safe Text Format), so longer runs of them are normalized in pieces.
 */
export function normalized(text: string, form: 'NFC' | 'NFD' | 'NFKD'): string {
  if (text.length <= 64) return text.normalize(form);
  let [whole, from] = ['', 0];
  for (const { index, 0: marks } of text.matchAll(manyMarks)) {
    whole += text.slice(from, index + marks.length).normalize(form);
    from = index + marks.length;
  }
  return whole + text.slice(from).normalize(form);
}

/** The form in which a key is stored (NFC): a letter and its accents are one character where Unicode has it. */
export function storedKey(text: string): string {
  return normalized(text, 'NFC');
}

/**
 * All texts under which a key may be stored, the given one first. Usually there is only one. For stored data of 0.1.0: keys were stored
 * composed, decomposed (like file names of macOS), or with the tone marks of Vietnamese as separate characters (as Windows keyboards send
 * them).
 */
export function spellingsOf(text: string): readonly string[] {
  // No key is that long, in any spelling.
  if (text.length > 2 * keyBytesMax) return [text];
  if (printableAscii.test(text)) return [text];
  const decomposed = normalized(text, 'NFD');
  const composed = storedKey(text);
  if (decomposed === text && composed === text) return [text];
  return [...new Set([text, composed, decomposed, decomposed.replaceAll(/\p{L}\p{M}+/gu, withTonesApart)])];
}

const printableAscii = /^[ -~]*$/;
const tones = /[\u0300\u0301\u0303\u0309\u0323]/g;

function withTonesApart(letter: string): string {
  return normalized(letter.replaceAll(tones, ''), 'NFC') + (letter.match(tones) ?? []).join('');
}
