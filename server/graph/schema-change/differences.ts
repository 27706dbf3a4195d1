import type { Declarations } from '../declarations.ts';
import type { Entity } from '../entity.ts';
import type { Kind, Renaming } from './findings.ts';
import type { Probe } from './probes.ts';
import type { SchemaRecord } from '../stored-schema.ts';

/** Where a schema may not fit the stored data. The declarations alone tell that, and its probe then looks. */
export interface Difference {
  readonly kind: Kind;
  readonly subject: string;
  /** What `@abandon` must state. It names the change too, so that it does not accept a later one of another kind. */
  readonly name: string;
  /** This change of the schema causes it. Otherwise the cluster already lives with it. */
  readonly isNew: boolean;
  /** Null: it does not depend on the data. */
  readonly probe: Probe | null;
  /** What is wrong. A function gets the first entity that is found. */
  readonly fault: string | ((example: Entity) => string);
  readonly remedy: string;
  readonly renaming?: Renaming;
}

export interface Change {
  readonly own: Declarations;
  /** It is `own` if the cluster runs that schema, and for stored data of 0.8.0 and earlier. Nothing is new then. */
  readonly former: Declarations;
  /** The recorded schema, also if it has the digest of `own`. A `@was` changes no digest, so only this tells a new one. */
  readonly named: Declarations;
  readonly record: SchemaRecord;
}
