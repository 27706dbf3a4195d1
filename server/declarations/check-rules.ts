/** Finds what the rules of a schema probably do not mean. */
import type { ASTNode } from 'graphql';
import { isNever, withoutIds } from '#server/graph/rules/logic.ts';
import { conditionsIn, isForAll, noRule, type AccessRules } from '#server/graph/rules/access-rules.ts';
import { entityTypeName, propertyName } from '#server/graph/schema-names.ts';
import { recipes } from './recipes.ts';
import { clauseKey } from './digest.ts';
import { isBuiltIn } from './later-files.ts';
import { inWords } from './in-words.ts';
import type { SchemaErrors } from './schema-errors.ts';
import { Stated, type StatedClause } from './stated-rules.ts';
import { objectOf, fieldAt, type SchemaContext } from './schema-context.ts';

interface CheckOptions extends SchemaContext {
  readonly types: ReadonlyMap<string, Stated>;
  readonly properties: ReadonlyMap<string, ReadonlyMap<string, Stated>>;
}

/** `firstRule`: a directive of the app. Built-in types are reported there, since the author has never seen their files. */
export function checkRules(rules: AccessRules, options: CheckOptions, firstRule: ASTNode | undefined): void {
  const { declared, types, errors } = options;
  for (const type of declared.entities.keys()) {
    const name = entityTypeName(declared, type);
    const object = objectOf(options, type);
    const stated = types.get(type) ?? new Stated();
    const [at, what] = isBuiltIn(object) ? [firstRule, `the built-in ${name}`] : [object?.name, name];
    // A refused change names its missing rule, but a hidden entity is just not there.
    if (at !== undefined && !stated.grants.has('read'))
      errors.warn(at, `no rule says who may read ${what}, so only operators may: see ${recipes.statedRules}`);
    for (const right of ['create', 'update', 'delete']) refuseNarrowing(stated, right, name, errors);
  }
  refusePublicEmail(rules, options);
}

/** Grants only add. One beside `write` that names nobody new is meant to narrow it, and would not. */
function refuseNarrowing(stated: Stated, right: string, name: string, errors: SchemaErrors): void {
  const [at, own = [], write = []] = [stated.lists.get(right), stated.grants.get(right), stated.grants.get('write')];
  const lacking = inWords(notCovered(write, own).map(({ clause }) => clause.text));
  if (at === undefined || lacking === '' || notCovered(own, write).length > 0) return;
  const advice = `state create, update and delete in place of write, or take the right away with @deny`;
  errors.add(at, `${right} of ${name} only adds to write, and leaves that right to ${lacking}: ${advice}`);
}

/** The grants that the others do not repeat. */
function notCovered(grants: readonly StatedClause[], others: readonly StatedClause[]): readonly StatedClause[] {
  if (others.some(({ clause, parts }) => parts === undefined && isForAll(clause))) return [];
  const keyOf = ({ clause, parts }: StatedClause): string => (parts ? clause.text : clauseKey(clause));
  const known = new Set(others.map(keyOf));
  return grants.filter((grant) => !known.has(keyOf(grant)));
}

/** A handle is meant to be public. A subject is private if it is an email address, or if the type has a key besides. */
function refusePublicEmail({ types }: AccessRules, options: CheckOptions): void {
  const { declared, errors, properties, subject } = options;
  const person = subject && declared.entities.get(subject.type);
  const property = subject && person?.properties.get(subject.property);
  if (!subject || !person || !property || properties.get(person.type)?.get(property.name)?.grants.has('read')) return;
  const [type, name] = [entityTypeName(declared, person.type), propertyName(property)];
  const isEmail = subject.isEmail === true || (person.key ?? property.name) !== property.name;
  const { grants } = types.get(person.type)?.read ?? noRule;
  const isPublic = grants === null || grants.some((grant) => !isNever(withoutIds(conditionsIn(grant))));
  const field = fieldAt(options, person.type, name);
  if (isEmail && isPublic && field)
    errors.add(
      field.name,
      `visitors can list ${type}.${name}, with which people sign in: add @access(read: ["self"]) to it, or @access(read: ["everybody"]) if that is meant`,
    );
}
