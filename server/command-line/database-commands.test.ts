import { PassThrough } from 'node:stream';
import { expect, test } from 'vitest';
import { confirmByTyping } from './database-commands.ts';

test.each([
  ['the word', 'recover\r', true],
  ['another word', 'yes\r', false],
  ['nothing', '\r', false],
  ['Ctrl-C', '\u0003', false],
  ['Ctrl-D', '\u0004', false],
])('%s at the question is an answer', async (_what, typed, isConfirmed) => {
  const input = new PassThrough();
  // A terminal passes Ctrl-C and Ctrl-D on as characters while readline asks.
  const output = Object.assign(new PassThrough(), { isTTY: true });
  const answer = confirmByTyping('recover', { input, output });
  input.write(typed);
  expect(await answer).toBe(isConfirmed);
  expect(String(output.read(output.readableLength))).toMatch(/Type «recover» to continue: [\s\S]*\n$/);
});
