import { entityRights, type AccessPath, type AccessRules } from '#server/graph/access-rules.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import { followedMax } from '#server/graph/evaluation/access-paths.ts';
import { entityTypeName, propertyName } from '#server/graph/schema-names.ts';
import { textTable } from './text-table.ts';

type Row = readonly string[];

/** Describes the access rules of a schema as lines with a table. Empty if there are no rules. */
export function describeRules(declarations: Declarations): readonly string[] {
  const { entities, rules } = declarations;
  if (rules === undefined) return [];
  const { subject, types, properties, associations } = rules;
  if (subject === null) {
    const reserved = [...types].map(([type, rights]) => {
      const own = entityRights.filter((right) => rights[right] !== null);
      return `${own.join(', ')} a ${entityTypeName(declarations, type)}`;
    });
    return ['', `Only operators may ${reserved.join('; ')}. There are no other rules.`];
  }
  const property = entities.get(subject.type)?.properties.get(subject.property);
  const person = entityTypeName(declarations, subject.type);
  const ofTypes = [...entities.keys()].map((type): Row => {
    const rights = types.get(type);
    const allowed = entityRights.map((right) => {
      const paths = rights?.[right] ?? null;
      return paths ? textOf(paths) : right === 'read' ? 'everybody' : `every ${person}`;
    });
    return [entityTypeName(declarations, type), ...allowed];
  });
  const ofProperties = [...properties].flatMap(([type, byName]) =>
    [...byName].map(([name, paths]): Row => {
      const declared = entities.get(type)?.properties.get(name);
      return [`${entityTypeName(declarations, type)}.${declared ? propertyName(declared) : name}`, textOf(paths)];
    }),
  );
  const ofAssociations = [...associations.values()].map(({ field, add, remove }): Row => [
    field,
    add ? textOf(add) : 'who may change it',
    remove ? textOf(remove) : 'who may change it',
  ]);
  return [
    '',
    `Clients act as the ${person} whose ${property ? propertyName(property) : subject.property} is the subject of their token. Operators may do everything.`,
    '',
    ...textTable([['type', ...entityRights], ...ofTypes]),
    ...(ofProperties.length === 0 ? [] : ['', ...textTable([['property', 'read'], ...ofProperties])]),
    ...(ofAssociations.length === 0 ? [] : ['', ...textTable([['association', 'add', 'remove'], ...ofAssociations])]),
    ...(pathsIn(rules).some(goesOnAfterList)
      ? ['', `Where a path goes on after a list, it follows the newest ${followedMax} entries.`]
      : []),
  ];
}

function pathsIn({ types, properties, associations }: AccessRules): readonly AccessPath[] {
  const ofTypes = [...types.values()].flatMap((rights) => entityRights.flatMap((right) => rights[right] ?? []));
  const ofProperties = [...properties.values()].flatMap((byName) => [...byName.values()].flat());
  return [
    ...ofTypes,
    ...ofProperties,
    ...[...associations.values()].flatMap(({ add, remove }) => [add ?? [], remove ?? []].flat()),
  ];
}

function goesOnAfterList({ steps }: AccessPath): boolean {
  return steps.slice(0, -1).some(({ single }) => !single);
}

function textOf(paths: readonly AccessPath[]): string {
  return paths.length === 0 ? 'nobody' : paths.map(({ text }) => text).join(', ');
}
