/** A seed may state one thing in several places. If they differ, only one can be written, and the other is named. */
import { isDeepStrictEqual } from 'node:util';
import type { DeclaredAssociation } from '#schema/generated/server.ts';
import { uniqueNamesOf } from './declared-entities.ts';
import type { SeedEntity, SeedLink, Values } from './seed-types.ts';

/** An association as the file states it: in a field of `from`. */
export interface StatedLink extends SeedLink {
  readonly from: SeedEntity;
}

/** `of`: what has the values, for the message. */
interface Place {
  readonly line: number;
  readonly of: string;
}

interface Conflict extends Place {
  readonly field: string;
  readonly kept: string;
  readonly lost: string;
}

export class SeedConflicts {
  /** One for each value that is left out, with its line. */
  readonly notes: string[] = [];
  /** How often each member is left out: comments, the numbers of rows, what the cluster sets, and the second value of a field. */
  readonly leftOut = new Map<string, number>();

  leaveOut(member: string): void {
    this.leftOut.set(member, (this.leftOut.get(member) ?? 0) + 1);
  }

  /** The later values replace the known ones. */
  merge(known: Values, later: Values, place: Place): void {
    for (const [field, value] of later) {
      if (known.has(field)) this.compare(field, { kept: value, lost: known.get(field) }, place);
      known.set(field, value);
    }
  }

  /** If a field and a member of `properties` have the same name, the field is kept. */
  preferFields(entity: SeedEntity): void {
    const { properties, further, line } = entity;
    for (const [field, lost] of further) {
      const kept = properties.get(field);
      if (kept === undefined || isDeepStrictEqual(kept, lost)) continue;
      this.compare(field, { kept, lost }, { line, of: describe(entity) });
      further.delete(field);
    }
  }

  compare(field: string, { kept, lost }: Readonly<Record<'kept' | 'lost', unknown>>, place: Place): void {
    if (!isDeepStrictEqual(kept, lost)) this.#note({ ...place, field, kept: shown(kept), lost: shown(lost) });
  }

  /** Leaves out each link that would give a single association a second end. An entry of a list wins over a single field. */
  withOneEnd(links: readonly StatedLink[]): readonly StatedLink[] {
    const taken = new Map<SeedEntity, Map<string, SeedEntity>>();
    const endOf = ({ from, association }: StatedLink) => taken.get(from)?.get(association.type);
    const lost = new Set<StatedLink>();
    const byRank = links.toSorted((one, other) => Number(one.association.isList) - Number(other.association.isList));
    for (const link of byRank.toReversed()) {
      const singles = bothDirections(link).filter(({ association }) => !association.isList);
      for (const single of singles) {
        const { from, association, to, line } = single;
        const end = endOf(single) ?? to;
        if (end === to) continue;
        this.#note({ line, of: describe(from), field: association.field, kept: describe(end), lost: describe(to) });
        lost.add(link);
        break;
      }
      if (lost.has(link)) continue;
      for (const { from, association, to } of singles) taken.getOrInsert(from, new Map()).set(association.type, to);
    }
    return links.filter((link) => !lost.has(link));
  }

  /** Links that state the same association, from either end, get the same properties. */
  withSameProperties(links: readonly StatedLink[]): readonly StatedLink[] {
    const numbers = new Map<SeedEntity, number>();
    const numberOf = (entity: SeedEntity): number => numbers.getOrInsert(entity, numbers.size);
    const keyOf = ({ from, association, to }: StatedLink) => `${numberOf(from)} ${association.type} ${numberOf(to)}`;
    const known = new Map<string, Values>();
    return links.map((link) => {
      const { from, to, line } = link;
      if (link.properties.size === 0) return link;
      const properties = known.get(keyOf(link));
      if (properties === undefined) {
        for (const each of bothDirections(link)) known.set(keyOf(each), link.properties);
        return link;
      }
      this.merge(properties, link.properties, {
        line,
        of: `the association of ${describe(from)} with ${describe(to)}`,
      });
      return { ...link, properties };
    });
  }

  #note({ line, of, field, kept, lost }: Conflict): void {
    this.notes.push(`line ${line}: ${of} has two values for ${field}: ${lost} is left out for ${kept}`);
    this.leaveOut(field);
  }
}

/** The field of the other end that leads back, if it has one. */
export function inverseOf({ association, to }: SeedLink): DeclaredAssociation | undefined {
  return to.type.associations.find(({ type }) => type === association.inverse);
}

function bothDirections(link: StatedLink): readonly StatedLink[] {
  const back = inverseOf(link);
  return back === undefined ? [link] : [link, { ...link, from: link.to, association: back, to: link.from }];
}

/** Names an entity in a message. */
export function describe({ type, properties, existing, line }: SeedEntity): string {
  const name = existing?.id ?? properties.get(uniqueNamesOf(type)[0] ?? '');
  return typeof name === 'string' ? `the ${type.type} ${name}` : `the ${type.type} of line ${line}`;
}

function shown(value: unknown): string {
  const text = JSON.stringify(value);
  return text.length > 60 ? `${text.slice(0, 60)}…` : text;
}
