/** Finds people whatever the case of their name, so that no two accounts differ only by it. */
import { hash } from 'node:crypto';
import type { SubjectProperty } from '#server/graph/rules/access-rules.ts';

/** The same text for all names that differ only by case. Through capitals, so that ß and ss, or ς and σ, are the same. */
export function foldedName(name: string): string {
  return name.toLowerCase().toUpperCase().toLowerCase().normalize('NFC');
}

/**
 * The keys that find a person whatever the case of their name. Only names that differ from their folded form need one: the others are found by their
 * ordinary key. A key may outlive the name, so whoever finds a person by it compares their name.
 */
export const foldedNames = '__FoldedName';

/** A hash, since folding can make a name longer than a key may be. */
export function foldedKey(name: string): string {
  return hash('sha256', foldedName(name), 'base64url');
}

/** The key that leads to the newest person up to whom all have their keys, those of their email addresses included. */
export function foldedUpToKey({ property, type }: SubjectProperty): string {
  return `${type}.${property} with addresses`;
}
