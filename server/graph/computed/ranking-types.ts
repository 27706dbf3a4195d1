/** The association types of rankings (`rankings.ts`). */
import type { AssociationDeclaration, Computation, Summation } from '../declarations.ts';
import type { AssociationType } from '../identifiers.ts';
import { accumulatorPrefix } from './accumulator.ts';

export function isRanked(computation: Computation): computation is Summation & { readonly kind: 'min' | 'max' } {
  return computation.kind === 'min' || computation.kind === 'max';
}

/** The record of the schema has this type, so an entity is deleted with its ranking even if the property is gone. */
export function rankingOf({ key, type }: Computation): AssociationDeclaration {
  return { type: key, inverse: null, fromType: type, toType: '', single: false };
}

/** Clients, exports and checks leave these associations out. */
export function isRanking(type: AssociationType): boolean {
  return type.startsWith(accumulatorPrefix);
}
