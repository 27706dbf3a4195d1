/** The fields of properties that hold pictures: signed addresses for private ones, and `NAMEDetails` for all. */
import { Kind, parse, type DocumentNode, type FieldDefinitionNode, type ObjectTypeDefinitionNode } from 'graphql';
import { builtInName, presentName } from '#server/declarations/later-files.ts';
import { isEntityType, itemOf, namedType } from '#server/declarations/type-nodes.ts';
import { KnownDefinitions } from '#server/declarations/typed/known-definitions.ts';
import { allOf, andThen, type MaybePromise } from '#server/gateway/context/maybe-promise.ts';
import { oncePerRun } from '#server/gateway/context/once-per-run.ts';
import type { OperationContext } from '#server/gateway/context/operation-context.ts';
import { entityResolvers } from '#server/gateway/resolvers/entity-fields.ts';
import { joined, type Resolver, type ResolverMap } from '#server/gateway/resolvers/resolver.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import type { Entity } from '#server/graph/entity.ts';
import { oncePer } from '#server/graph/once-per.ts';
import { typeNamed } from '#server/graph/schema-names.ts';
import { isPictureSize, scaledTo, type Dimensions, type PictureSize } from './picture-sizes.ts';
import { addressPeriodMs, readSecret, signedAddress } from './private-pictures.ts';
import { isPrivateKey, pictureAddress, pictureKey, pictureKinds, pictureType, pictureUse } from './stored-pictures.ts';

interface Details {
  readonly key: string;
  readonly holder: Entity['id'];
  readonly url: string;
  readonly size: PictureSize | null;
  /** Undefined: they have not been read. */
  dimensions: MaybePromise<Dimensions | null> | undefined;
}

function pictureProperties(known: KnownDefinitions) {
  const isPicture = (field: FieldDefinitionNode): boolean => {
    const type = namedType(field.type).name.value;
    return pictureKinds.has(builtInName(type)) && known.isLeaf(type) && !known.isEnum(type) && !field.arguments?.length;
  };
  return known.all
    .filter((each) => each.kind === Kind.OBJECT_TYPE_DEFINITION)
    .filter((type) => isEntityType(type))
    .flatMap((type) => (type.fields ?? []).filter(isPicture).map((field) => ({ type, field, name: field.name.value })));
}

/** A field of the app that has the same name stays as it is. */
export function withPictureDetails(typeDefs: DocumentNode): DocumentNode {
  const known = new KnownDefinitions(typeDefs.definitions);
  const present = (name: string): string => presentName(known, name);
  for (const { type, field, name } of pictureProperties(known)) {
    if (known.field(type.name.value, `${name}Details`) !== undefined) continue;
    const [item, details] = [itemOf(field.type), present('PictureDetails')];
    const result = item === null ? details : `[${details}${item.kind === Kind.NON_NULL_TYPE ? '!' : ''}]`;
    const text = `type ${type.name.value} {
      "The address, width and height of \`${name}\`."
      ${name}Details("Default: the full size." size: ${present('PictureSize')}): ${result}
    }`;
    const [added] = parse(text, { noLocation: true }).definitions;
    if (added?.kind === Kind.OBJECT_TYPE_DEFINITION) known.extend(added);
  }
  return { ...typeDefs, definitions: known.all };
}

export function pictureResolvers(known: KnownDefinitions): ResolverMap {
  const ofProperties = pictureProperties(known).map(({ type, field, name }) => {
    const isPrivate = builtInName(namedType(field.type).name.value) === 'PrivatePicture';
    const details = known.field(type.name.value, `${name}Details`);
    const resolvers = {
      ...(isPrivate && { [name]: eachPicture(type, name, ({ url }) => url) }),
      ...(details && !details.loc && { [details.name.value]: eachPicture(type, name, (each) => each) }),
    };
    return { [type.name.value]: resolvers };
  });
  return joined(...ofProperties);
}

export const detailsResolvers: ResolverMap = {
  PictureDetails: {
    width: (details: Details, _args, context) => andThen(dimensionsOf(details, context), (of) => of?.width ?? null),
    height: (details: Details, _args, context) => andThen(dimensionsOf(details, context), (of) => of?.height ?? null),
  },
};

/** Reads the property with its usual resolver, so that rules, defaults and former names apply. */
function eachPicture(type: ObjectTypeDefinitionNode, name: string, show: (details: Details) => unknown): Resolver {
  const usual = oncePer((declarations: Declarations) => {
    const declaration = typeNamed(declarations.entities, type.name.value);
    return declaration ? entityResolvers(type, declaration, declarations)[name] : undefined;
  });
  return (entity: Entity, args: { readonly size?: string | null }, context, info) => {
    const asked = args.size?.toLowerCase() ?? '';
    const size = isPictureSize(asked) ? asked : null;
    const one = (value: unknown): unknown => {
      const key = pictureKey(value);
      if (key === null) return null;
      return andThen(addressOf(key, entity, context), (address) => {
        const url = size === null ? address : `${address}${address.includes('?') ? '&' : '?'}size=${size}`;
        return show({ key, holder: entity.id, size, url, dimensions: undefined });
      });
    };
    return andThen(usual(context.declarations)?.(entity, {}, context, info), (value) =>
      Array.isArray(value) ? allOf(value.map(one)) : one(value),
    );
  };
}

/** A secret never changes, so a cached part need not depend on it. */
const secretOfRun = oncePerRun((_: null, { unfiltered }) => readSecret(unfiltered));

function addressOf(key: string, { id: holder }: Entity, context: OperationContext): MaybePromise<string> {
  if (!isPrivateKey(key)) return pictureAddress(key);
  const untilMs = context.endOfPeriod(addressPeriodMs) + addressPeriodMs;
  return andThen(secretOfRun(null, context), (secret) =>
    secret === null ? pictureAddress(key) : signedAddress({ key, holder, untilMs }, secret),
  );
}

function dimensionsOf(details: Details, context: OperationContext): MaybePromise<Dimensions | null> {
  return (details.dimensions ??= readDimensions(details, context));
}

function readDimensions(
  { key, holder, size }: Details,
  { unfiltered }: OperationContext,
): MaybePromise<Dimensions | null> {
  const use = andThen(unfiltered.unique(pictureType, key), (id) =>
    id === null ? null : unfiltered.association(id, pictureUse.type, holder),
  );
  return andThen(use, (edge) => {
    const { width, height } = edge?.properties ?? {};
    if (typeof width !== 'number' || typeof height !== 'number') return null;
    return size === null ? { width, height } : scaledTo(size, { width, height });
  });
}
