/** Work on indexes is counted in steps of a microsecond or two. */
import type { Association, Entity } from '#server/graph/entity.ts';
import { unparsedProperties } from '#server/graph/payload/large-properties.ts';

/** Splitting so many characters into words is one step. */
export const charactersPerStep = 20;
/** Folding is slow beyond ASCII. It takes a step for so many bytes that UTF-8 needs beside the first of each character. */
const extraBytesPerStep = 8;

/** Reading an entity or an edge is one step, and more if its properties are large. */
export function stepsFor(holder: Entity | Association | null | undefined): number {
  return 1 + ((holder && unparsedProperties(holder)?.length) ?? 0) / 200;
}

/** Folding the texts among these values, and splitting them into words. */
export function stepsForTexts(values: readonly unknown[]): number {
  let steps = 0;
  for (const value of values)
    if (typeof value === 'string')
      steps += value.length / charactersPerStep + (Buffer.byteLength(value) - value.length) / extraBytesPerStep;
  return steps;
}
