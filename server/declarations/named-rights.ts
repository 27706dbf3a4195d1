/** Finds the directives `@right`, and checks their names. Their paths and conditions are read as those of `@access` are. */
import { Kind, type ConstDirectiveNode, type ObjectTypeDefinitionNode } from 'graphql';
import { associationRights, entityRights } from '#server/graph/rules/access-rules.ts';
import { typeNamed } from '#server/graph/schema-names.ts';
import { directiveText, directiveValue, directivesOf } from './type-nodes.ts';
import { allOperations } from './typed/entity-operations.ts';
import type { SchemaContext } from './schema-context.ts';

/** One directive `@right` at one entity type. That of an interface counts at each type that implements it. */
export interface RightStatement {
  readonly directive: ConstDirectiveNode;
  readonly object: ObjectTypeDefinitionNode;
  /** The stored name of `object`. */
  readonly type: string;
  readonly name: string;
}

/** The arguments of `@access`. */
export const builtInRights: ReadonlySet<string> = new Set([...entityRights, ...associationRights, 'write', 'call']);

export function statementsOfRights({ known, declared, errors }: SchemaContext): readonly RightStatement[] {
  const stated = known.objects.flatMap((object) => {
    const interfaces = (object.interfaces ?? []).flatMap(({ name }) => known.interface(name.value) ?? []);
    const directives = [...interfaces, object].flatMap((each) => directivesOf(each, 'right'));
    return directives.map((directive) => ({ directive, object }));
  });
  for (const each of known.all.filter((definition) => definition.kind === Kind.INTERFACE_TYPE_DEFINITION))
    for (const directive of directivesOf(each, 'right'))
      if (!stated.some((statement) => statement.directive === directive))
        errors.warn(directive, `@right has no effect, since no type implements ${each.name.value}`);
  if (stated.length === 0) return [];
  const mutations = new Set(allOperations(known).flatMap(({ create, update }) => [create, update]));
  return stated.flatMap(({ directive, object }) => {
    const type = typeNamed(declared.entities, object.name.value)?.type;
    const name = directiveText(directive, 'name') ?? '';
    const problem =
      type === undefined
        ? `${object.name.value} has @right, and is not an @entity type`
        : problemOf(directive, name, mutations);
    if (problem !== null) errors.add(directive, problem);
    return type === undefined || problem !== null ? [] : { directive, object, type, name };
  });
}

/** `mutations`: those that `graph.may` tries. It takes their names where it takes that of a right. */
function problemOf(directive: ConstDirectiveNode, name: string, mutations: ReadonlySet<string>): string | null {
  if (!/^[A-Za-z]\w*$/.test(name)) return 'name of @right must be a word like that of a field, such as "member"';
  if (builtInRights.has(name)) return `${name} is a built-in right: state it with @access, or choose another name`;
  if (mutations.has(name)) return `${name} is the name of a mutation, which graph.may tries: choose another name`;
  return directiveValue(directive, 'who')?.kind === Kind.NULL ? 'who of @right must be a list of paths' : null;
}
