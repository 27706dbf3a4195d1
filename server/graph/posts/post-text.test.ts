import { expect, test } from 'vitest';
import { indexWords, queryWords } from '../query/search-words.ts';
import { textParts, tagsIn } from './post-text.ts';

const linksIn = (text: string): readonly string[] =>
  textParts(text).flatMap((part) => (part.kind === 'address' ? [part.text] : []));

test.each([
  ['see https://example.com/a?b=c#d.', ['https://example.com/a?b=c#d']],
  ['(http://example.com/x), or https://example.org!', ['http://example.com/x', 'https://example.org']],
  ['https://en.wikipedia.org/wiki/Graph_(abstract)', ['https://en.wikipedia.org/wiki/Graph_(abstract)']],
  ['(see https://en.wikipedia.org/wiki/Graph_(abstract))', ['https://en.wikipedia.org/wiki/Graph_(abstract)']],
  ['HTTPS://EXAMPLE.COM/ and http://موقع.example/مرحبا', ['HTTPS://EXAMPLE.COM/', 'http://موقع.example/مرحبا']],
  ['見てhttps://example.com/。', ['https://example.com/']],
  ['one\nhttps://a.example\nhttps://b.example\n', ['https://a.example', 'https://b.example']],
])('finds the addresses in %j', (text, links) => {
  expect(linksIn(text)).toEqual(links);
});

test.each([
  'javascript:alert(1)',
  'data:text/html,x',
  'ftp://example.com',
  'xhttps://example.com',
  'http://',
  'https://...',
  'example.com',
  '',
])('makes no link of %j', (text) => {
  expect(linksIn(text)).toEqual([]);
});

test('ends an address where an invisible character could disguise it', () => {
  expect(linksIn('https://example.com/\u202egnp.exe')).toEqual(['https://example.com/']);
});

test.each([
  ['Thanks, @ada.lovelace. See #boat and #Sør!', ['@ada.lovelace', '#boat', '#Sør']],
  ['(@bob) #山 ＠kim ＃海 #1 #2nd a#b mail@example.com', ['@bob', '#山', '＠kim', '＃海', '#2nd']],
  ["That was @ada’s idea, and @bob's, from #Oslo´s port", ['@ada', '@bob', '#Oslo']],
  ['امروز #کتاب\u200cخانه باز است #ශ්\u200dරී #a\u200c #b\u202ec', ['#کتاب\u200cخانه', '#ශ්\u200dරී', '#a', '#b']],
  ['#boat™ #️⃣ https://example.com/?by=@ada', ['#boat']],
  ['https://example.com/@ada#boat &#39; ##x @', []],
])('finds the mentions and hashtags in %j', (text, tags) => {
  expect(tagsIn(text)).toEqual(tags);
  // The search for each of them finds the text, and no other tag does.
  const asked = tags.flatMap((tag) => queryWords(tag, { ofPosts: true }).map((word) => word.text));
  expect(indexWords([text], { ofPosts: true }).filter((word) => /^[#@]/.test(word))).toEqual(asked);
});

test('a long run of brackets or joiners is read in linear time', () => {
  const before = process.cpuUsage();
  expect(linksIn(`https://a.example/${')'.repeat(100_000)}`)).toEqual(['https://a.example/']);
  expect(tagsIn(`#a${'\u200c'.repeat(100_000)} @${'a.'.repeat(50_000)}`)).toHaveLength(2);
  expect(process.cpuUsage(before).user / 1_000).toBeLessThan(1_000);
});

test('keeps every character of the text', () => {
  const text = ' a @ada https://b.example/c). \n\n(http://) d\u202e ';
  expect(
    textParts(text)
      .map((part) => part.text)
      .join(''),
  ).toBe(text);
});
