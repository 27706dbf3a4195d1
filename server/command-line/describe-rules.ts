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
import { placedRules, type PlacedRule } from '#server/graph/rules/placed-rules.ts';
import { entityTypeName, propertyName } from '#server/graph/schema-names.ts';
import { fittedTable } from './fitted-table.ts';

/** Describes the access rules of a schema as tables for a terminal with this many columns. Empty if there are no rules. */
export function describeRules(
  { declarations, functionFields }: Pick<SchemaDeclarations, 'declarations' | 'functionFields'>,
  columns: number,
): readonly string[] {
  const { entities, rules } = declarations;
  if (rules === undefined) return [];
  const calls = new Map(functionFields.map((field) => [field.action, field]));
  // Every type and every function has a row, so that a forgotten rule shows.
  const shown = placedRules(declarations).filter(
    ({ kind, member, rule }) => kind === 'entity' || rule !== noRule || (kind === 'action' && calls.has(member)),
  );
  const person = rules.subject && entityTypeName(declarations, rules.subject.type);
  const cellOf = ({ kind, from, member, right, rule }: PlacedRule): readonly string[] => {
    if (kind === 'action')
      return linesOf(
        ruleOfAction(rules, member),
        calls.get(member)?.isForVisitors ? 'everybody' : 'everybody who may write',
      );
    if (kind === 'entity' || kind === 'named')
      return linesOf(rule, person && !['read', 'may'].includes(right) ? `every ${person}` : 'everybody');
    if (right === 'read')
      return linesOf(
        rule,
        `who may read ${kind === 'association' ? 'both ends' : `the ${entityTypeName(declarations, from)}`}`,
      );
    const isComputed = kind === 'property' && entities.get(from)?.properties.get(member)?.computed !== undefined;
    return linesOf(isComputed ? nobody : rule, 'who may change it');
  };
  const table = (kind: PlacedRule['kind'], head: readonly string[], ...notes: readonly string[]): readonly string[] => {
    const places = Map.groupBy(
      shown.filter((each) => each.kind === kind),
      ({ place }) => (kind === 'named' ? place.split('.').toReversed().join(' of ') : place),
    );
    const rows = [...places].map(([name, rights]) => [[name], ...rights.map(cellOf)]);
    return rows.length === 0 ? [] : ['', ...fittedTable(head, rows, columns), ...notes];
  };
  const actions = table('action', ['action', 'allowed to']);
  const { subject, properties, associations, lists } = rules;
  const clauses = shown.flatMap(({ kind, rule }) => (kind === 'action' ? [] : clausesOf(rule)));
  if (subject === null && clauses.length + properties.size + associations.size + lists.size === 0)
    return ['', reserved(declarations, rules), ...actions];
  const login = subject && entities.get(subject.type)?.properties.get(subject.property);
  return [
    '',
    `${login ? `Clients act as the ${person} whose ${propertyName(login)} is the subject of their token. ` : ''}Operators may do everything.`,
    ...table('named', ['named right', 'who has it']),
    ...table('entity', ['type', ...entityRights]),
    ...table(
      'property',
      ['property', ...propertyRights],
      'Of these, only those count who may also read or update the entity.',
    ),
    ...table('association', ['association', ...associationRights]),
    ...table('list', ['list', 'read']),
    ...actions,
  ];
}

function reserved(declarations: Declarations, { types }: AccessRules): string {
  const texts = [...types].map(([type, rules]) => {
    const rights = entityRights.filter((right) => rules[right].grants !== null);
    return `${rights.join(', ')} a ${entityTypeName(declarations, type)}`;
  });
  return `Only operators may ${texts.join('; ')}. There are no other rules.`;
}

/** `byDefault`: who has the right if no grant is stated. A rule with conditions or denials takes several lines. */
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
