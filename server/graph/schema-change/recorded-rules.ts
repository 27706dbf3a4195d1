/** The types and rules of the leader's schema, as the cluster records them. A new schema is compared with these. */
import { hash } from 'node:crypto';
import { deflateRawSync, inflateRawSync } from 'node:zlib';
import { type Declarations } from '../declarations.ts';
import { oncePer } from '../once-per.ts';
import type { Rule } from '../rules/access-rules.ts';
import { rightsIn } from './rights.ts';

export type RecordedRules = {
  /** Equal for schemas with the same declarations. */
  readonly hash: string;
  /** `FormerSchema` as JSON, deflated and in Base64. It is short, since each step of a backfill writes the record again. */
  readonly packed: string;
};

export interface FormerSchema {
  readonly declarations: Declarations;
  /** The last rules of the types and fields that earlier schemas had, by `rightId`. Their data may still be stored. */
  readonly removed: ReadonlyMap<string, Rule>;
}

type WithRules = { readonly ruleInputs?: { readonly rules?: RecordedRules } };

/** The oldest ones beyond this number are forgotten. */
const removedMax = 2_000;

/** Returns the same object if it is of this schema. */
export function recordRules(recorded: RecordedRules | undefined, own: Declarations): RecordedRules {
  if (recorded?.hash === hashOf(own)) return recorded;
  const former = recorded && unpacked(recorded);
  const last = former ? rightsIn(former.declarations).entries() : [];
  const hasData = [...last].filter(
    ([, { kind }]) => kind === 'entity' || kind === 'property' || kind === 'association',
  );
  const removed = [...hasData.map(([id, { rule }]) => [id, rule] as const), ...(former?.removed ?? [])]
    .filter(([id]) => !rightsIn(own).has(id))
    .slice(0, removedMax);
  const text = asJson({ declarations: comparedPart(own), removed: new Map(removed) });
  return { hash: hashOf(own), packed: deflateRawSync(text).toString('base64') };
}

/** Null for stored data of 0.8.0 and earlier, whose record lacks it. */
export function formerSchema({ ruleInputs }: WithRules): FormerSchema | null {
  return ruleInputs?.rules === undefined ? null : unpacked(ruleInputs.rules);
}

export function formerDeclarations(record: WithRules): Declarations | null {
  return formerSchema(record)?.declarations ?? null;
}

/** Whether the record has the types and rules of this schema. */
export function hasRulesOf({ ruleInputs }: WithRules, own: Declarations): boolean {
  return ruleInputs?.rules?.hash === hashOf(own);
}

const hashOf = oncePer((own: Declarations) => hash('sha256', asJson(comparedPart(own)), 'base64url').slice(0, 22));

function comparedPart({ associations, calls, digest, entities, rules, through }: Declarations): Declarations {
  return {
    entities,
    associations,
    digest,
    ...(rules && { rules }),
    ...(through && { through }),
    ...(calls && { calls }),
  };
}

/** These members serve messages, digests and modules. No right depends on them. */
const leftOut = new Set(['location', 'origins', 'exceptions', 'former', 'reference', 'paths', 'except', 'readers']);

/** A map becomes its entries, and a default a text, so that no name from an app is a key. */
function asJson(value: unknown): string {
  return JSON.stringify(value, (key, member: unknown) => {
    if (key === 'defaultValue') return JSON.stringify(member);
    if (member instanceof Map) return { entries: [...member] };
    return leftOut.has(key) ? undefined : member;
  });
}

const unpacked = oncePer(({ packed }: RecordedRules): FormerSchema => {
  const text = inflateRawSync(Buffer.from(packed, 'base64')).toString();
  // Only `recordRules` writes it.
  return JSON.parse(text, (key, member: unknown) => {
    if (key === 'defaultValue') return JSON.parse(String(member)) as unknown;
    const isMap = typeof member === 'object' && member !== null && Object.hasOwn(member, 'entries');
    return isMap ? new Map((member as { entries: [string, unknown][] }).entries) : member;
  }) as FormerSchema;
});
