/** What a comparison of a schema with the stored data reports. */
import type { EntityType } from '../identifiers.ts';
import type { RuleInput } from './rule-inputs.ts';

type FindingCode = 'MEANING_LOST' | `RIGHTS_${'GAINED' | 'WIDENED' | 'SAMPLED' | 'UNKNOWN'}` | DifferenceCode;
type DifferenceCode = NonNullable<(typeof kinds)[Kind]['note' | 'refusal']>;
export type Kind = keyof typeof kinds;

/**
 * The codes of each kind of difference. One that names a leak, a loss or a wrong value has a `refusal`. It becomes a
 * `note` when the schema accepts it, or when the cluster already lives with it.
 */
export const kinds = {
  accountsGone: { refusal: 'ACCOUNTS_DROPPED', note: null },
  functionsGone: { refusal: 'FUNCTIONS_MISSING', note: null },
  wasMissing: { refusal: 'WAS_MISSING', note: null },
  newNameTaken: { refusal: 'RENAME_REFUSED', note: 'TYPES_HIDDEN' },
  valueMissing: { refusal: 'ENTITIES_UNREADABLE', note: 'VALUES_MISSING' },
  valueUnfit: { refusal: 'ENTITIES_UNREADABLE', note: 'VALUES_REFUSED' },
  associationMissing: { refusal: 'ENTITIES_UNREADABLE', note: 'ASSOCIATION_MISSING' },
  defaultChanged: { refusal: 'DEFAULT_CHANGED', note: 'DEFAULT_CHANGED' },
  valueReplaced: { refusal: 'VALUES_HIDDEN', note: 'VALUES_HIDDEN' },
  entriesHidden: { refusal: 'ENTRIES_HIDDEN', note: 'ENTRIES_HIDDEN' },
  keyShared: { refusal: 'KEY_CONFLICTS', note: 'KEY_CONFLICTS' },
  valueTrusted: { refusal: 'VALUES_UNCHECKED', note: 'VALUES_UNCHECKED' },
  valueGuarded: { refusal: null, note: 'VALUES_UNCHECKED' },
  defaultAdded: { refusal: null, note: 'DEFAULT_CHANGED' },
  constraintBroken: { refusal: null, note: 'VALUES_REFUSED' },
  typeRemoved: { refusal: null, note: 'TYPES_HIDDEN' },
  propertyRemoved: { refusal: null, note: 'VALUES_HIDDEN' },
  keyChanged: { refusal: null, note: 'KEY_CHANGED' },
  emailShared: { refusal: null, note: 'EMAIL_SHARED' },
} as const;

export interface Finding {
  readonly code: FindingCode;
  /** With a refusal, no node starts. */
  readonly severity: 'refusal' | 'note';
  /** The type, the field or the right, such as `Person.name` or `read Post`. */
  readonly subject: string;
  readonly message: string;
  /** What to do, if no renaming helps. */
  readonly remedy: string;
  /** How to accept a refusal, with the line to add. */
  readonly acceptance?: string;
  readonly renaming?: Renaming;
  /** The ids of the entities concerned, newest first, and at most `foundMax`. */
  readonly entities?: readonly string[];
}

/** What may have been renamed without `@was`, and to what. `name`: by which `@abandon` knows the data. */
export type Renaming = { readonly name: string } & (
  | { readonly formerType: EntityType; readonly types: readonly EntityType[] }
  /** With `value`, it is this value of an enum. */
  | { readonly from: RuleInput; readonly to: readonly RuleInput[]; readonly value?: string }
);

export function refuses({ severity }: Pick<Finding, 'severity'>): boolean {
  return severity === 'refusal';
}

export function abandoning(name: string): string {
  return `if it is intended, add \`extend schema @abandon(data: ${JSON.stringify(name)})\`, which deletes nothing`;
}
