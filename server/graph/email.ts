/** Email addresses: how they are written and compared, and which one counts as confirmed. Accounts and rules share this. */
import { domainToASCII, domainToUnicode } from 'node:url';
import { credentialsProperty, type Entity } from './entity.ts';
import { normalized } from './key-text.ts';
import type { SubjectProperty } from './rules/access-rules.ts';

/** RFC 5321, 4.5.3.1.3, without the angle brackets. */
const emailCharactersMax = 254;
/** One address, with nothing that could add a recipient or a header to a mail. */
const oneEmail = /^([\p{L}\p{M}\p{N}.#$&'*+/=^_~-]+)@((?:[\p{L}\p{M}\p{N}-]+\.)*[\p{L}\p{M}\p{N}-]+)$/u;
/** What keyboards and the clipboard put around an address: spaces, invisible marks, and a full stop at the end. */
const padding = /^[\t\p{Zs}\p{Cf}]+|[.\t\p{Zs}\p{Cf}]+$/gu;

/**
 * The confirmed address of a person's account. Where names are addresses, it counts only while it is the name. So a
 * former mailbox opens nothing, whichever route or release has changed the name.
 */
export function confirmedEmail(person: Entity | null, subject: SubjectProperty): string | null {
  const account = person?.properties[credentialsProperty];
  const email = typeof account === 'object' && account !== null && 'email' in account ? account['email'] : null;
  if (typeof email !== 'string') return null;
  const name = person?.properties[subject.property];
  return !subject.isEmail || (typeof name === 'string' && isSameEmail(name, email)) ? email : null;
}

/**
 * The address as it is stored and mailed to, or null if the text is not one address. It keeps its capitals, and either
 * spelling of its domain, since apps look people up by the text that they have sent.
 */
export function normalizedEmail(text: string): string | null {
  const parts = partsOf(text);
  if (parts === null) return null;
  const { ascii, domain, local, unicode } = parts;
  return `${local}@${[ascii, unicode].includes(domain.toLowerCase()) ? domain : unicode}`;
}

/**
 * The texts in small letters under which an address may be stored: the given one first, and then with each spelling of
 * its domain, such as `bücher.example` and `xn--bcher-kva.example`. Usually all three are one.
 */
export function emailSpellings(text: string): readonly string[] {
  const parts = partsOf(text);
  const others = parts === null ? [] : [parts.unicode, parts.ascii].map((domain) => `${parts.local}@${domain}`);
  return [...new Set([text, ...others].map(inSmallLetters))];
}

/** One text for all spellings. Unlike a folded name, it keeps ß and ı: `straße.de` and `strasse.de` are two domains. */
export function foldedEmail(text: string): string {
  const parts = partsOf(text);
  return inSmallLetters(parts === null ? text : `${parts.local}@${parts.ascii}`);
}

export function isSameEmail(one: string | null | undefined, other: string): boolean {
  return typeof one === 'string' && (one === other || foldedEmail(one) === foldedEmail(other));
}

/** Whether a reader would take the text for an address. */
export function looksLikeEmail(text: string): boolean {
  const at = text.indexOf('@', 1);
  return at > 0 && text.includes('.', at);
}

export function inSmallLetters(email: string): string {
  return normalized(email, 'NFC').toLowerCase();
}

function partsOf(text: string): Readonly<Record<'local' | 'domain' | 'ascii' | 'unicode', string>> | null {
  if (text.length > 2 * emailCharactersMax) return null;
  const plain = withPlainSigns(text).replaceAll(padding, '').normalize('NFC');
  const [, local, domain] = oneEmail.exec(plain) ?? [];
  if (local === undefined || domain === undefined || plain.length > emailCharactersMax) return null;
  // Only international domains go through the parser of URLs, which would read digits as an IP address.
  if (!/\P{ASCII}|xn--/u.test(domain.toLowerCase()))
    return { local, domain, ascii: domain.toLowerCase(), unicode: domain.toLowerCase() };
  const ascii = domainToASCII(domain);
  const unicode = domainToUnicode(ascii);
  return /^[a-z\d.-]+$/.test(ascii) ? { local, domain, ascii, unicode } : null;
}

/** Replaces the curly apostrophe of phones, and the wide signs of Chinese and Japanese keyboards. */
function withPlainSigns(text: string): string {
  return text
    .replaceAll('’', "'")
    .replaceAll('＠', '@')
    .replaceAll(/[。．]/g, '.');
}
