/** Tells the refusals of an app from the errors of its packages and of Node, which may quote a key or a path. */
import { existsSync, realpathSync } from 'node:fs';
import { sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { FunctionsCode } from './messages.ts';

/** The file and the line of the first frame, which may have the name of a function. The code of `eval` counts for its caller. */
const firstFrame = /^.*\n +at (?:[^\n(]* \()?(?<isEval>eval at [^\n(]* \()*(?<place>.*?):(?<line>\d+):\d+/;

/** Whether it is a plain Error that a file of the app has made. If its stack does not show that, it is none. */
export function isOwnRefusal(error: unknown, { packageFolder, texts }: FunctionsCode): boolean {
  if (!(error instanceof Error) || Object.getPrototypeOf(error) !== Error.prototype) return false;
  const { message, stack = '' } = error;
  // The message is skipped, since it may quote input that looks like a frame.
  const frames = stack.includes(message) ? stack.slice(stack.indexOf(message) + message.length) : '';
  const { isEval, line, place } = firstFrame.exec(frames)?.groups ?? {};
  if (place === undefined) return false;
  const path = place.startsWith('file:') ? fileURLToPath(place) : place;
  const text = texts[path] ?? Object.entries(texts).find(([each]) => withoutLinks(each) === path)?.[1];
  // A package may cut its own frames off. The stack then begins at the app's call, where no Error is made.
  if (text !== undefined) return isEval !== undefined || /Error/.test(text.split('\n')[Number(line) - 1] ?? '');
  // The app may also import the files of its package by a computed path or an alias.
  const folder = withoutLinks(packageFolder) + sep;
  return path.startsWith(folder) && !path.slice(folder.length).split(sep).includes('node_modules');
}

/** Node names a module by this path. */
function withoutLinks(path: string): string {
  return existsSync(path) ? realpathSync(path) : path;
}
