import type { RightsFinding } from '#server/graph/schema-change/compare-rights.ts';

/** An effect that a new schema has on stored data. Nodes delete nothing, and start unless it `refuses` the schema. */
export interface SchemaFinding {
  readonly code:
    | RightsFinding['code']
    /** The stored data is of 0.8.0 or earlier, which have not recorded their rules. */
    | 'RIGHTS_UNKNOWN'
    | 'TYPES_HIDDEN'
    | 'KEY_CHANGED'
    | 'KEY_CONFLICTS'
    /** The names of several people are one email address. */
    | 'EMAIL_SHARED'
    | 'VALUES_MISSING'
    | 'VALUES_REFUSED'
    /** Entities without a value of their own will read another one, because a `@default` is changed, added or removed. */
    | 'DEFAULT_CHANGED'
    /** Clients have written a property that is computed now, or a field is not declared that had a rule for reading or is in a strict app. */
    | 'VALUES_HIDDEN'
    /** A property gets a rule for writing, and has values from before. */
    | 'VALUES_UNCHECKED'
    /** For such data: something stays declared and loses its rule for reading. */
    | 'RULE_REMOVED'
    /** A rule goes through a list of which releases before 0.6.0 followed only a part. */
    | 'RULE_WIDENED'
    | 'ASSOCIATION_MISSING'
    /** A list has become a single association. */
    | 'ENTRIES_HIDDEN'
    /** A rule or a deletion would misread stored data, so the schema is refused. */
    | 'MEANING_LOST'
    /** A field would fail for stored entities, so the schema is refused. Where it fails already, other codes say so. */
    | 'ENTITIES_UNREADABLE'
    | 'RENAMED'
    /** A property seems to have been renamed without `@was`. */
    | 'WAS_MISSING'
    /** Stored data contradicts the renaming, so the schema should not be used. */
    | 'RENAME_REFUSED';
  /** The type, or the type and its property. */
  readonly subject: string;
  readonly message: string;
  readonly advice: string;
  /** The ids of the entities concerned; not all of them if there are thousands. */
  readonly entities?: readonly string[];
}

/** How many entities a finding lists. */
export const listedEntitiesMax = 1_000;

/** How many edits a finding proposes. */
export const proposalsMax = 4;

export function describeFinding({ code, subject, message, advice }: SchemaFinding): string {
  return `${code} ${subject}: ${message}\n  → ${advice}`;
}

export function refuses({ code }: SchemaFinding): boolean {
  return code === 'MEANING_LOST' || code === 'RIGHTS_GAINED' || code === 'ENTITIES_UNREADABLE';
}
