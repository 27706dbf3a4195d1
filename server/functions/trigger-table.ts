/** Reads the export `triggers`, in which an app names the changes for which its triggers run. */
import type { Declarations, EntityDeclaration } from '#server/graph/declarations.ts';
import { allChanges, type WantedChanges, type WatchedFields } from '#server/graph/evaluation/wanted-changes.ts';
import type { EntityType } from '#server/graph/identifiers.ts';
import { shownProperties, typeNamed } from '#server/graph/schema-names.ts';
import type { LoadedFile } from './messages.ts';
import type { Outline } from './outline.ts';

interface Schema {
  readonly declarations: Pick<Declarations, 'entities' | 'associations'>;
  readonly outline: Outline;
}

/** What each trigger of the file wants, in stored names. Unknown names are left out: `mistakesInTriggers` has them. */
export function triggersOf(
  { functions, triggers }: LoadedFile,
  schema: Schema,
): ReadonlyMap<EntityType, WantedChanges> {
  const wanted = new Map<EntityType, WantedChanges>();
  for (const entity of schema.declarations.entities.values()) {
    const { type, renamed: name = type } = entity;
    const named = triggers.get(name);
    if (named !== undefined) {
      const { update } = named;
      wanted.set(type, {
        ...named,
        update: typeof update === 'boolean' ? update : fieldsNamed(update, entity, schema),
      });
    } else if (functions.includes(name)) wanted.set(type, allChanges);
  }
  return wanted;
}

/** A wrong name would let changes pass that the trigger is meant to see. */
export function mistakesInTriggers({ functions, triggers }: LoadedFile, schema: Schema): readonly string[] {
  return [...triggers].flatMap(([name, { update }]) => {
    const entity = typeNamed(schema.declarations.entities, name);
    if (entity === undefined) return `triggers names ${name}, which is no entity type`;
    if ((entity.renamed ?? name) !== name) return `triggers names ${name}, which is now called ${entity.renamed}`;
    if (!functions.includes(name)) return `triggers names ${name}, but the file exports no such trigger`;
    return (typeof update === 'boolean' ? [] : update).flatMap((field) => {
      const { associations, properties } = fieldsNamed([field], entity, schema);
      if (associations.length + properties.length > 0) return [];
      const renamed = entity.properties.get(field)?.renamed;
      const what = renamed === undefined ? `no property or association of ${name}` : `now called ${renamed}`;
      return `triggers.${name}.update names ${field}, which is ${what}`;
    });
  });
}

function fieldsNamed(names: readonly string[], entity: EntityDeclaration, schema: Schema): WatchedFields {
  const fields = schema.outline.types[entity.renamed ?? entity.type] ?? [];
  return {
    properties: names.flatMap((name) => shownProperties(entity.properties).get(name) ?? []),
    associations: fields
      .flatMap(({ name, association }) => (names.includes(name) ? (association ?? []) : []))
      .flatMap((type) => typeNamed(schema.declarations.associations, type)?.type ?? []),
  };
}
