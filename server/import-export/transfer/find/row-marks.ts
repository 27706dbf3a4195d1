/** Recognises entities that a trigger has changed, by a mark of their row. See `server/modules/import-marks`. */
import type { askForMarks } from '#server/modules/import-marks/ask-for-marks.ts';

export type RowMarks = NonNullable<Awaited<ReturnType<typeof askForMarks>>>;

/** The mark of a row without a key. `fields`: its single associations, whose ends may have no ids yet. */
export function markOfValues(
  marks: RowMarks,
  values: Iterable<readonly [string, unknown]>,
  fields: Iterable<string>,
): string {
  const given = [...values].filter(([, value]) => value !== null).toSorted(([one], [other]) => (one < other ? -1 : 1));
  return [marks.hash(JSON.stringify(given)), ...[...fields].toSorted()].join(' ');
}

/** The ends of the single associations that the row with this mark had. A trigger may have set others. */
export function endsOfRow(mark: string, ends: ReadonlyMap<string, string | null>): ReadonlyMap<string, string | null> {
  const [, ...fields] = mark.split(' ');
  return new Map(fields.map((field) => [field, ends.get(field) ?? null]));
}
