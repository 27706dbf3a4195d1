import { getLocation, type ASTNode, type GraphQLError } from 'graphql';
import { locationOf } from './type-nodes.ts';

/** The schema files are invalid, contradict each other, or declare something impossible. Each line begins with file and line. */
export class SchemaError extends Error {
  /** Programs that embed a graph see the name and the code, so both stay. */
  override readonly name = 'SchemaContradiction';
  readonly code = 'SCHEMA_CONTRADICTION';

  constructor(place: ASTNode | string, message: string, others: readonly SchemaError[] = []) {
    const own = `${typeof place === 'string' ? place : locationOf(place)}: ${message}`;
    super([...new Set([own, ...others.map((other) => other.message)])].join('\n'));
  }
}

/** Collects contradictions, so that the author of the schema sees all of them at once. */
export class SchemaErrors {
  readonly #found: { readonly place: ASTNode | string; readonly message: string }[] = [];

  add(place: ASTNode | string, message: string): void {
    this.#found.push({ place, message });
  }

  /**
   * Reports a repetition where something is repeated, not where GraphQL has found it first: that may be in a built-in file. GraphQL has no
   * error codes, so a repetition is recognised by the message: there can be `only one`, or it can `only be` used or defined once. `advice`
   * is added to the message.
   */
  addError(error: GraphQLError, advice = ''): void {
    const [first, ...others] = error.nodes ?? [];
    const last = others.at(-1);
    if (first === undefined || last === undefined || !/ only (one|be) /.test(error.message))
      this.add(placeOfError(error), `${error.message}${advice}`);
    else this.add(last, `${error.message} See ${locationOf(first)}.`);
  }

  /** Throws SchemaError if there are any. */
  end(): void {
    const [first, ...rest] = this.#found.toSorted((left, right) => comparePlaces(left.place, right.place));
    if (first === undefined) return;
    const others = rest.map(({ place, message }) => new SchemaError(place, message));
    throw new SchemaError(first.place, first.message, others);
  }
}

/** Orders by file, then by line. */
function comparePlaces(...places: readonly [ASTNode | string, ASTNode | string]): number {
  const [left, right] = places.map((place) => (typeof place === 'string' ? place : locationOf(place)));
  return (left ?? '').localeCompare(right ?? '', 'en', { numeric: true });
}

/** With the column for what could not be parsed: `graph.graphql:29:7`. */
function placeOfError({ source, positions, nodes }: GraphQLError): ASTNode | string {
  const [position] = positions ?? [];
  if (source !== undefined && position !== undefined) {
    const { line, column } = getLocation(source, position);
    return nodes === undefined ? `${source.name}:${line}:${column}` : `${source.name}:${line}`;
  }
  return nodes?.[0] ?? 'schema';
}
