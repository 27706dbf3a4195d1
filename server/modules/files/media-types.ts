/** Devices give one format several media types: a browser takes the type from the system's settings for the ending. */
import type { FileLabel } from './stored-files.ts';

export const unknownType = 'application/octet-stream';
const office = 'application/vnd.openxmlformats-officedocument';
const openDocument = 'application/vnd.oasis.opendocument';

/** The endings of each common format, its usual type, and other names of that type. */
const formats = [
  ['zip', 'application/zip', 'application/x-zip-compressed', 'application/x-zip'],
  ['gz tgz', 'application/gzip', 'application/x-gzip'],
  ['rar', 'application/vnd.rar', 'application/x-rar-compressed', 'application/x-rar'],
  ['7z', 'application/x-7z-compressed'],
  ['tar', 'application/x-tar'],
  ['pdf', 'application/pdf', 'application/x-pdf'],
  ['epub', 'application/epub+zip', 'application/epub'],
  ['rtf', 'application/rtf', 'text/rtf'],
  ['doc', 'application/msword'],
  ['xls', 'application/vnd.ms-excel'],
  ['ppt', 'application/vnd.ms-powerpoint'],
  ['docx', `${office}.wordprocessingml.document`],
  ['xlsx', `${office}.spreadsheetml.sheet`],
  ['pptx', `${office}.presentationml.presentation`],
  ['odt', `${openDocument}.text`],
  ['ods', `${openDocument}.spreadsheet`],
  ['odp', `${openDocument}.presentation`],
  ['txt log', 'text/plain'],
  ['csv', 'text/csv', 'text/comma-separated-values', 'text/x-csv', 'application/csv'],
  ['tsv', 'text/tab-separated-values'],
  ['md markdown', 'text/markdown', 'text/x-markdown'],
  ['ics', 'text/calendar'],
  ['vcf', 'text/vcard', 'text/x-vcard'],
  ['json', 'application/json', 'text/json'],
  ['xml', 'application/xml', 'text/xml'],
  ['yaml yml', 'application/yaml', 'application/x-yaml', 'text/yaml'],
  ['gpx', 'application/gpx+xml'],
  ['jpg jpeg', 'image/jpeg', 'image/jpg', 'image/pjpeg'],
  ['png', 'image/png', 'image/x-png'],
  ['gif', 'image/gif'],
  ['webp', 'image/webp'],
  ['avif', 'image/avif'],
  ['heic heif', 'image/heic', 'image/heif'],
  ['tif tiff', 'image/tiff'],
  ['bmp', 'image/bmp', 'image/x-ms-bmp'],
  ['svg', 'image/svg+xml'],
  ['mp3', 'audio/mpeg', 'audio/mp3'],
  ['m4a', 'audio/mp4', 'audio/x-m4a', 'audio/m4a'],
  ['aac', 'audio/aac', 'audio/x-aac', 'audio/vnd.dlna.adts'],
  ['wav', 'audio/wav', 'audio/x-wav', 'audio/wave', 'audio/vnd.wave'],
  ['flac', 'audio/flac', 'audio/x-flac'],
  ['ogg oga opus', 'audio/ogg'],
  ['mp4 m4v', 'video/mp4', 'video/x-m4v'],
  ['mov', 'video/quicktime'],
  ['webm', 'video/webm'],
  ['mkv', 'video/matroska', 'video/x-matroska'],
  ['avi', 'video/x-msvideo', 'video/avi', 'video/vnd.avi'],
] as const;

const typeByEnding = new Map(formats.flatMap(([endings, type]) => endings.split(' ').map((each) => [each, type])));
const typeByAlias = new Map<string, string>(
  formats.flatMap(([, type, ...others]) => others.map((each) => [each, type])),
);

/** Types that a device gives to files of another format, with the endings of those. Excel claims CSV files, for example. */
const borrowedTypes = new Map([
  ['application/vnd.ms-excel', ['csv', 'tsv']],
  ['application/msword', ['rtf']],
  ['application/x-compressed', ['zip', 'tgz', 'rar', '7z']],
  ['application/ogg', ['ogg', 'oga', 'opus']],
  ['video/ogg', ['ogg']],
  ['text/plain', ['csv', 'tsv', 'md', 'markdown', 'json', 'yaml', 'yml']],
]);

export function usualType(type: string): string {
  return typeByAlias.get(type) ?? type;
}

/** The usual type of a file's format. Its ending decides only if its type is unknown or borrowed. */
export function typeOfFormat({ name, type }: FileLabel): string {
  const ending = /\.(\w+)$/.exec(name.toLowerCase())?.[1] ?? '';
  const isVague = type === unknownType || borrowedTypes.get(type)?.includes(ending) === true;
  return isVague ? (typeByEnding.get(ending) ?? type) : usualType(type);
}
