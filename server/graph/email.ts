/** Email addresses, as accounts and rules compare them. */

/** RFC 5321, 4.5.3.1.3, without the angle brackets. */
const emailCharactersMax = 254;

/** Whether the text is one address, with nothing that could add a recipient or a header to a mail. */
export function isEmail(text: string): boolean {
  return text.length <= emailCharactersMax && /^[\p{L}\p{M}\p{N}.#$&'*+/=^_~-]+@[\p{L}\p{M}\p{N}.-]+$/u.test(text);
}

/** Whether a reader would take the text for an address. */
export function looksLikeEmail(text: string): boolean {
  const at = text.indexOf('@', 1);
  return at > 0 && text.includes('.', at);
}

/** The address in small letters. Unlike a folded name, it keeps ß and ı: `straße.de` and `strasse.de` are two domains. */
export function foldedEmail(email: string): string {
  return email.normalize('NFC').toLowerCase();
}

export function isSameEmail(one: string | null | undefined, other: string): boolean {
  return typeof one === 'string' && foldedEmail(one) === foldedEmail(other);
}
