/** Finds what the rules of a schema probably do not mean. */
import type { ASTNode } from 'graphql';
import { isNever, withoutIds } from '#server/graph/rules/logic.ts';
import { conditionsIn, entityRights, isForAll, noRule, type AccessRules } from '#server/graph/rules/access-rules.ts';
import { entityTypeName, propertyName } from '#server/graph/schema-names.ts';
import { recipes } from './recipes.ts';
import { clauseKey } from './digest.ts';
import { isBuiltIn } from './later-files.ts';
import type { RuleContext } from './rule-paths.ts';
import { inWords } from './in-words.ts';
import type { SchemaErrors } from './schema-errors.ts';
import { Stated, type StatedClause } from './stated-rules.ts';

interface WarningOptions extends RuleContext {
  readonly errors: SchemaErrors;
  readonly isStrict: boolean;
  readonly types: ReadonlyMap<string, Stated>;
  readonly properties: ReadonlyMap<string, ReadonlyMap<string, Stated>>;
}

/** `firstRule`: a directive of the app. Built-in types are reported there, since the author has never seen their files. */
export function warnOfRules(rules: AccessRules, options: WarningOptions, firstRule: ASTNode | undefined): void {
  const { declared, objects, types, errors, isStrict } = options;
  // The rules of jobs do not make an app one with rules.
  if (firstRule === undefined && rules.subject === null) return;
  for (const type of declared.entities.keys()) {
    const name = entityTypeName(declared, type);
    const object = objects.get(name);
    const stated = types.get(type) ?? new Stated();
    const at = isBuiltIn(object) ? firstRule : object?.name;
    const omission = omissionIn(stated, isBuiltIn(object) ? `the built-in ${name}` : name, isStrict);
    if (at !== undefined && omission !== null) errors.warn(at, omission);
    for (const right of ['create', 'update', 'delete']) compareWithWrite(stated, right, name, options);
  }
  warnOfPublicEmail(rules, options);
}

function omissionIn(stated: Stated, name: string, isStrict: boolean): string | null {
  const omitted = entityRights.filter((right) => stated.ruleOfType(right, isStrict).grants === null);
  if (stated.isBuiltIn || omitted.length === 0) return null;
  if (!isStrict)
    return `no rule says who may ${inWords(omitted)} ${name}, so everybody may: see ${recipes.withoutStrict}`;
  // A refused change names its missing rule, but a hidden entity is just not there.
  return omitted.includes('read')
    ? `no rule says who may read ${name}, so only operators may: see ${recipes.statedRules}`
    : null;
}

/** Authors expect `delete` beside `write` to add people, or to narrow them. Each kind of schema does only one of the two. */
function compareWithWrite(stated: Stated, right: string, name: string, { errors, isStrict }: WarningOptions): void {
  const [at, own = [], write = []] = [stated.lists.get(right), stated.grants.get(right), stated.grants.get('write')];
  const lacking = inWords(notCovered(write, own).map(({ clause }) => clause.text));
  if (at === undefined || isBuiltIn(at) || lacking === '') return;
  const advice = `see ${isStrict ? recipes.rights : recipes.withoutStrict}`;
  if (!isStrict && own.length > 0)
    errors.warn(at, `${right} of ${name} replaces write, and takes that right from ${lacking}: ${advice}`);
  if (isStrict && notCovered(own, write).length === 0)
    errors[own.length === 0 ? 'add' : 'warn'](
      at,
      `${right} of ${name} only adds to write, and leaves that right to ${lacking}: ${advice}`,
    );
}

/** The grants that the others do not repeat. */
function notCovered(grants: readonly StatedClause[], others: readonly StatedClause[]): readonly StatedClause[] {
  if (others.some(({ clause, parts }) => parts === undefined && isForAll(clause))) return [];
  const keyOf = ({ clause, parts }: StatedClause): string => (parts ? clause.text : clauseKey(clause));
  const known = new Set(others.map(keyOf));
  return grants.filter((grant) => !known.has(keyOf(grant)));
}

/** A handle is meant to be public. A subject is private if it is an email address, or if the type has a key besides. */
function warnOfPublicEmail({ types }: AccessRules, options: WarningOptions): void {
  const { declared, errors, objects, properties, subject } = options;
  const person = subject && declared.entities.get(subject.type);
  const property = subject && person?.properties.get(subject.property);
  if (!subject || !person || !property || properties.get(person.type)?.get(property.name)?.grants.has('read')) return;
  const [type, name] = [entityTypeName(declared, person.type), propertyName(property)];
  const isEmail = subject.isEmail === true || (person.key ?? property.name) !== property.name;
  const { grants } = types.get(person.type)?.read ?? noRule;
  const isPublic = grants === null || grants.some((grant) => !isNever(withoutIds(conditionsIn(grant))));
  const field = objects.get(type)?.fields?.find((each) => each.name.value === name);
  if (isEmail && isPublic && field)
    errors.warn(
      field.name,
      `visitors can list ${type}.${name}, with which people sign in: see ${recipes.privateFields}`,
    );
}
