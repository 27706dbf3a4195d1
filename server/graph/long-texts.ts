/**
 * A long text is stored in a hidden entity, and its property holds a reference. So the database, the log and the caches handle the text only
 * when it is read or written. Only writers ask the schema: readers follow every reference, because the schema may have changed since.
 */
import { hash } from 'node:crypto';
import { isLongProperty, type EntityDeclaration } from './declarations.ts';
import type { Entity, JsonValue, Properties } from './entity.ts';
import { GraphError } from './errors.ts';
import type { EvaluationContext } from './evaluation/evaluation-context.ts';
import type { GraphDraft } from './evaluation/graph-draft.ts';
import type { EntityId } from './identifiers.ts';
import { jsonBytes } from './json.ts';
import { longTextBytesMax, longTextsBytesMax, propertiesBytesMax, stringCharactersMax } from './limits.ts';
import { oncePer } from './once-per.ts';
import { declaresProperty, propertyName } from './schema-names.ts';

export const textType = '__Text';
/** A text of up to this length stays in its entity, since a reference would save little. */
const inlineLengthMax = 200;

export type TextReference = {
  /** `checkJson` refuses this name, so no client can write a reference. */
  readonly prototype: typeof textType;
  readonly id: EntityId;
  /** Shows whether a mutation changes the text, without loading it. */
  readonly hash: string;
  /** Of the text as JSON. Readers check their limits before they load it. */
  readonly bytes: number;
};

/** The names under which the long properties of a type may be stored. */
export const longNames = oncePer((declared: EntityDeclaration['properties']): readonly string[] => [
  ...new Set([...declared.values()].filter(isLongProperty).flatMap((each) => [each.name, propertyName(each)])),
]);

/** The undeclared properties of an imported entity that fit only as long texts. */
export function undeclaredLongNames(
  { properties: declared }: EntityDeclaration,
  properties: Properties,
): readonly string[] {
  const isLonger = (name: string, length: number): boolean => {
    const value = properties[name];
    return typeof value === 'string' && value.length > length;
  };
  const names = Object.keys(properties).filter(
    (name) => isLonger(name, inlineLengthMax) && !declaresProperty(declared, name),
  );
  if (names.length === 0 || jsonBytes(properties) > propertiesBytesMax) return names;
  return names.filter((name) => isLonger(name, stringCharactersMax));
}

/** The declaration by which an operation is checked and stored: with the long texts that it imports. */
export function withImportedTexts(
  declaration: EntityDeclaration,
  { longTexts = [] }: { readonly kind: string; readonly longTexts?: readonly string[] },
): EntityDeclaration {
  if (longTexts.length === 0) return declaration;
  const properties = new Map(declaration.properties);
  const text = { kind: 'String', list: false, required: false, defaultValue: undefined };
  for (const name of longTexts)
    // A removed property that had a rule is declared as JSON (`former-rules.ts`).
    if ((properties.get(name)?.kind ?? 'JSON') === 'JSON')
      properties.set(name, { ...text, name, constraint: { maxLength: longTextBytesMax } });
  return { ...declaration, properties };
}

export function isTextReference(value: JsonValue | undefined): value is TextReference {
  return typeof value === 'object' && value !== null && 'prototype' in value && value['prototype'] === textType;
}

export function textReferences(properties: Properties): readonly TextReference[] {
  return Object.values(properties).filter(isTextReference);
}

/** `stored`: the entity to which a reference leads. It can be missing only if it was read at a later index than the reference. */
export function textIn(stored: Pick<Entity, 'properties'> | null | undefined): string {
  const text = stored?.properties['text'];
  if (typeof text !== 'string') throw new GraphError('BUSY', 'a long text was removed while it was read: try again');
  return text;
}

/** Replaces the references by their texts, which are in the order of `textReferences`. */
export function withTexts(properties: Properties, texts: readonly string[]): Properties {
  if (texts.length === 0) return properties;
  const names = Object.keys(properties).filter((name) => isTextReference(properties[name]));
  return { ...properties, ...Object.fromEntries(names.map((name, nth) => [name, texts[nth] ?? null])) };
}

/** Stores the long texts that have changed, and removes those that are gone. Returns `after` with references in their place. */
export function storeTexts(
  { draft, nextId }: EvaluationContext,
  declaration: EntityDeclaration,
  { before, after }: { readonly before: Properties; readonly after: Properties },
): Properties {
  const references: Record<string, TextReference> = {};
  for (const name of longNames(declaration.properties)) {
    const text = after[name];
    if (typeof text !== 'string' || text.length <= inlineLengthMax || text === before[name]) continue;
    const old = isTextReference(before[name]) ? before[name] : null;
    const id = old?.id ?? nextId();
    const reference: TextReference = {
      prototype: textType,
      id,
      hash: hash('sha256', text, 'base64url'),
      bytes: jsonBytes(text),
    };
    references[name] = reference;
    if (reference.hash === old?.hash) continue;
    draft.writtenTexts.set(reference.hash, text);
    const stamps = { createdAt: draft.now, updatedAt: draft.now, version: draft.index, deletingKey: null };
    draft.putEntity({ id, type: textType, properties: { text }, ...stamps }, { created: old === null });
  }
  const stored = Object.keys(references).length === 0 ? after : { ...after, ...references };
  if (stored !== after && textReferences(stored).reduce((sum, { bytes }) => sum + bytes, 0) > longTextsBytesMax)
    throw new GraphError('TOO_LARGE', `the long texts of an entity may have ${longTextsBytesMax} bytes as JSON in all`);
  removeTexts(draft, { before, after: stored });
  return stored;
}

/** Removes the texts to which an entity no longer refers, without loading them. */
export function removeTexts(draft: GraphDraft, { before, after }: Record<'before' | 'after', Properties>): void {
  for (const { id } of textReferences(before))
    if (!textReferences(after).some((kept) => kept.id === id)) draft.removeEntity({ id, type: textType });
}
