import type { SchemaDeclarations } from '#server/declarations/read-declarations.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import {
  associationRights,
  clausesOf,
  entityRights,
  nobody,
  noRule,
  propertyRights,
  textsOf,
} from '#server/graph/rules/access-rules.ts';
import type { AccessRules, Clause, Rule } from '#server/graph/rules/access-rules.ts';
import { ruleOfAction } from '#server/graph/rules/actions.ts';
import { entityTypeName, propertyName } from '#server/graph/schema-names.ts';
import { fittedTable } from './fitted-table.ts';

/** A type, a property or an association, with its rules in the order of the columns. */
interface Row {
  readonly name: string;
  readonly rules: readonly Rule[];
  /** Who has the first right if no grant narrows it. Absent: everybody. */
  readonly widest?: string;
}

/** Describes the access rules of a schema as tables for a terminal with this many columns. Empty if there are no rules. */
export function describeRules(
  { declarations, functionFields }: Pick<SchemaDeclarations, 'declarations' | 'functionFields'>,
  columns: number,
): readonly string[] {
  const { entities, rules } = declarations;
  if (rules === undefined) return [];
  const table = (head: readonly string[], rows: readonly Row[], writers: string): readonly string[] => {
    const cells = rows.map((row) => cellsOf(row, writers));
    return rows.length === 0 ? [] : ['', ...fittedTable(head, cells, columns)];
  };
  const { subject, types, properties, associations, lists } = rules;
  const nameOf = (type: string, name: string): string => {
    const property = entities.get(type)?.properties.get(name);
    return property ? propertyName(property) : name;
  };
  const readersOf = (type: string): string => `who may read the ${entityTypeName(declarations, type)}`;
  const ofTypes = [...entities.keys()].map((type): Row => {
    return {
      name: entityTypeName(declarations, type),
      rules: entityRights.map((right) => types.get(type)?.[right] ?? noRule),
    };
  });
  const ofProperties = [...properties].flatMap(([type, byName]) =>
    [...byName].map(([name, { read, write }]): Row => {
      return {
        name: `${entityTypeName(declarations, type)}.${nameOf(type, name)}`,
        rules: [read, entities.get(type)?.properties.get(name)?.computed === undefined ? write : nobody],
        widest: readersOf(type),
      };
    }),
  );
  const ofAssociations = [...associations.values()].map(({ field, read, add, remove }): Row => ({
    name: field,
    rules: [read, add, remove],
    widest: 'who may read both ends',
  }));
  const ofLists = [...lists].flatMap(([type, byName]) =>
    [...byName].map(([name, read]): Row => ({
      name: `${entityTypeName(declarations, type)}.${name}`,
      rules: [read],
      widest: readersOf(type),
    })),
  );
  const ofNamed = [...(rules.named ?? [])].flatMap(([type, byName]) =>
    [...byName].map(([name, rule]): Row => ({
      name: `${name} of ${entityTypeName(declarations, type)}`,
      rules: [rule],
    })),
  );
  const ofActions = actionRows(rules, functionFields);
  const clauses = [...ofNamed, ...ofLists, ...ofTypes, ...ofProperties, ...ofAssociations].flatMap((row) =>
    row.rules.flatMap(clausesOf),
  );
  if (subject === null && clauses.length + properties.size + associations.size + lists.size === 0)
    return ['', reserved(declarations, rules), ...table(['action', 'allowed to'], ofActions, '')];
  const person = subject && entityTypeName(declarations, subject.type);
  return [
    '',
    `${subject ? `Clients act as the ${person} whose ${nameOf(subject.type, subject.property)} is the subject of their token. ` : ''}Operators may do everything.`,
    ...table(['named right', 'who has it'], ofNamed, ''),
    ...table(['type', ...entityRights], ofTypes, person ? `every ${person}` : 'everybody'),
    ...table(['property', ...propertyRights], ofProperties, 'who may change it'),
    ...(ofProperties.length > 0 ? ['Of these, only those count who may also read or update the entity.'] : []),
    ...table(['association', ...associationRights], ofAssociations, 'who may change it'),
    ...table(['list', 'read'], ofLists, ''),
    ...table(['action', 'allowed to'], ofActions, ''),
  ];
}

/** Every function has a row, so that a forgotten rule shows. */
function actionRows(rules: AccessRules, functions: SchemaDeclarations['functionFields']): readonly Row[] {
  const names = new Set([...(rules.actions?.keys() ?? []), ...functions.map(({ action }) => action)]);
  return [...names].map((name) => ({
    name,
    rules: [ruleOfAction(rules, name)],
    widest: functions.some((each) => each.action === name && each.isForVisitors)
      ? 'everybody'
      : 'everybody who may write',
  }));
}

function reserved(declarations: Declarations, { types }: AccessRules): string {
  const texts = [...types].map(([type, rules]) => {
    const rights = entityRights.filter((right) => rules[right].grants !== null);
    return `${rights.join(', ')} a ${entityTypeName(declarations, type)}`;
  });
  return `Only operators may ${texts.join('; ')}. There are no other rules.`;
}

/** The first right is `read`. `writers`: who has the others if no grant is stated. A rule with conditions or denials takes several lines. */
function cellsOf({ name, rules, widest = 'everybody' }: Row, writers: string): readonly (readonly string[])[] {
  return [[name], ...rules.map((rule, position) => linesOf(rule, position === 0 ? widest : writers))];
}

function linesOf({ grants, denials }: Rule, byDefault: string): readonly string[] {
  const grouped = (clauses: readonly Clause[]): readonly string[] => {
    const { plain = [], others = [] } = Object.groupBy(textsOf(clauses), (text) =>
      text.includes(' ') ? 'others' : 'plain',
    );
    return [plain.join(', '), ...others].filter(Boolean);
  };
  const granted = grants === null ? [byDefault] : grants.length === 0 ? ['nobody'] : grouped(grants);
  return [...granted, ...grouped(denials).map((text) => `but not ${text}`)];
}
