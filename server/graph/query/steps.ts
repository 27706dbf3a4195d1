/** Work on indexes and conditions is counted in steps of a microsecond or two. */
import type { Association, Entity } from '../entity.ts';
import { lengthToParse, unparsedLength } from '../payload/large-properties.ts';

/** Bounds the work that holds the thread. */
export interface Meter {
  /** Counts work before it is done. If that is too much, it throws, or returns false and the result stays undecided. */
  charge(steps: number): boolean;
}

/** Splitting this many characters into words is one step. */
export const charactersPerStep = 20;
/** Folding is slow beyond ASCII. It takes a step for this many bytes that UTF-8 needs beside the first of each character. */
const extraBytesPerStep = 8;

/** One of these characters is folded into up to 18. */
const wholeWords = /[\u3200-\u33ff\ufdf0-\ufdfc]/;
const foldedPerStep = { characters: 64, signs: 10 };
const isPlain = Array.from({ length: 128 }, (_, code) => /[a-z\d ]/i.test(String.fromCharCode(code)));
const parsedPerStep = 200;
/** Folding a text of up to this many steps is counted with the reading of its entity. */
const shortTextSteps = 5;
const shortTextLength = 16;
/** Comparing a value with this many others is one step. */
export const comparisonsPerStep = 64;

/** Reading an entity or an edge is one step, and more if its properties are large. */
export function stepsFor(holder: Entity | Association | null | undefined): number {
  return 1 + (holder ? unparsedLength(holder) : 0) / parsedPerStep;
}

/** Folding the texts among these values, and splitting them into words. */
export function stepsForTexts(values: readonly unknown[]): number {
  let steps = 0;
  for (const value of values)
    if (typeof value === 'string') steps += value.length / charactersPerStep + stepsBeyondAscii(value);
  return steps;
}

/** Folding them for an order or a condition, beyond what reading their entity has counted. */
export function stepsToFold(values: readonly unknown[]): number {
  let steps = 0;
  for (const value of values)
    if (typeof value === 'string' && value.length > shortTextLength)
      steps += value.length / foldedPerStep.characters + signsIn(value) / foldedPerStep.signs + stepsBeyondAscii(value);
  return Math.max(0, steps - shortTextSteps);
}

function stepsBeyondAscii(text: string): number {
  const steps = (Buffer.byteLength(text) - text.length) / extraBytesPerStep;
  return steps > 0 && wholeWords.test(text) ? 4 * steps : steps;
}

/** How many characters are no spaces, and no letters or digits of ASCII. */
function signsIn(text: string): number {
  let signs = 0;
  for (let at = 0; at < text.length; at++) if (isPlain[text.charCodeAt(at)] !== true) signs += 1;
  return signs;
}

/** Reading the properties, which are parsed each time if they are large. */
export function stepsToParse(holder: Pick<Entity, 'properties'>): number {
  return lengthToParse(holder) / parsedPerStep;
}
