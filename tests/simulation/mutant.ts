/**
 * One planted bug: the real source code with one expression replaced while it is loaded. The file on disk is not
 * changed.
 */
export interface Mutant {
  readonly name: string;
  /**
   * Chosen before the first run: the property of the checker that must catch it, or `liveness`, or `assertion` for the
   * code's own.
   */
  readonly checker: string;
  /** The paper or bug report that describes it. */
  readonly source: string;
  readonly edits: readonly MutantEdit[];
}

export interface MutantEdit {
  /** Path from the project's root. */
  readonly file: string;
  /** Must occur exactly once, so that an outdated mutant is an error and not a success. */
  readonly find: string;
  readonly replace: string;
}

/** A mutant that changes one expression. */
export function mutant(options: {
  readonly name: string;
  readonly checker: string;
  readonly source: string;
  readonly file: string;
  readonly find: string;
  readonly replace: string;
}): Mutant {
  const { name, checker, source, file, find, replace } = options;
  return { name, checker, source, edits: [{ file, find, replace }] };
}
