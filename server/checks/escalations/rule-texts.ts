/** Writes parts of rules as a schema states them, for advice. */
import { Kind, parseConstValue, type ConstObjectFieldNode } from 'graphql';
import { memberText } from '#server/declarations/input-values.ts';
import type { PropertyDeclaration } from '#server/graph/declarations.ts';
import { pathOf, clausesOf, textsOf, type Clause } from '#server/graph/rules/access-rules.ts';
import { entityTypeName, propertyName, shownText } from '#server/graph/schema-names.ts';
import type { StatedGrant } from '../advice/edits.ts';
import { nameOfProperty } from './changes.ts';
import type { Demand } from './demands.ts';
import type { Way } from './search.ts';
import type { ListedValue } from './symbolic-graph.ts';

/** A clause, and the rule that it is a part of. */
export type Grant = Way['grants'][number];

/** One path of an `@access`, with the other arguments of that directive. */
export interface Statement {
  readonly path: string;
  readonly conditions: string;
}

export function statedGrant(way: Way, { demand, clause }: Grant): StatedGrant {
  const path = pathOf(clause);
  const isTwice = textsOf(clausesOf(demand.rule).filter((each) => pathOf(each) === path)).length > 1;
  const [name] =
    way.declarations.rules?.named
      ?.get(demand.at.type)
      ?.entries()
      .find(([, rule]) => rule === demand.rule) ?? [];
  const right = name === undefined ? demand.right : `the right ${name}`;
  return { place: placeOf(way, demand), right, path, ...(isTwice && { conditions: clause.text.slice(path.length) }) };
}

/** The type or field that has the rule. */
function placeOf(way: Way, { rule, right, at }: Demand): string {
  const { entities, rules } = way.declarations;
  const association = rules?.associations.values().find(({ read, add, remove }) => [read, add, remove].includes(rule));
  const property = entities
    .get(at.type)
    ?.properties.values()
    .find(({ name }) => {
      const stated = rules?.properties.get(at.type)?.get(name);
      return (right === 'write' ? stated?.write : stated?.read) === rule;
    });
  return (
    association?.field ??
    (property ? nameOfProperty(way, { entity: at, property }) : entityTypeName(way.declarations, at.type))
  );
}

/** The statement of a clause, without its `after`. */
export function statementOf(clause: Clause): Statement {
  const path = pathOf(clause);
  const conditions = clause.text
    .slice(path.length)
    .replace(/ (after \{|at a ).*/s, '')
    .replace(/^ where /, ', where: ')
    .replace(' if the caller has ', ', caller: ');
  return { path, conditions };
}

/** The directives that grant rights to these. Without any, it is left to operators. */
export function directivesText(rights: string | readonly string[], statements: readonly Statement[]): string {
  const lists = (paths: string): string =>
    [rights]
      .flat()
      .map((right) => `${right}: [${paths}]`)
      .join(', ');
  const directives = [...Map.groupBy(statements, ({ conditions }) => conditions)].map(
    ([conditions, all]) => `@access(${lists(pathsText(all.map(({ path }) => path)))}${conditions})`,
  );
  return directives.join(' ') || `@access(${lists('')})`;
}

export function pathsText(paths: readonly string[]): string {
  return [...new Set(paths)].map((path) => JSON.stringify(path)).join(', ');
}

/** A grant is to allow only these values of a property. */
export interface Limit {
  readonly property: PropertyDeclaration;
  readonly values: readonly ListedValue[];
  /** Default: `where`. */
  readonly argument?: 'where' | 'after';
}

/** They find a condition in the text of a clause, and skip the strings in it. */
const conditionPatterns = {
  where: /^(?:[^"]|"(?:[^"\\]|\\.)*")*? where (\{(?:[^"]|"(?:[^"\\]|\\.)*")*?\})(?: if the caller has \{| after \{|$)/,
  after: /^(?:[^"]|"(?:[^"\\]|\\.)*")*? after (\{.*\})$/s,
};

/** The whole condition of a limited grant. It repeats the present one, since a reader may well put it in that one's place. */
export function limitText({ text }: Clause, { property, values, argument = 'where' }: Limit): string {
  const own = whereText(property, values);
  const [, stated = '{}'] = conditionPatterns[argument].exec(text) ?? [];
  const present = parseConstValue(stated);
  const isReplaced = ({ name, value }: ConstObjectFieldNode): boolean =>
    name.value === propertyName(property) &&
    value.kind === Kind.OBJECT &&
    value.fields.every((each) => ['eq', 'in'].includes(each.name.value));
  const kept = present.kind === Kind.OBJECT ? present.fields.filter((field) => !isReplaced(field)) : [];
  if (kept.some(({ name }) => own.startsWith(`{ ${name.value}:`))) return `{ and: [${stated}, ${own}] }`;
  return `{ ${[own.slice(2, -2), ...kept.map(memberText)].join(', ')} }`;
}

/** Such as `{ role: { in: [MEMBER, ADMIN] } }`. */
function whereText(property: PropertyDeclaration, values: readonly ListedValue[]): string {
  const name = propertyName(property);
  if (values.includes(null)) {
    const all: readonly ListedValue[] = property.values ?? [true, false];
    return `{ not: ${whereText(
      property,
      all.filter((value) => !values.includes(value)),
    )} }`;
  }
  const texts = values.map((value) => valueText(property, value));
  if (property.kind === 'Boolean' && texts.length > 1)
    return `{ or: [${values.map((value) => whereText(property, [value])).join(', ')}] }`;
  return `{ ${name}: { ${texts.length === 1 ? `eq: ${texts.join()}` : `in: [${texts.join(', ')}]`} } }`;
}

export function valueText(property: PropertyDeclaration, value: ListedValue): string {
  return typeof value === 'string' ? shownText(property, value) : String(value);
}
