/** Which files an app takes. A node checks an upload against all properties, and the leader checks each new reference against its own. */
import type { Declarations, PropertyConstraint } from '#server/graph/declarations.ts';
import type { Properties } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import { largePictureBytesMax } from '#server/graph/limits.ts';
import { typeOfFormat, unknownType, usualType } from './media-types.ts';
import { bytesOfPicture, type FileFacts, type FileLabel } from './stored-files.ts';

/** For a property without `maxBytes`. */
export const defaultFileBytesMax = 25 * 2 ** 20;
const nameCharactersMax = 255;
/** RFC 6838, 4.2. */
const typeForm = /^[a-z\d][\w!#$&^.+-]{0,126}\/[a-z\d][\w!#$&^.+-]{0,126}$/;
/** They could make a name a path, break a header, or let `exe.pdf` read backwards. */
const unsafeCharacters = /[/\\\p{Cc}\p{Bidi_Control}\p{Zl}\p{Zp}]/gu;

/** The form in which a name and a type are stored. It must not change, since an import must get the same path again. Throws BAD_INPUT. */
export function labelOf(givenName: string | null | undefined, givenType: string | null | undefined): FileLabel {
  const name = (givenName ?? '').toWellFormed().replace(unsafeCharacters, '_').trim() || 'file';
  const type = givenType?.split(';')[0]?.trim().toLowerCase() || unknownType;
  if (Array.from(name).length > nameCharactersMax)
    throw new GraphError('BAD_INPUT', `the name of a file may have at most ${nameCharactersMax} characters`);
  if (!typeForm.test(type))
    throw new GraphError('BAD_INPUT', 'the type of a file must be a media type, such as application/pdf');
  return { name, type };
}

/** The most bytes that any property takes of such a file. Throws BAD_INPUT if none takes it. */
export function uploadBytesMax(declarations: Declarations, label: FileLabel, isPrivate: boolean): number {
  const scalar = isPrivate ? 'PrivateFile' : 'File';
  const all = constraintsOf(declarations, scalar);
  if (all.length === 0) throw new GraphError('BAD_INPUT', `this app has no property of the type ${scalar}`);
  const fitting = all.filter((constraint) => takesType(constraint, label));
  if (fitting.length > 0) return Math.max(...fitting.map(({ maxBytes = defaultFileBytesMax }) => maxBytes));
  const wanted = [...new Set(all.flatMap(({ types = [] }) => types))].join(', ');
  throw new GraphError('BAD_INPUT', `the file must be one of ${wanted}, not ${label.type}`, { reason: 'FILE_TYPE' });
}

/** The same for a picture. An app without such properties takes pictures too, since any property can hold their paths. */
export function pictureUploadBytesMax(declarations: Declarations, isPrivate: boolean): number {
  const all = constraintsOf(declarations, isPrivate ? 'PrivatePicture' : 'Picture');
  return all.length === 0
    ? largePictureBytesMax
    : Math.max(...all.map(({ maxBytes = largePictureBytesMax }) => maxBytes));
}

function constraintsOf({ entities }: Declarations, scalar: string): readonly PropertyConstraint[] {
  return [...entities.values()].flatMap(({ properties }) =>
    [...properties.values()].flatMap(({ kind, constraint = {} }) => (kind === scalar ? [constraint] : [])),
  );
}

/** Throws unless the picture fits the property with this name. `picture`: the properties of its entity. */
export function checkPicture(picture: Properties, field: string, { maxBytes }: PropertyConstraint = {}): void {
  if (maxBytes !== undefined && bytesOfPicture(picture) > maxBytes)
    throw new GraphError('TOO_LARGE', `${field} may have at most ${maxBytes} bytes`, { field });
}

/** Throws unless the file fits the property with this name. */
export function checkFile(file: FileFacts, field: string, constraint: PropertyConstraint = {}): void {
  const { maxBytes = defaultFileBytesMax, types = [] } = constraint;
  if (!takesType(constraint, file))
    throw new GraphError('BAD_INPUT', `${field} must be one of ${types.join(', ')}, not ${file.type}`, {
      field,
      reason: 'FILE_TYPE',
    });
  if (file.size > maxBytes)
    throw new GraphError('TOO_LARGE', `${field} may have at most ${maxBytes} bytes, not ${file.size}`, { field });
}

function takesType({ types }: PropertyConstraint, { name, type }: FileLabel): boolean {
  const own = [type, typeOfFormat({ name, type })];
  const fits = (wanted: string): boolean => {
    if (wanted.startsWith('.')) return name.toLowerCase().endsWith(wanted);
    if (wanted.endsWith('/*')) return own.some((each) => each.startsWith(wanted.slice(0, -1)));
    return own.includes(usualType(wanted));
  };
  return types?.some(fits) ?? true;
}
