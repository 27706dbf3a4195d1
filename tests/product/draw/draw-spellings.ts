import { abstractOf, fieldOf, type App, type Field, type Property } from '../model/app.ts';
import { newNames } from '../site/names.ts';
import type { Draws } from './draws.ts';

/** Lets `@constraint` require some of the required associations and sizes, in place of their `!`. */
export function withNullableRequired(draws: Draws, app: App): App {
  const drawn = <Part extends Field | Property>(part: Part): Part =>
    part.isRequired && !part.isBuiltIn && draws.chance(0.7) ? { ...part, isNullable: true } : part;
  const types = app.types.map((type) => ({
    ...type,
    properties: type.properties.map((each) => (each.name === 'size' ? drawn(each) : each)),
  }));
  return { ...app, types, fields: app.fields.map(drawn) };
}

/** Draws how the schema writes each association: most in the short form, some with stated names, and some with `of` at one end only. */
export function withSpellings(draws: Draws, app: App): App {
  const spellings = new Map<string, Field['spelling']>();
  for (const field of app.fields) {
    const other = fieldOf(app, field.inverse);
    // Only the long form can say that there is no inverse.
    if (spellings.has(field.name) || field.isBuiltIn || field.isOneWay || other.isOneWay) continue;
    // The field of a union needs `of`. Otherwise each member would get a separate association.
    const [first, second] =
      abstractOf(app, other.type)?.kind === 'union' || draws.chance(0.7) ? [field, other] : [other, field];
    const form = draws.pick(['short', 'short', 'short', 'mixed', 'long'] as const);
    spellings.set(first.name, form === 'short' ? 'short' : undefined);
    // Only a field that states a name can state the former one.
    const keepsName = [...newNames.keys()].every((name) => !second.association.includes(name));
    const hasOf = form === 'short' || (form === 'mixed' && first !== second && keepsName);
    spellings.set(second.name, hasOf ? 'of' : undefined);
  }
  return { ...app, fields: app.fields.map((field) => ({ ...field, spelling: spellings.get(field.name) })) };
}
