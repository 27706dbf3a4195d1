import { getNamedType, isCompositeType, isInterfaceType, isObjectType } from 'graphql';
import type { GraphQLNamedType, GraphQLSchema } from 'graphql';

const depthMax = 5;
const listArguments = new Set(['first', 'after', 'last', 'before', 'since', 'until', 'where', 'orderBy', 'thenBy']);

/** A random selection set of the type, with aliases, repeated fields and fragments. */
export function randomSelection(
  schema: GraphQLSchema,
  type: GraphQLNamedType,
  options: {
    /** A whole number below `max`. */
    readonly draw: (max: number) => number;
    /** Directives of a fragment; default: none. */
    readonly directives?: () => string;
  },
  depth = 0,
): string {
  const { draw, directives = () => '' } = options;
  if (!isObjectType(type) && !isInterfaceType(type)) return '';
  const fields = Object.values(type.getFields()).filter(
    ({ args, type: of }) =>
      args.every(({ name }) => listArguments.has(name)) && (depth < depthMax || !isCompositeType(getNamedType(of))),
  );
  const chosen = ['__typename'];
  for (let count = 1 + draw(4); count > 0 && fields.length > 0; count--) {
    const field = fields[draw(fields.length)];
    if (field === undefined) continue;
    const first = field.args.some(({ name }) => name === 'first') ? ['', '(first: 2)', '(first: $first)'] : [''];
    const of = getNamedType(field.type);
    const inner = isCompositeType(of) ? ` { ${randomSelection(schema, of, options, depth + 1)} }` : '';
    const how = first[draw(first.length)] ?? '';
    // Each combination of field and argument has its own alias, so that repeated selections do not conflict.
    const name = how === '' ? field.name : `${field.name}${how.includes('$') ? 'V' : 'L'}: ${field.name}${how}`;
    const text = `${name}${inner}`;
    chosen.push(draw(4) === 0 ? `... on ${type.name} ${directives()} { ${text} }` : text);
  }
  if (isInterfaceType(type))
    for (const possible of schema.getPossibleTypes(type))
      if (draw(2) === 0)
        chosen.push(
          `... on ${possible.name} ${directives()} { ${randomSelection(schema, possible, options, depth + 1)} }`,
        );
  return chosen.join(' ');
}
