import type { DocumentNode, NameNode } from 'graphql';
import { isBuiltIn } from './later-files.ts';
import { directiveOf } from './type-nodes.ts';
import { KnownDefinitions } from './typed/known-definitions.ts';

/** A field of Query or Mutation that a function of the app answers. */
export interface FunctionField {
  /** Such as `Mutation.publish`. */
  readonly action: string;
  readonly name: NameNode;
  readonly isForVisitors: boolean;
}

/** `calls`: the names of the fields, without their type. */
export function functionFieldsIn({ definitions }: DocumentNode, calls: readonly string[]): readonly FunctionField[] {
  const known = new KnownDefinitions(definitions);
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
