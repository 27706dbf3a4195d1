import type { NameNode } from 'graphql';
import type { Declarations } from '#server/graph/declarations.ts';
import { isClosed } from '#server/graph/rules/access-rules.ts';
import { isBuiltIn } from './later-files.ts';
import type { SchemaErrors } from './schema-errors.ts';
import { directiveOf } from './type-nodes.ts';
import type { KnownDefinitions } from './typed/known-definitions.ts';

/** A field of Query or Mutation that a function of the app answers. */
export interface FunctionField {
  /** Such as `Mutation.publish`. */
  readonly action: string;
  readonly name: NameNode;
  readonly isForVisitors: boolean;
}

/** `calls`: the names of the fields, without their type. */
export function functionFieldsIn(known: KnownDefinitions, calls: readonly string[]): readonly FunctionField[] {
  return ['Query', 'Mutation'].flatMap((type) =>
    (known.object(type)?.fields ?? [])
      .filter((field) => calls.includes(field.name.value) && !isBuiltIn(field))
      .filter((field) => type === 'Mutation' || directiveOf(field, 'async'))
      .map((field) => ({
        action: `${type}.${field.name.value}`,
        name: field.name,
        isForVisitors: directiveOf(field, 'visitors') !== undefined,
      })),
  );
}

/** A function may bypass the rules, so each must name its callers. `@visitors` says that it is for everybody. */
export function refuseOpenFunctions(
  fields: readonly FunctionField[],
  { rules }: Declarations,
  errors: SchemaErrors,
): void {
  if (!isClosed(rules)) return;
  const people = rules?.subject
    ? '@access(call: ["signedIn"]) for all people'
    : '@access(call: ["everybody"]) for all who may write';
  for (const { action, name, isForVisitors } of fields) {
    const rule = rules?.actions?.get(action);
    if (!isForVisitors && !rule?.grants && !rule?.openedBy)
      errors.add(
        name,
        `no rule says who may call ${name.value}: add ${people}, or @access(call: []) for only operators and jobs`,
      );
  }
}
