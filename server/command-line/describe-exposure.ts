import { changesMax, verbs, type Ability, type Exposure } from '#server/checks/escalations/exposure.ts';

/** Says what people without any role can do with other people's data, as lines of text. */
export function describeExposure({ visitor, stranger, cutAtChanges }: Exposure, columns: number): readonly string[] {
  const all = [...visitor, ...stranger];
  const notes = [
    stranger.some(({ field }) => field !== null) && "A field in parentheses leads to another person's entity.",
    stranger.some(({ verb }) => verb === 'create' || verb === 'add') &&
      'People create and add only where they can read.',
    all.some(({ verb }) => verb === 'call') && 'What functions allow is not included.',
  ].filter(Boolean);
  const hasTrigger = all.some((each) => [each, ...each.after].some(({ hasTrigger }) => hasTrigger));
  return [
    '',
    `With other people's data, a visitor can${visitor.length === 0 ? ' do nothing.' : ''}`,
    ...linesOf(visitor, columns),
    `A signed-in stranger can${stranger.length === 0 ? ` do nothing more, even after ${changesMax} changes of their own.` : visitor.length === 0 ? '' : ' also'}`,
    ...linesOf(stranger, columns),
    ...(notes.length === 0 ? [] : wrapped('', notes.join(' ').split(' '), columns)),
    ...(hasTrigger ? ['* A trigger may refuse this change.'] : []),
    ...(cutAtChanges === null
      ? []
      : [
          `The search has reached its limit, so ${cutAtChanges === 0 ? 'this list is incomplete' : `what takes ${cutAtChanges} or more changes may be missing`}.`,
        ]),
  ];
}

/** What needs the same changes and conditions stands together, below a line that names them. */
function linesOf(abilities: readonly Ability[], columns: number): readonly string[] {
  const ordered = abilities.toSorted(
    (a, b) => a.after.length - b.after.length || a.conditions.length - b.conditions.length,
  );
  return [...Map.groupBy(ordered, headingOf)].flatMap(([heading, group]) => [
    ...(heading === '' ? [] : wrapped('  ', `${heading}:`.split(' '), columns)),
    ...verbs.flatMap((verb) => {
      const places = [
        ...Map.groupBy(
          group.filter((each) => each.verb === verb),
          ({ place }) => place,
        ),
      ];
      const items = places.map(([place, same], nth) => {
        const fields = [...new Set(same.flatMap(({ field }) => field ?? []))].join(', ');
        return `${place}${fields && ` (${fields})`}${same.some(({ hasTrigger }) => hasTrigger) ? '*' : ''}${nth < places.length - 1 ? ',' : ''}`;
      });
      const isAll = heading === '' && ['read', 'update', 'delete'].includes(verb);
      return items.length === 0
        ? []
        : wrapped(`${heading === '' ? '  ' : '    '}${verb} ${isAll ? 'every ' : ''}`, items, columns);
    }),
  ]);
}

function headingOf({ after, conditions }: Ability): string {
  const changes = after.map(({ text, hasTrigger }) => `${text}${hasTrigger ? '*' : ''}`).join(', then ');
  return [conditions.length > 0 && `if ${conditions.join(' and ')}`, changes && `after they ${changes}`]
    .filter(Boolean)
    .join(', ');
}

/** Further lines begin below the first word. */
function wrapped(prefix: string, words: readonly string[], columns: number): readonly string[] {
  const lines: string[] = [];
  for (const word of words) {
    const longer = `${lines.at(-1)} ${word}`;
    if (lines.length > 0 && longer.length <= columns) lines.splice(-1, 1, longer);
    else lines.push((lines.length === 0 ? prefix : ' '.repeat(prefix.length)) + word);
  }
  return lines;
}
