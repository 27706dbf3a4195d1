// Writes the parts of a GraphQL document.

export interface Variable {
  readonly name: string;
  readonly type: string;
  readonly value: unknown;
}

export function withArguments(name: string, given: readonly string[]): string {
  return given.length === 0 ? name : `${name}(${given.join(', ')})`;
}

/** A selection inside these fields. The outermost field comes first. */
export function nested(path: readonly string[], selection: string): string {
  return path.reduceRight((inner, outer) => `${outer} { ${inner} }`, selection);
}

/** An order as GraphQL writes it. */
export function literalOf(order: object): string {
  return JSON.stringify(order).replaceAll('"', '');
}
