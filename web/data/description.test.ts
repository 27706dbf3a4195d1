import { createElement } from 'react';
import { renderToStaticMarkup } from 'react-dom/server';
import { expect, test } from 'vitest';
import { Description } from './description.tsx';

test.for([
  ['Set by `follow` or `accept`.', 'Set by <code>follow</code> or <code>accept</code>.'],
  ['A single ` stays.', 'A single ` stays.'],
  ['<b> and `<i>`', '&lt;b&gt; and <code>&lt;i&gt;</code>'],
] as const)('a description shows code as code, and all else as text: %s', ([text, shown]) => {
  expect(renderToStaticMarkup(createElement(Description, { text }))).toBe(`<p class="faint">${shown}</p>`);
});
