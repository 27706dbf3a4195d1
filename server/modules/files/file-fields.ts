/** The fields of properties that hold pictures or files: signed URLs for private ones, and `NAMEDetails` for all. */
import { Kind, parse, type DocumentNode, type FieldDefinitionNode, type ObjectTypeDefinitionNode } from 'graphql';
import { builtInName, presentName } from '#server/declarations/later-files.ts';
import { isEntityType, itemOf, namedType } from '#server/declarations/type-nodes.ts';
import { KnownDefinitions } from '#server/declarations/typed/known-definitions.ts';
import { allOf, andThen, type MaybePromise } from '#server/gateway/context/maybe-promise.ts';
import type { OperationContext } from '#server/gateway/operation/operation-context.ts';
import { entityResolvers } from '#server/gateway/resolvers/entity-fields.ts';
import { joined, type FieldInfo, type Resolver, type ResolverMap } from '#server/gateway/resolvers/resolver.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import type { Entity } from '#server/graph/entity.ts';
import { oncePer } from '#server/graph/once-per.ts';
import { typeNamed } from '#server/graph/schema-names.ts';
import { HeldFile } from './held-file.ts';
import { isPictureSize, pictureSizes, scaledTo, type Dimensions, type PictureSize } from './picture-sizes.ts';
import { plainFileKinds, fileKey, storedKinds } from './stored-files.ts';

/** The value of a property. */
type HeldFiles = HeldFile | null | (HeldFile | null)[];

/** By the values of the enum. */
const sizes = new Map<unknown, PictureSize>(
  Object.keys(pictureSizes)
    .filter(isPictureSize)
    .map((size) => [size.toUpperCase(), size]),
);

interface Details {
  readonly file: HeldFile;
  readonly url: string;
  readonly size: PictureSize | null;
}

function fileProperties(known: KnownDefinitions) {
  const holdsFiles = (field: FieldDefinitionNode): boolean => {
    const type = namedType(field.type).name.value;
    return storedKinds.has(builtInName(type)) && known.isLeaf(type) && !known.isEnum(type) && !field.arguments?.length;
  };
  return known.all
    .filter((each) => each.kind === Kind.OBJECT_TYPE_DEFINITION)
    .filter((type) => isEntityType(type))
    .flatMap((type) =>
      (type.fields ?? [])
        .filter(holdsFiles)
        .map((field) => ({ type, field, name: field.name.value, kind: builtInName(namedType(field.type).name.value) })),
    );
}

/** A field of the app that has the same name stays as it is. */
export function withFileDetails(typeDefs: DocumentNode): DocumentNode {
  const known = new KnownDefinitions(typeDefs.definitions);
  const present = (name: string): string => presentName(known, name);
  for (const { type, field, name, kind } of fileProperties(known)) {
    if (known.field(type.name.value, `${name}Details`) !== undefined) continue;
    const [item, details] = [itemOf(field.type), present('PictureDetails')];
    const result = item === null ? details : `[${details}${item.kind === Kind.NON_NULL_TYPE ? '!' : ''}]`;
    const ofFile = `type ${type.name.value} {
      "The URL, name, type and size of \`${name}\`, without files that were taken down."
      ${name}Details("Whether the URL makes browsers save the file, and not show it." download: Boolean = false): ${item === null ? present('FileDetails') : `[${present('FileDetails')}!]`}
    }`;
    const ofPicture = `type ${type.name.value} {
      "The URL, width and height of \`${name}\`."
      ${name}Details("Default: the full size." size: ${present('PictureSize')}): ${result}
    }`;
    const [added] = parse(plainFileKinds.has(kind) ? ofFile : ofPicture, { noLocation: true }).definitions;
    if (added?.kind === Kind.OBJECT_TYPE_DEFINITION) known.extend(added);
  }
  return { ...typeDefs, definitions: known.all };
}

export function fileResolvers(known: KnownDefinitions): ResolverMap {
  const ofProperties = fileProperties(known).map(({ type, name, kind }) => {
    const isPrivate = kind.startsWith('Private');
    const details = known.field(type.name.value, `${name}Details`);
    const resolvers = {
      ...(isPrivate && { [name]: eachHeldFile(type, name, ({ url }) => url) }),
      ...(details &&
        !details.loc && {
          [details.name.value]: plainFileKinds.has(kind)
            ? eachPlainFile(type, name)
            : eachHeldFile(type, name, (each) => each),
        }),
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

function eachPlainFile(type: ObjectTypeDefinitionNode, name: string): Resolver {
  const all = eachHeldFile(type, name, ({ file, url }, context) =>
    andThen(file.facts(context), (facts) => facts && { ...facts, url }),
  );
  return (...given) => andThen(all(...given), (files) => (Array.isArray(files) ? files.filter(Boolean) : files));
}

/** Reads the property with its usual resolver, so that rules, defaults and former names apply. */
function eachHeldFile(
  type: ObjectTypeDefinitionNode,
  name: string,
  show: (details: Details, context: OperationContext) => unknown,
): Resolver {
  const usual = oncePer((declarations: Declarations) => {
    const declaration = typeNamed(declarations.entities, type.name.value);
    return declaration ? entityResolvers(type, declaration, declarations)[name] : undefined;
  });
  // The cache holds a bounded number of entities as objects. A change, or a hidden property, makes another object.
  const known = new WeakMap<Entity, HeldFiles>();
  const read = (entity: Entity, context: OperationContext, info: FieldInfo): MaybePromise<HeldFiles> =>
    andThen(usual(context.declarations)?.(entity, {}, context, info), (value) => {
      const files = Array.isArray(value) ? value.map((each) => fileIn(each, entity)) : fileIn(value, entity);
      if (files !== null) known.set(entity, files);
      return files;
    });
  return (
    entity: Entity,
    args: { readonly size?: string | null; readonly download?: boolean | null },
    context,
    info,
  ) => {
    const size = sizes.get(args.size) ?? null;
    const parameter = size !== null ? `size=${size}` : args.download === true ? 'download' : null;
    const one = (file: HeldFile | null): unknown =>
      file &&
      andThen(file.url(context), (base) => {
        const url = parameter === null ? base : `${base}${base.includes('?') ? '&' : '?'}${parameter}`;
        return show({ file, size, url }, context);
      });
    return andThen(known.get(entity) ?? read(entity, context, info), (files) =>
      Array.isArray(files) ? allOf(files.map(one)) : one(files),
    );
  };
}

function fileIn(value: unknown, holder: Entity): HeldFile | null {
  const key = fileKey(value);
  return key === null ? null : new HeldFile(key, holder.id);
}

function dimensionsOf({ file, size }: Details, context: OperationContext): MaybePromise<Dimensions | null> {
  return andThen(file.dimensions(context), (full) => (full === null || size === null ? full : scaledTo(size, full)));
}
