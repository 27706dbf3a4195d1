/** The lines of a download. Names and values are those that queries show. */
import type { AssociationLine, EntityLine } from '#schema/graph-lines.ts';
import { allOf, andThen, type MaybePromise } from '#server/gateway/context/maybe-promise.ts';
import type { OperationContext } from '#server/gateway/operation/operation-context.ts';
import { readableOfEdge } from '#server/gateway/lists/connections.ts';
import { readTexts } from '#server/gateway/resolvers/entity-fields.ts';
import type { Association, Entity, JsonValue, Properties } from '#server/graph/entity.ts';
import { encodeGlobalId } from '#server/graph/opaque-text.ts';
import { associationTypeName, entityTypeName, shownProperties } from '#server/graph/schema-names.ts';
import { toSchemaNames, valueIn } from '#server/graph/schema-names.ts';
import { HeldFile } from '../files/held-file.ts';
import { fileKey } from '../files/stored-files.ts';

export type DataLine =
  | (EntityLine & { readonly updatedAt: string })
  /** The other end may have no line, so its type and key tell what it is. */
  | (AssociationLine & { readonly toType: string; readonly toKey?: JsonValue })
  /** A part of a picture or a file, in base64. Only a file has a name. */
  | {
      readonly kind: 'file';
      readonly address: string;
      readonly name?: string;
      readonly type: string;
      readonly part: number;
      readonly data: string;
    }
  | { readonly kind: 'left-out'; readonly address: string; readonly code: string; readonly message: string };

/** `site`: the URL that the addresses of files begin with, without a slash at its end. `files` gets their keys. */
export async function entityLine(
  context: OperationContext,
  entity: Entity,
  { site, files }: { readonly site: string; readonly files: Set<string> },
): Promise<DataLine> {
  const { declarations } = context;
  const declared = declarations.entities.get(entity.type)?.properties;
  const shown = await readTexts(toSchemaNames(context.readable(entity.properties, declared), declared), context);
  const urlOf = (value: JsonValue): MaybePromise<JsonValue> => {
    if (Array.isArray(value)) return allOf(value.map(urlOf));
    const key = fileKey(value);
    if (key === null) return value;
    files.add(key);
    return andThen(new HeldFile(key, entity.id).url(context), (to) => `${site}/${to}`);
  };
  const properties: Record<string, Properties[string]> = { ...shown };
  // Only a declared file is signed. Anybody can write the address of a private one into a text.
  for (const [name, { reference }] of declared ? shownProperties(declared) : [])
    if (reference !== undefined && shown[name] !== undefined) properties[name] = await urlOf(shown[name]);
  return {
    kind: 'entity',
    id: encodeGlobalId(entity.type, entity.id),
    type: entityTypeName(declarations, entity.type),
    properties,
    createdAt: new Date(entity.createdAt).toISOString(),
    updatedAt: new Date(entity.updatedAt).toISOString(),
  };
}

/** Both ends must be as the client sees them. */
export function associationLine(
  context: OperationContext,
  edge: Association,
  { from, to }: { readonly from: Pick<Entity, 'id' | 'type'>; readonly to: Entity },
): DataLine {
  const { declarations } = context;
  const { key = null, properties } = declarations.entities.get(to.type) ?? {};
  const keyProperty = key === null ? undefined : properties?.get(key);
  const toKey = keyProperty && valueIn(keyProperty, to.properties);
  const declared = declarations.associations.get(edge.type)?.properties?.properties;
  return {
    kind: 'association',
    from: encodeGlobalId(from.type, from.id),
    type: associationTypeName(declarations, edge.type),
    to: encodeGlobalId(to.type, to.id),
    toType: entityTypeName(declarations, to.type),
    ...(toKey !== undefined && { toKey }),
    time: new Date(edge.time).toISOString(),
    properties: toSchemaNames(readableOfEdge(edge, context), declared),
  };
}
