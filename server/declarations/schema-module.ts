import type { DocumentNode } from 'graphql';
import type { ReferenceScalar } from '#server/graph/declarations.ts';

/** What a module adds to the schema. Paths start at the folder of the program. */
export interface SchemaModule {
  /** A file that marks a `@subject` is left out if the app marks its own. */
  readonly files?: readonly string[];
  /** Files that came after the first release, and so leave their names to the app (`later-files.ts`). */
  readonly laterFiles?: readonly string[];
  /** For an app that wants the name of one of its entity types. Completes the sentence «Add fields to it, or …». */
  readonly howToLeaveOut?: string;
  /** The scalars that its files declare. */
  readonly scalars?: Readonly<Record<string, ReferenceScalar>>;
  /** Adds definitions that depend on the types of the app. It gets the expanded schema. */
  extendSchema?(typeDefs: DocumentNode): DocumentNode;
}

export function scalarsOf(modules: readonly SchemaModule[]): ReadonlyMap<string, ReferenceScalar> {
  return new Map(modules.flatMap(({ scalars = {} }) => Object.entries(scalars)));
}
