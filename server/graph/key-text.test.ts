import { describe, expect, test, vi } from 'vitest';
import { normalized, isKeyText, spellingsOf, storedKey } from './key-text.ts';

const nonJoiner = '\u200c';
const joiner = '\u200d';
const codes = (text: string): string => Array.from(text, (each) => each.codePointAt(0)?.toString(16)).join(' ');

describe('a key', () => {
  test.each([
    ['letters', 'ada_l-7.b'],
    ['accents', 'jose\u0301'],
    ['Persian, which a non-joiner tells apart', `می${nonJoiner}خواهم`],
    ['several of them', `می${nonJoiner}خواهم_نامه${nonJoiner}ها`],
    ['Hindi with a conjunct that is left open', `क्${nonJoiner}ष`],
    ['Sinhala, whose conjuncts want a joiner', `ශ්${joiner}රී`],
    ['Malayalam, with a joiner at its end', `അവന്${joiner}`],
    ['an emoji of three people', `👨${joiner}👩${joiner}👧`],
    ['an emoji between letters', `x👩🏽${joiner}🚀y`],
    ['an emoji with a selector', '❤\ufe0f'],
    ['a flag of tags', '🏴\u{e0067}\u{e0062}\u{e0065}\u{e006e}\u{e0067}\u{e007f}'],
    ['Chinese', '李小龙'],
  ])('may be %s', (_what, text) => expect(isKeyText(text)).toBe(true));

  test.each([
    ['nothing', ''],
    ['two spaces', 'a  b'],
    ['a space at the beginning', ' a'],
    ['a space at the end', 'a '],
    ['a joiner between Latin letters', `ad${joiner}a`],
    ['a non-joiner between Latin letters', `ad${nonJoiner}a`],
    ['a non-joiner after a letter that never joins', `ر${nonJoiner}خ`],
    ['a non-joiner at the end', `می${nonJoiner}`],
    ['two non-joiners', `می${nonJoiner}${nonJoiner}خواهم`],
    ['a joiner before a vowel sign', `क्${joiner}ा`],
    ['a joiner behind an emoji', `👨${joiner}`],
    ['a selector behind a letter', 'a\ufe0f'],
    ['a filler', 'ann\u3164'],
    ['a blank of Braille', 'ann\u2800'],
    ['a combining joiner', 'ann\u034f'],
    ['a mark of direction', '\u202eada'],
    ['a soft hyphen', 'a\u00adda'],
  ])('must not hold what nobody sees: %s', (_what, text) => expect(isKeyText(text)).toBe(false));

  test('is stored composed, and looked for in every form that 0.1.0 may have stored', () => {
    expect(storedKey('jose\u0301')).toBe('jos\u00e9');
    expect(spellingsOf('ada')).toEqual(['ada']);
    expect(spellingsOf('jose\u0301').map(codes)).toEqual(['6a 6f 73 65 301', '6a 6f 73 e9']);
    // Windows sends the tone marks of Vietnamese as separate characters.
    expect(spellingsOf('việt').map(codes)).toEqual(['76 69 1ec7 74', '76 69 65 323 302 74', '76 69 ea 323 74']);
  });
});

test('a text is normalized as Unicode says, and an absurd run of marks in pieces', () => {
  const usual = 'Việt Nam, ﬁn, Tiếng\u0323\u0301 ｶﾞ '.repeat(20);
  for (const form of ['NFC', 'NFD', 'NFKD'] as const) expect(normalized(usual, form)).toBe(usual.normalize(form));
  using normalize = vi.spyOn(String.prototype, 'normalize');
  expect(normalized(`a${'\u0301\u0323'.repeat(4_000)}`, 'NFD')).toHaveLength(8_001);
  expect(Math.max(...normalize.mock.contexts.map((text) => String(text).length))).toBeLessThan(40);
});
