import { getLocation, type ASTNode, type GraphQLError } from 'graphql';
import { locationOf } from './type-nodes.ts';

/** The schema files are invalid, contradict each other, or declare something impossible. Each line begins with file and line. */
export class SchemaError extends Error {
  /** Programs that embed a graph see the name and the code, so both stay. */
  override readonly name = 'SchemaContradiction';
  readonly code = 'SCHEMA_CONTRADICTION';

  /** `location` null: the message begins with it. */
  constructor(location: string | null, message: string, furtherLines: readonly string[] = []) {
    super([...new Set([location === null ? message : `${location}: ${message}`, ...furtherLines])].join('\n'));
  }
}

/** Collects errors, so that the author of the schema sees all of them at once. */
export class SchemaErrors {
  readonly #found: { readonly location: string; readonly message: string }[] = [];
  readonly #warnings = new Set<string>();

  /** Each begins with file and line, by which they are ordered. */
  get warnings(): readonly string[] {
    return [...this.#warnings].toSorted((a, b) => a.localeCompare(b, 'en', { numeric: true }));
  }

  /** Reports something that is probably a mistake, and with which nodes start. */
  warn(at: ASTNode | string, message: string): void {
    this.#warnings.add(`${typeof at === 'string' ? at : locationOf(at)}: ${message}`);
  }

  add(at: ASTNode | string, message: string): void {
    this.#found.push({ location: typeof at === 'string' ? at : locationOf(at), message });
  }

  /** `advice` is added to the message. A syntax error also names its column: `graph.graphql:29:7`. */
  addError({ message, source, positions: [position] = [], nodes }: GraphQLError, advice = ''): void {
    if (source === undefined || position === undefined) return this.add(nodes?.[0] ?? 'schema', message + advice);
    const { line, column } = getLocation(source, position);
    this.add(nodes === undefined ? `${source.name}:${line}:${column}` : `${source.name}:${line}`, message + advice);
  }

  /** Throws SchemaError if there are any, ordered by file and line. */
  end(): void {
    const [first, ...rest] = this.#found.toSorted((a, b) =>
      a.location.localeCompare(b.location, 'en', { numeric: true }),
    );
    if (first === undefined) return;
    const lines = rest.map(({ location, message }) => `${location}: ${message}`);
    throw new SchemaError(first.location, first.message, lines);
  }
}
