/** The header with the name and the type of a file as they are stored, in the form of a query. */
export const labelHeader = 'instaface-file';

/** The name and the type of a downloaded file. Null if it is a picture. A long name is only in `content-disposition`. */
export function labelIn(headers: Pick<Headers, 'get'>): { readonly name: string; readonly type: string } | null {
  const label = new URLSearchParams(headers.get(labelHeader) ?? '');
  const [, encoded = ''] = (headers.get('content-disposition') ?? '').split("filename*=UTF-8''");
  const type = label.get('type');
  return type === null ? null : { name: label.get('name') ?? decodeURIComponent(encoded), type };
}
